import { cached, grouped } from "#model/index.js";
import { isClusterLink, WORKLOAD_PORT } from "#model/nodes/index.js";
import { type Trial, tryClass } from "./find-harm.js";
import type { Harm, PacketClass, PortClass } from "./packet-class.js";
import { readRules, splitPorts } from "./rule-terms.js";
import { sendAll, type Walked } from "./send.js";
import type { ComparedSides, HostPair } from "./sides.js";

/** What a change does to one class of packets, over all ports. */
export interface ClassResult {
  /** `ports` is null if all that work now are affected. */
  readonly harms: readonly { readonly harm: Harm; readonly ports: readonly PortClass[] | null }[];
  /** A ping is among them. */
  readonly losesPing: boolean;
  /** The ports that work on both sides, if they are in use or their path changes. */
  readonly watched: readonly { readonly ports: PortClass; readonly trial: Trial }[];
  /** How many hops were simulated. */
  readonly hops: number;
}

const ANY_PORT: PortClass = { sample: { protocol: "tcp", number: WORKLOAD_PORT }, ranges: [] };

/** Compares classes of packets. Ports are told apart only where a firewall on the path may see a difference. */
export function buildCompare(sides: ComparedSides): (packets: PacketClass) => ClassResult {
  const hasRules = sides.before.world.hasRules || sides.after.world.hasRules;
  const bridging = sides.hosts.filter(
    (host) => host.change === "more" && hasRulesOfItsOwn(host) && hasOwnBridge(host),
  );
  const splits = new Map<string, readonly PortClass[]>();
  const portsOf = (packets: PacketClass): readonly PortClass[] => {
    const { port } = packets.use ?? {};
    if (port !== undefined) return [{ sample: port, ranges: [{ from: port.number, to: port.number }] }];
    const deciding = hasRules ? findDeciding(sides, packets, bridging) : [];
    if (deciding.length === 0) return [ANY_PORT];
    return cached(splits, deciding.map(({ index }) => index).join(), () =>
      splitPorts(deciding.flatMap(({ before, after }) => [readRules(before), readRules(after)])),
    );
  };
  return (packets) =>
    summarise(
      packets,
      portsOf(packets).map((ports) => ({ ports, trial: tryClass(sides, packets, ports.sample) })),
    );
}

function hasRulesOfItsOwn({ before, after }: HostPair): boolean {
  return readRules(before).text !== "" || readRules(after).text !== "";
}

/** Its rules may see packets that it does not route. */
function hasOwnBridge({ after }: HostPair): boolean {
  return after.links.some((link) => link.type.kind === "bridge" && !isClusterLink(link));
}

/** The hosts whose rules split the ports of a class; none if all rules see the same packets on both sides, and steer none. */
function findDeciding(
  sides: ComparedSides,
  { exchanges, to }: PacketClass,
  bridging: readonly HostPair[],
): readonly HostPair[] {
  const isMasqueraded = to.kind !== "pods";
  const before = [...sendAll(sides.before.routing, { ...exchanges.before, isMasqueraded })];
  const after = [...sendAll(sides.after.routing, { ...exchanges.after, isMasqueraded })];
  const met = [...before, ...after].flatMap(({ transfers }) =>
    transfers.flatMap(({ receiver }) => receiver?.host ?? []),
  );
  const onPath = [...new Set([exchanges.before.host, exchanges.after.host, ...met])].flatMap(
    (index) => sides.hosts[index] ?? [],
  );
  const isForwarded = onPath.some(
    ({ index, before: host }) =>
      readRules(host).redirects && before[0]?.request?.nextHop === null && before[0].request.host === index,
  );
  const behind = isForwarded ? sides.hosts.filter(({ change }) => change !== "none") : [];
  const ruled = [...new Set([...onPath, ...bridging, ...behind])].filter(hasRulesOfItsOwn);
  const mayDiffer = (host: HostPair): boolean =>
    readRules(host.before).text !== readRules(host.after).text ||
    (host.change !== "none" && readRules(host.after).marks);
  const isSamePath =
    exchanges.before.incoming === exchanges.after.incoming && describePaths(before) === describePaths(after);
  return isSamePath && !isForwarded && !ruled.some(mayDiffer) && !ruled.some(hasOtherPorts) ? [] : ruled;
}

/** Rules may name the ports of a bridge. */
function hasOtherPorts({ before, after, change }: HostPair): boolean {
  const portsOf = ({ links }: typeof before): string =>
    links
      .flatMap(({ name, master }) => (master === null ? [] : `${name} ${master}`))
      .sort()
      .join();
  return change === "more" && portsOf(before) !== portsOf(after);
}

function describePaths(outcomes: readonly Walked[]): string {
  const hopsOf = ({ transfers }: Walked): readonly string[] =>
    transfers.map(
      ({ host, link, nextHop, packet, receiver }) =>
        `${host} ${link.name} ${nextHop} ${packet.source} ${receiver?.host} ${receiver?.link}`,
    );
  return outcomes.map((outcome) => `${outcome.verdict} ${hopsOf(outcome)}`).join("\n");
}

function summarise(
  { use }: PacketClass,
  tried: readonly { readonly ports: PortClass; readonly trial: Trial }[],
): ClassResult {
  const harmed = tried.flatMap(({ ports, trial: { result } }) =>
    typeof result === "string" ? [] : { ports, harm: result },
  );
  const kept = tried.filter(({ trial }) => trial.result === "kept");
  const isAll = use === undefined && kept.length === 0;
  return {
    harms: grouped(harmed, ({ harm }) => harm.kind).map((same) => ({
      harm: same[0].harm,
      ports: isAll && same.length === harmed.length ? null : same.map(({ ports }) => ports),
    })),
    losesPing: harmed.some(({ ports, harm }) => ports.ranges.length === 0 && harm.kind !== "new-source"),
    watched: kept.filter(
      ({ trial }) => use?.kind === "connection" || describePaths(trial.before) !== describePaths(trial.after),
    ),
    hops: tried
      .flatMap(({ trial }) => [...trial.before, ...trial.after])
      .reduce((sum, { transfers }) => sum + 1 + transfers.length, 0),
  };
}
