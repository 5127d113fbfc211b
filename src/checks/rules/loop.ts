import { type Group, grouped, type HostId, type Source } from "#model/index.js";
import { FAMILIES, formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { quotedWith } from "#model/text/index.js";
import type { FlowResult } from "#simulate/dataplane/index.js";
import { unicastRoute } from "../facts/flow-cause.js";
import { type UnownedLoop, unownedLoops } from "../facts/unowned-loops.js";
import { fewLines, partsOfFlows } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";
import { wordsOf } from "../findings/words.js";

/**
 * @check Hosts forward a packet to each other until its TTL expires, multiplying the load by up to 64. The check traces
 * every host address, and one unused address in each routed network.
 *
 * **Fix:** Correct the route or ARP entry on one of the hosts. A route for a large network often loops for its unused
 * parts: one router sends all of `10.8.0.0/16` to a second, which has only `10.8.1.0/24` and sends the rest back by its
 * default route. Add a `blackhole` or `unreachable` route for the large network on the second router.
 */
export const loop = defineRule({
  name: "loop",
  families: FAMILIES,
  harm: "loops",
  title: "Traffic loops between hosts",
  explanation:
    "Hosts forward a packet to each other until its TTL expires, which multiplies the load by up to 64. The check traces every host address, and one unused address in each routed network.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const owned = input
    .flows()
    .filter((flow) => flow.verdicts.includes("loop"))
    .map(loopOf);
  const byLoop = grouped(owned, ({ hosts }) => loopKey(hosts));
  const known = new Set(byLoop.map(([first]) => loopKey(first?.hosts ?? [])));
  const unowned = unownedLoops(input).filter(({ hosts }) => !known.has(loopKey(hosts)));
  return [
    ...byLoop.map((group) => describeOwned(input, group)),
    ...grouped(unowned, ({ hosts }) => loopKey(hosts)).map((group) => describeUnowned(input, group)),
  ];
}

interface Loop {
  readonly flow: FlowResult;
  readonly hosts: readonly HostId[];
  readonly isReply: boolean;
}

function loopOf(flow: FlowResult): Loop {
  const onTheWay = loopIn([flow.from, ...flow.path]);
  return { flow, hosts: onTheWay ?? loopIn(flow.back) ?? [], isReply: onTheWay === null };
}

/** The hosts between a host and its first repetition on a path, or null if none occurs twice. */
function loopIn(path: readonly HostId[]): readonly HostId[] | null {
  for (let end = 1; end < path.length; end++) {
    const host = path[end];
    const start = host === undefined ? -1 : path.lastIndexOf(host, end - 1);
    if (start >= 0) return path.slice(start, end);
  }
  return null;
}

function loopKey(hosts: readonly HostId[]): string {
  return [...hosts].sort().join(" ");
}

function describeOwned(input: CheckInput, loops: Group<Loop>): Found {
  const { flow, hosts, isReply } = loops[0];
  const to = parseIp(flow.to);
  const may = flow.verdicts.length > 1 ? "may loop" : "loop";
  const sends = loops.map(
    (one) => `affects \`${one.flow.from}\` to \`${one.flow.to}\`${one.isReply ? " (reply)" : ""}`,
  );
  return {
    severity: "error",
    parts: partsOfFlows(input, loops),
    subject: flow.to,
    message: `${isReply ? "Replies to packets" : "Packets"} from \`${flow.from}\` to \`${flow.to}\` ${may}: ${round(hosts)}.`,
    host: hosts[0] ?? flow.from,
    source: to === null || isReply ? null : sourceOf(input, hosts, to),
    evidence: fewLines(sends),
    wayOut: `Correct the route or ${wordsOf(input.family).cache} entry on one of these hosts. To see each hop, run \`pointsman trace ${flow.from} ${flow.to}\`.`,
  };
}

function describeUnowned(input: CheckInput, loops: Group<UnownedLoop>): Found {
  const { to, hosts } = loops[0];
  const isByDefault = hosts.every((host) => unicastRoute(input, host, to)?.destination.length === 0);
  return {
    severity: "error",
    message: `Packets to the unused address \`${formatIp(to)}\` loop: ${round(hosts)}.`,
    host: hosts[0] ?? null,
    source: sourceOf(input, hosts, to),
    evidence: fewLines(
      loops.flatMap((loop) =>
        loop.hosts.map((host) => {
          const gateway = unicastRoute(input, host, loop.to)?.gateway ?? null;
          return `\`${host}\` sends \`${formatIp(loop.to)}\` to ${gateway === null ? "the local segment" : `\`${formatIp(gateway)}\``}`;
        }),
      ),
    ),
    wayOut: isByDefault
      ? "These hosts use each other as default gateway. Point one of them at a router outside the loop."
      : "Add a `blackhole` or `unreachable` route for the network on the host that serves it, or narrow the route to the addresses in use.",
  };
}

function round(hosts: readonly HostId[]): string {
  return quotedWith([...hosts, ...hosts.slice(0, 1)], " -> ");
}

function sourceOf(input: CheckInput, [start]: readonly HostId[], to: Ip): Source | null {
  return start === undefined ? null : (unicastRoute(input, start, to)?.source ?? null);
}
