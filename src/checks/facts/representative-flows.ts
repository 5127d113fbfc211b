import {
  findLeftOvers,
  findSlices,
  foldOverlays,
  type Group,
  grouped,
  type Host,
  type HostId,
  type Segment,
  type Snapshot,
} from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import {
  classifyHosts,
  evaluateFlow,
  evaluateMatrix,
  type FlowKey,
  type FlowResult,
  limitSize,
  ownedAddresses,
  topologyOf,
  type World,
} from "#simulate/dataplane/index.js";

/**
 * Builds a ping evaluator that is faster than walks. For a flow with a single path and no redirect, it may omit all hops except the
 * drop.
 */
export type BuildEvaluator = (world: World, segments: readonly Segment[]) => (key: FlowKey) => FlowResult;

/** Every host to every owned address that is in use. */
export function allFlows(snapshot: Snapshot, buildEvaluator: BuildEvaluator | null): readonly FlowResult[] {
  const left = findLeftAddresses(snapshot);
  if (buildEvaluator === null) {
    const texts = new Set([...left].map(formatIp));
    return evaluateMatrix(snapshot).filter(({ to }) => !texts.has(to));
  }
  const { world } = topologyOf(snapshot);
  const evaluator = buildEvaluator(world, snapshot.segments);
  const targets = ownedAddresses(snapshot.hosts.values()).filter((to) => !left.has(to));
  return world.hosts.flatMap((_, host) => targets.map((to) => evaluator({ host, to })));
}

/**
 * One flow for each kind of pair: the first host of each class sends to the addresses of the first two of every class. Every other pair
 * maps to one of these by exchanging equivalent hosts, so its verdict is the same.
 */
export function representativeFlows(
  snapshot: Snapshot,
  classes = classesOf(snapshot),
  buildEvaluator: BuildEvaluator | null = null,
): readonly FlowResult[] {
  const { world } = topologyOf(snapshot);
  const left = findLeftAddresses(snapshot);
  const targets = ownedAddresses(classes.flatMap((hosts) => hosts.slice(0, 2))).filter((to) => !left.has(to));
  const isMany = classes.length * targets.length >= world.hosts.length;
  const evaluator = isMany ? buildEvaluator?.(world, snapshot.segments) : undefined;
  const evaluate = (key: FlowKey): FlowResult => evaluator?.(key) ?? evaluateFlow(world, key, true);
  const senders = classes.flatMap(([{ id }]) => world.indexOf.get(id) ?? []);
  limitSize(estimateHops(senders, targets, evaluate), "hops", classes.length);
  return senders.flatMap((host) => targets.map((to) => evaluate({ host, to })));
}

/** Extrapolates from one flow of each sender. Targets are taken from the end, so that few senders ping themselves. A flow counts as a hop too. */
function estimateHops(
  senders: readonly number[],
  targets: readonly Ip[],
  evaluate: (key: FlowKey) => FlowResult,
): number {
  const sample = senders.flatMap((host, index) => {
    const to = targets.at(-1 - Math.floor((index * targets.length) / senders.length));
    return to === undefined ? [] : evaluate({ host, to });
  });
  return targets.length * sample.reduce((sum, { hops }) => sum + hops.length + 1, 0);
}

/** Addresses that exist only on links left over from an earlier pod network. */
function findLeftAddresses({ hosts }: Snapshot): ReadonlySet<Ip> {
  const slices = findSlices(hosts.values());
  const all = [...hosts.values()].flatMap((host) => {
    const links = findLeftOvers(host, slices);
    return host.addresses.map(({ ip, link }) => ({ ip, isLeft: links.has(link) }));
  });
  const used = new Set(all.flatMap(({ ip, isLeft }) => (isLeft ? [] : [ip])));
  return new Set(all.flatMap(({ ip }) => (used.has(ip) ? [] : [ip])));
}

/** Groups a snapshot's hosts into the proof's classes. Hosts with different labels are in different classes. */
export function classesOf(
  snapshot: Snapshot,
  labelOf: (host: HostId) => string = () => "",
): readonly Group<Host>[] {
  const hosts = [...foldOverlays(snapshot).hosts.values()];
  const staged = hosts.map((host) => ({ id: host.id, stages: [host] }));
  const { names } = classifyHosts(staged, snapshot.segments, [], []);
  const nameOf = new Map(hosts.map(({ id }, index) => [id, names[index]]));
  return grouped(snapshot.hosts.values(), ({ id }) => `${nameOf.get(id)} ${labelOf(id)}`);
}
