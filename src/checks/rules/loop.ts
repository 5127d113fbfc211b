import { type Group, grouped, type HostId, type Source } from "#model/index.js";
import { formatIPv4, type IPv4, parseIPv4 } from "#model/ip/index.js";
import { quotedWith } from "#model/text/index.js";
import type { FlowResult } from "#simulate/dataplane/index.js";
import { unicastRoute } from "../facts/flow-cause.js";
import { type Circle, unownedCircles } from "../facts/unowned-circles.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Packets that come back to a host that already forwarded them. */
export const loop = defineRule({
  name: "loop",
  title: "A routing loop",
  explanation:
    "Hosts hand a packet on in a circle until its TTL ends, up to 64 hops for each packet, which multiplies the load by as much. Owned addresses are walked from every host; for each routed network also one address that nobody owns, because two routers that send it to each other loop for every address that is not in use.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const owned = input
    .flows()
    .filter((flow) => flow.verdicts.includes("loop"))
    .map(loopOf);
  const byCircle = grouped(owned, ({ hosts }) => circleKey(hosts));
  const known = new Set(byCircle.map(([first]) => circleKey(first?.hosts ?? [])));
  const unowned = unownedCircles(input).filter(({ hosts }) => !known.has(circleKey(hosts)));
  return [
    ...byCircle.map((group) => describeOwned(input, group)),
    ...grouped(unowned, ({ hosts }) => circleKey(hosts)).map((group) => describeUnowned(input, group)),
  ];
}

interface Loop {
  readonly flow: FlowResult;
  readonly hosts: readonly HostId[];
  readonly isReply: boolean;
}

function loopOf(flow: FlowResult): Loop {
  const onTheWay = circleIn([flow.from, ...flow.path]);
  return { flow, hosts: onTheWay ?? circleIn(flow.back) ?? [], isReply: onTheWay === null };
}

/** The hosts between a host and its first repetition on a path, or null where none comes twice. */
function circleIn(path: readonly HostId[]): readonly HostId[] | null {
  for (let end = 1; end < path.length; end++) {
    const host = path[end];
    const start = host === undefined ? -1 : path.lastIndexOf(host, end - 1);
    if (start >= 0) return path.slice(start, end);
  }
  return null;
}

function circleKey(hosts: readonly HostId[]): string {
  return [...hosts].sort().join(" ");
}

function describeOwned(input: CheckInput, loops: Group<Loop>): Found {
  const { flow, hosts, isReply } = loops[0];
  const to = parseIPv4(flow.to);
  const may = flow.verdicts.length > 1 ? "may go" : "goes";
  const sends = loops.map(
    (one) => `\`${one.flow.from}\` to \`${one.flow.to}\`${one.isReply ? ", the reply" : ""}`,
  );
  return {
    severity: "error",
    message: `The ${isReply ? "reply to a packet" : "packet"} from \`${flow.from}\` to \`${flow.to}\` ${may} in a circle: ${round(hosts)}.`,
    host: hosts[0] ?? flow.from,
    source: to === null || isReply ? null : sourceOf(input, hosts, to),
    evidence: fewLines(sends),
    wayOut: `Make one of these hosts deliver or refuse what the others send it: correct its route or its neighbour entry. \`pointsman trace ${flow.from} ${flow.to}\` shows each hop.`,
  };
}

function describeUnowned(input: CheckInput, circles: Group<Circle>): Found {
  const { to, hosts } = circles[0];
  return {
    severity: "error",
    message: `A packet to \`${formatIPv4(to)}\`, which no host owns, goes in a circle: ${round(hosts)}.`,
    host: hosts[0] ?? null,
    source: sourceOf(input, hosts, to),
    evidence: fewLines(
      circles.flatMap((circle) =>
        circle.hosts.map((host) => {
          const gateway = unicastRoute(input, host, circle.to)?.gateway ?? null;
          return `\`${host}\` sends \`${formatIPv4(circle.to)}\` to ${gateway === null ? "the link" : `\`${formatIPv4(gateway)}\``}`;
        }),
      ),
    ),
    wayOut:
      "Add a `blackhole` or `unreachable` route for the whole network on the host that is to own it, or narrow the route that leads to it to the addresses in use.",
  };
}

function round(hosts: readonly HostId[]): string {
  return quotedWith([...hosts, ...hosts.slice(0, 1)], " -> ");
}

function sourceOf(input: CheckInput, [start]: readonly HostId[], to: IPv4): Source | null {
  return start === undefined ? null : (unicastRoute(input, start, to)?.source ?? null);
}
