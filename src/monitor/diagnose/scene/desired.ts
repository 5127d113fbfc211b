import {
  addressesOfLink,
  groupBy,
  type Host,
  type HostId,
  type Invariant,
  isDevice,
  isFlannelLink,
  MAIN_TABLE,
  mapHosts,
  mayHaveRole,
  readSysctl,
  type Snapshot,
  tryOperation,
  withoutRouteOptions,
} from "#model/index.js";
import { contains, formatIp, prefix } from "#model/ip/index.js";
import { CLUSTER_PORTS, nodeAddressOf } from "#model/nodes/index.js";
import { servedPort } from "#monitor/verify/index.js";
import { findInvariant } from "#plan/planner/index.js";
import { termsOf } from "../catalog/terms.js";
import { quoteRule, type SceneFact } from "./fact.js";
import { lastDrop, outcomeOf, type SceneFlow } from "./flows.js";
import { findMissedRouter, forwardingKey } from "./routers.js";
import { isRead, type Scene } from "./scene.js";

const REFUSING = new Set(["unreachable", "blackhole", "prohibit"]);

/** Distinguishes lost flows that should work from those that are not required or are blocked on purpose. */
export function buildIsDesired(scene: Scene, working: readonly SceneFlow[]): (flow: SceneFlow) => boolean {
  const { snapshot, files } = scene;
  const meant = asMeant(scene);
  // A rule that a packet meets only because of a wrong ARP entry was not meant for it.
  const flushed = {
    ...scene,
    snapshot: mapHosts(snapshot, (host) => tryOperation(host, { kind: "neighbour-flush", link: null })),
  };
  const pings = working.filter(({ probe }) => probe.kind === "echo");
  const bySender = groupBy(pings, ({ from }) => from);
  // Only files can show that a low path MTU is intended.
  const isTooNarrow = ({ from, to, probe }: SceneFlow): boolean =>
    probe.kind === "full-size" &&
    !files.has(from) &&
    (bySender.get(from) ?? []).some((ping) => ping.to === to);
  const usual = new Set(pings.flatMap((flow) => kindOf(scene, flow) ?? []));
  const isExpected = (flow: SceneFlow): boolean =>
    isNeighbour(scene, flow) ||
    isTooNarrow(flow) ||
    usual.has(kindOf(scene, flow) ?? "") ||
    endsAtSilentGateway(snapshot, flow) ||
    [snapshot, meant].some((state) => ["delivered", "either"].includes(outcomeOf(state, flow)));
  const isPresumed = (flow: SceneFlow): boolean => {
    const isNeeded = isOfCluster(scene, flow);
    if (flow.probe.kind === "tcp") return isNeeded && !scene.unusedPorts.includes(flow.probe.port);
    if (flow.pod === undefined && scene.ownersOf(flow.to).some(ignoresPing)) return false;
    return (
      isLockedOut(scene, flow) ||
      (isDroppedWrongly(flushed, flow, isNeeded) ?? (isNeeded || isExpected(flow)))
    );
  };
  return (flow) => {
    const stated = statedOf(scene, flow);
    return stated === "free" ? isPresumed(flow) : stated === "delivered";
  };
}

/** What the fleet file expects of a flow. Invariants apply to pings from hosts. */
function statedOf({ invariants }: Scene, flow: SceneFlow): Invariant["expect"] {
  if (flow.probe.kind !== "echo" || flow.pod !== undefined) return "free";
  const owners = new Map(flow.owners.slice(0, 1).map((id) => [flow.to, id]));
  return findInvariant(invariants, flow, owners)?.expect ?? "free";
}

/** The rule, route or setting that blocks a flow, unless an invariant expects it to be lost; null if there is none. */
export function findBarrier(scene: Scene, flow: SceneFlow): SceneFact | null {
  if (statedOf(scene, flow) === "lost") return null;
  const drop = lastDrop(scene.snapshot, flow);
  const host = drop && scene.snapshot.hosts.get(drop.host);
  if (drop?.filter !== undefined && host !== undefined) return quoteRule(host, drop.filter.source, drop.rule);
  if (drop !== undefined && REFUSING.has(drop.rule))
    return [drop.host, `${termsOf(scene.family).ip} route`, drop.rule];
  const deaf = flow.probe.kind === "tcp" ? undefined : scene.ownersOf(flow.to).find(ignoresPing);
  return deaf === undefined ? null : [deaf.id, "sysctl", `${scene.family.sysctlPrefix}${deafKey(deaf)} = 1`];
}

/** null if no rule or route refuses it. */
function isDroppedWrongly(scene: Scene, flow: SceneFlow, isNeeded: boolean): boolean | null {
  const drop = lastDrop(scene.snapshot, flow);
  if (drop?.filter?.isOfDiscovery) return true;
  if (drop?.filter !== undefined)
    return isNeeded && (drop.filter.carrying === "tunnel" || isOfPlainPods(scene, flow));
  // A route that rejects a host of the fleet counts as a fault, unless files show that it is intended.
  return drop !== undefined && REFUSING.has(drop.rule) && !scene.files.has(drop.host) ? true : null;
}

