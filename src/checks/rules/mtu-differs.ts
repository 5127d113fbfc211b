import { distinctBy, formatSource, type Group, type HostId, type Link } from "#model/index.js";
import { type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { findOddMtus } from "../facts/conflicts.js";
import { sourceOfMtu } from "../facts/mtu-source.js";
import { buildMtuDoubt, type MtuDoubt } from "../facts/unknown-mtus.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check Interfaces on a segment have different MTUs (warning), or one exceeds the segment's `mtu` in the fleet file
 * (error). Oversized frames are dropped silently, so large transfers hang.
 *
 * The check adds a note for an interface whose MTU it cannot know. That is the case on a [device](fleet.md#device).
 * Without a snapshot, it is also the case for a DHCP interface whose files set no MTU, because the lease may set one.
 * There is no note if the host ignores the lease's MTU: with `use-mtu: false` in netplan, or without `UseMTU=yes` in
 * networkd.
 *
 * **Fix:** Use one MTU. Raise it on switches first; lower it on hosts first.
 */
export const mtuDiffers = defineRule({
  name: "mtu-differs",
  harm: "breaks",
  title: "MTU differs on one segment",
  explanation:
    "Within a segment, a frame that exceeds the MTU of the receiver or the switch is dropped silently. TCP between two neighbours uses the smaller MTU, but routed, bridged and tunnelled traffic does not, so large transfers hang.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const doubtOf = buildMtuDoubt(input);
  const all = [
    ...topologyOf(input.snapshot).domains.flatMap((members) => checkDomain(input, members, doubtOf)),
    ...checkSegments(input, doubtOf),
  ];
  const notes = all.filter(({ severity }) => severity === "note");
  return [
    ...all.filter(({ severity }) => severity !== "note"),
    ...distinctBy(notes, ({ host, subject }) => `${host} ${subject}`),
  ];
}

/** An MTU that is not known is only a note, unless a change sets an MTU on its segment or adds the device. */
function checkDomain(
  input: CheckInput,
  members: readonly DomainMember[],
  doubtOf: MtuDoubt,
): readonly Found[] {
  if (members.every(({ link }) => link.mtu === members[0]?.link.mtu)) return [];
  const { fleet, today } = input;
  const added = new Set(fleet?.hosts.flatMap(({ id, device }) => (device?.isStatedByChange ? id : [])));
  const isKept = ({ host, link }: DomainMember): boolean =>
    today?.hosts.get(host.id)?.links.find(({ name }) => name === link.name)?.mtu === link.mtu;
  const isChanged = today !== undefined && !members.every(isKept);
  const isCompared = ({ host, link }: DomainMember): boolean =>
    isChanged || added.has(host.id) || doubtOf(host.id, link) === null;
  const compared = members.filter(isCompared);
  const [mtu, ...others] = new Set(compared.map(({ link }) => link.mtu));
  if (others.length > 0)
    return findOddMtus(compared, "smaller").flatMap(({ odd, usual }) =>
      odd.map((one) =>
        describeOdd(input, one, usual, added.has(one.host.id) || doubtOf(one.host.id, one.link) === "lease"),
      ),
    );
  return members.flatMap(({ host, link }) =>
    mtu === undefined || link.mtu === mtu
      ? []
      : noteUnknown(host.id, link, doubtOf, { mtu, reason: `The hosts on its segment use ${mtu}.` }),
  );
}

function noteUnknown(
  host: HostId,
  link: Link,
  doubtOf: MtuDoubt,
  { mtu, reason }: { readonly mtu: number; readonly reason: string },
): Found {
  const isDevice = doubtOf(host, link) === "device";
  return {
    severity: "note",
    subject: `unknown ${link.name}`,
    message: isDevice
      ? `The MTU of \`${link.name}\` on the device \`${host}\` is not known. ${reason}`
      : `The MTU of \`${link.name}\` on \`${host}\` is not known, because its DHCP lease can set it. ${reason}`,
    host,
    source: link.source,
    evidence: [`the simulation assumes MTU ${link.mtu}`],
    wayOut: isDevice
      ? `Check that the device uses MTU ${mtu} too.`
      : `Pass \`--snapshot\` to check the real MTU. If the lease sets none, set MTU ${mtu} in the config files.`,
  };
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
function checkSegments(input: CheckInput, doubtOf: MtuDoubt): readonly Found[] {
  return (input.fleet?.segments ?? []).flatMap((segment) =>
    segment.ports.flatMap(({ host, link: port }): readonly Found[] => {
      const link = input.snapshot.hosts.get(host)?.links.find((one) => one.name === port);
      if (link === undefined || segment.mtu === null || link.mtu <= segment.mtu) return [];
      const reason = `Segment \`${segment.id}\` supports ${segment.mtu}.`;
      if (doubtOf(host, link) !== null)
        return [noteUnknown(host, link, doubtOf, { mtu: segment.mtu, reason })];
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
