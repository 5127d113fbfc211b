import { formatSource, type Group } from "#model/index.js";
import { type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { findOddMtus } from "../facts/conflicts.js";
import { sourceOfMtu } from "../facts/mtu-source.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Links of one segment that do not carry frames of one size, or of more than the segment carries. */
export const mtuDiffers = defineRule({
  name: "mtu-differs",
  title: "MTU differs on one segment",
  explanation:
    "Within a segment nobody sends `fragmentation needed`: a frame that is larger than the receiver's MTU or than the switch carries is dropped without a word. Two of its hosts agree on the smaller MTU when they open a connection; what comes from behind a router, through a bridge or out of a tunnel does not, and large transfers hang.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  // Routers of a change file, which says nothing of their MTU.
  const stated = new Set(
    input.fleet?.hosts.flatMap(({ id, device }) => (device?.isStatedByChange ? [id] : [])),
  );
  const differing = topologyOf(input.snapshot)
    .domains.flatMap((members) => findOddMtus(members, "smaller"))
    .flatMap(({ odd, usual }) => odd.map((one) => describeOdd(input, one, usual, stated.has(one.host.id))));
  return [...differing, ...checkSegments(input)];
}

function describeOdd(
  input: CheckInput,
  odd: DomainMember,
  usual: Group<DomainMember>,
  isGuessed: boolean,
): Found {
  const { host, link } = odd;
  const has = isGuessed ? `is taken to have MTU ${link.mtu}, since nothing states it` : `has MTU ${link.mtu}`;
  const count = usual.length === 1 ? "one neighbour has" : `${usual.length} neighbours have`;
  return {
    severity: "warning",
    message: `\`${link.name}\` of \`${host.id}\` ${has}, while ${count} ${usual[0].link.mtu} on the same segment.`,
    host: host.id,
    source: sourceOfMtu(input, host.id, link),
    evidence: fewLines(
      [odd, ...usual].map((one) => `\`${one.host.id}\`: MTU ${one.link.mtu} on \`${one.link.name}\``),
    ),
    wayOut: `Let all links of the segment have one MTU that its switches carry; \`pointsman plan\` says whether every flow survives the change.`,
    advice: [
      {
        words: `Set MTU ${usual[0].link.mtu} on \`${link.name}\` of \`${host.id}\`, if its hardware and the switches carry it.`,
        steps: [
          { host: host.id, operations: [{ kind: "link-mtu", link: link.name, mtu: usual[0].link.mtu }] },
        ],
      },
    ],
  };
}

/** What the fleet file says of the switches. */
function checkSegments(input: CheckInput): readonly Found[] {
  return (input.fleet?.segments ?? []).flatMap((segment) =>
    segment.ports.flatMap(({ host, link: port }) => {
      const link = input.snapshot.hosts.get(host)?.links.find((one) => one.name === port);
      if (link === undefined || segment.mtu === null || link.mtu <= segment.mtu) return [];
      return [
        {
          severity: "error",
          message: `\`${port}\` of \`${host}\` has MTU ${link.mtu}, but segment \`${segment.id}\` carries ${segment.mtu}.`,
          host,
          source: sourceOfMtu(input, host, link),
          evidence: [`segment \`${segment.id}\` at ${formatSource(segment.source)}: MTU ${segment.mtu}`],
          wayOut: `Set MTU ${segment.mtu} on \`${port}\`, or raise the switches and correct \`mtu\` in the fleet file.`,
        },
      ];
    }),
  );
}
