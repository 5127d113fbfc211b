import { formatSource, type Group } from "#model/index.js";
import { type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { findOddMtus } from "../facts/conflicts.js";
import { sourceOfMtu } from "../facts/mtu-source.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Links on one segment whose MTUs differ, or exceed the segment's. */
export const mtuDiffers = defineRule({
  name: "mtu-differs",
  harm: "breaks",
  title: "MTU differs on one segment",
  explanation:
    "Within a segment, a frame that exceeds the MTU of the receiver or the switch is dropped silently. TCP between two neighbours uses the smaller MTU, but routed, bridged and tunnelled traffic does not, so large transfers hang.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  // Routers from a change file, which does not give their MTU.
  const stated = new Set(
    input.fleet?.hosts.flatMap(({ id, device }) => (device?.isStatedByChange ? [id] : [])),
  );
  const differing = topologyOf(input.snapshot).domains.flatMap(
    (members) =>
      noteDevices(input, members) ??
      findOddMtus(members, "smaller").flatMap(({ odd, usual }) =>
        odd.map((one) => describeOdd(input, one, usual, stated.has(one.host.id))),
      ),
  );
  return [...differing, ...checkSegments(input)];
}

/** The fleet file cannot state a device's MTU. Returns null if the hosts disagree too, or a change sets their MTU. */
function noteDevices(
  { fleet, today }: CheckInput,
  members: readonly DomainMember[],
): readonly Found[] | null {
  if (members.every(({ link }) => link.mtu === members[0]?.link.mtu)) return [];
  const devices = new Set(
    fleet?.hosts.flatMap(({ id, device }) => (device && !device.isStatedByChange ? [id] : [])),
  );
  const [mtu, ...others] = new Set(
    members.flatMap(({ host, link }) => (devices.has(host.id) ? [] : link.mtu)),
  );
  const isKept = ({ host, link }: DomainMember): boolean =>
    today?.hosts.get(host.id)?.links.find(({ name }) => name === link.name)?.mtu === link.mtu;
  if (mtu === undefined || others.length > 0 || (today !== undefined && !members.every(isKept))) return null;
  return members
    .filter(({ link }) => link.mtu !== mtu)
    .map(({ host, link }) => ({
      severity: "note",
      subject: `unknown ${link.name}`,
      message: `The MTU of \`${link.name}\` on the device \`${host.id}\` is not known. The hosts on its segment use ${mtu}.`,
      host: host.id,
      source: link.source,
      evidence: [`the simulation assumes MTU ${link.mtu}`],
      wayOut: `Check that the device uses MTU ${mtu} too.`,
    }));
}

function describeOdd(
  input: CheckInput,
  odd: DomainMember,
  usual: Group<DomainMember>,
  isGuessed: boolean,
): Found {
  const { host, link } = odd;
  const has = isGuessed ? `is assumed to have MTU ${link.mtu} (none is configured)` : `has MTU ${link.mtu}`;
  const count = usual.length === 1 ? "one neighbour has" : `${usual.length} neighbours have`;
  return {
    severity: "warning",
    subject: link.name,
    message: `\`${link.name}\` on \`${host.id}\` ${has}, but ${count} ${usual[0].link.mtu} on the same segment.`,
    host: host.id,
    source: sourceOfMtu(input, host.id, link),
    evidence: fewLines(
      [odd, ...usual].map((one) => `\`${one.host.id}\`: MTU ${one.link.mtu} on \`${one.link.name}\``),
    ),
    shared: {
      fault: `Each of these interfaces ${has}, but ${count} ${usual[0].link.mtu} on the same segment.`,
      cells: [link.name],
    },
    wayOut:
      "Use the same MTU across the segment, within the limit of its switches. Preview the change with `pointsman plan`.",
    advice: [
      {
        words: `On \`${host.id}\`, set the MTU of \`${link.name}\` to ${usual[0].link.mtu}, if the NIC and the switches support it.`,
        steps: [
          { host: host.id, operations: [{ kind: "link-mtu", link: link.name, mtu: usual[0].link.mtu }] },
        ],
      },
    ],
  };
}

/** Checks against the switches' MTU in the fleet file. */
function checkSegments(input: CheckInput): readonly Found[] {
  return (input.fleet?.segments ?? []).flatMap((segment) =>
    segment.ports.flatMap(({ host, link: port }) => {
      const link = input.snapshot.hosts.get(host)?.links.find((one) => one.name === port);
      if (link === undefined || segment.mtu === null || link.mtu <= segment.mtu) return [];
      return [
        {
          severity: "error",
          message: `\`${port}\` on \`${host}\` has MTU ${link.mtu}, but segment \`${segment.id}\` only supports ${segment.mtu}.`,
          host,
          source: sourceOfMtu(input, host, link),
          evidence: [`segment \`${segment.id}\` at ${formatSource(segment.source)}: MTU ${segment.mtu}`],
          wayOut: `Set MTU ${segment.mtu} on \`${port}\`, or raise the MTU of the switches and update \`mtu\` in the fleet file.`,
        },
      ];
    }),
  );
}