/** Nobody means to route through a gateway that does not answer. Only a measurement tells it from one that the fleet does not list. */
function endsAtSilentGateway(snapshot: Snapshot, flow: SceneFlow): boolean {
  const drop = flow.isMeasured ? lastDrop(snapshot, flow) : undefined;
  const routes = (drop && snapshot.hosts.get(drop.host)?.routes) ?? [];
  return routes.some(({ gateway }) => gateway !== null && formatIp(gateway) === drop?.unanswered);
}

function ignoresPing(host: Host): boolean {
  return readSysctl(host.sysctls, deafKey(host)) !== 0;
}

function deafKey({ isIpv6View }: Host): string {
  return isIpv6View ? "icmp.echo_ignore_all" : "icmp_echo_ignore_all";
}

/**
 * A key that groups a ping between a node and another host with the equivalent pings of the cluster's other nodes; null for other
 * flows.
 */
function kindOf({ nodes, ownersOf }: Scene, { from, to, probe }: SceneFlow): string | null {
  const [owner] = ownersOf(to);
  if (probe.kind !== "echo" || owner === undefined) return null;
  const [sender, receiver] = [nodes.get(from), nodes.get(owner.id)];
  if (sender !== undefined) return receiver === undefined ? `cluster ${sender.cluster} to ${to}` : null;
  return receiver !== undefined && nodeAddressOf(owner) === to
    ? `${from} to cluster ${receiver.cluster}`
    : null;
}

/** The operator does not reach a host that gave no answer. */
function isLockedOut({ operator, ownersOf }: Scene, { from, to }: SceneFlow): boolean {
  return (
    from === operator &&
    ownersOf(to).some((host) => !isRead(host) && !isDevice(host) && nodeAddressOf(host) === to)
  );
}

/**
 * On flannel's bridge, the simulated pod has an address that no policy names. With other CNIs it is a real pod, whose policy may be
 * intended.
 */
function isOfPlainPods({ snapshot }: Scene, { pod, from, owners }: SceneFlow): boolean {
  const hasBridge = (id: HostId): boolean =>
    snapshot.hosts.get(id)?.links.some(({ name }) => name === "cni0") === true;
  return pod !== undefined && [from, ...owners].every(hasBridge);
}

/** The sender has an address in the same network, on a link in the same broadcast domain as the destination's link. */
function isNeighbour({ snapshot, neighboursOf }: Scene, { from, to }: SceneFlow): boolean {
  const sender = snapshot.hosts.get(from);
  if (sender === undefined) return false;
  return sender.addresses
    .filter(({ ip, length }) => contains(prefix(ip, length), to))
    .flatMap(({ link }) => neighboursOf(sender, link))
    .some(
      ({ host, link }) => host !== sender && addressesOfLink(host, link.name).some(({ ip }) => ip === to),
    );
}

/** From a node to the address, the ports or the pod network of another one, or to the cluster's virtual address. */
function isOfCluster(scene: Scene, { from, to, owners, probe, pod }: SceneFlow): boolean {
  const sender = scene.nodes.get(from);
  if (sender === undefined) return false;
  if (scene.virtualAddresses.has(to)) return true;
  return owners.some((id) => {
    const { host, cluster } = scene.nodes.get(id) ?? {};
    if (host === undefined || cluster !== sender.cluster) return false;
    if (probe.kind === "tcp")
      return shouldListen(scene, cluster, host, probe.port) || host.listening?.includes(probe.port) === true;
    return (
      pod !== undefined ||
      nodeAddressOf(host) === to ||
      host.addresses.some(({ ip, link }) => ip === to && isFlannelLink(link))
    );
  });
}

function shouldListen({ clusters }: Scene, name: string, host: Host, port: number): boolean {
  const cluster = clusters.find((each) => each.name === name);
  const served = cluster ? CLUSTER_PORTS.flatMap((each) => servedPort(cluster, host, each) ?? []) : [];
  return served.some(({ number, isNeeded }) => isNeeded && number === port);
}

/** The hosts as their files define them. A host without files forwards if it is a gateway, and its containers hide no network. */
function asMeant(scene: Scene): Snapshot {
  return mapHosts(scene.snapshot, (host) =>
    withRouters(scene, host, scene.files.get(host.id) ?? presume(scene, host)),
  );
}

/** No file says which IPv6 router is meant, so any that advertises itself may be. */
function withRouters(scene: Scene, live: Host, meant: Host): Host {
  if (!meant.isIpv6View) return meant;
  const routes = meant.routes.map((route) =>
    route.protocol === "ra" ? { ...withoutRouteOptions(route), metric: scene.family.defaultMetric } : route,
  );
  const missed = findMissedRouter(scene, live);
  return { ...meant, routes: missed ? [missed.route, ...routes] : routes };
}

function presume({ gateways }: Scene, host: Host): Host {
  const routes = host.routes.filter(
    ({ link, table }) => table !== MAIN_TABLE || !mayHaveRole(link, "container-bridge"),
  );
  const bare = routes.length === host.routes.length ? host : { ...host, routes };
  if (!gateways.has(host.id)) return bare;
  return tryOperation(bare, { kind: "sysctl", key: forwardingKey(host), value: 1 });
}
