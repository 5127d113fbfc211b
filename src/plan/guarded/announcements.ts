import { findBalancers, listAt } from "#formats/pins/index.js";
import { distinctBy, type Host, type HostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import {
  type AddressPool,
  type BalancedService,
  type BalancerObject,
  isInRange,
  isMetalLbPeer,
  isSameObject,
  nameObject,
  namePool,
} from "#model/pools/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { ObjectChange } from "#plan/activation/index.js";
import { about, type NetworkEnds, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findObjectChanges } from "./object-changes.js";
import type { Obstacle } from "./refusals.js";
import { findServiceMoves } from "./service-moves.js";

/** The pools whose Services nothing would announce any more. */
export function findSilencedPools(ends: OpenedChange): readonly RefusedOutcome[] {
  const { before, after } = ends;
  const changes = findObjectChanges(ends);
  if (!changes.ok || before.balancers === undefined) return [];
  const old = listInEffect(before);
  const used = listPools(old, before).filter((pool) => isAnnounced(pool) && mayBeUsed(pool, before));
  const findSilenced = (objects: readonly BalancerObject[]): readonly AddressPool[] => {
    const pools = listPools(objects, after);
    return used.flatMap((pool) => findHeirsWithout(isAnnounced, pool, pools));
  };
  const doubt = before.balancers.isCollected
    ? ""
    : " If the cluster has one that the manifests lack, run `pointsman collect`, and plan from that snapshot.";
  const silenced = [
    // Objects change after the hosts, so the old ones must work with the new interfaces.
    ...findSilentNodes(used, old, ends),
    ...findSilenced(applyChanges(old, changes.value)).map((pool) => ({
      pool,
      why: `Nothing would announce the ${namePool(pool)}, so its Services would be unreachable. It needs an announcement in layer 2 on an interface of the nodes, or one by BGP with a peer.${doubt}`,
    })),
  ];
  return distinctBy(silenced, ({ pool }) => namePool(pool)).map(({ pool, why }) =>
    about([pool.name], refused(why)),
  );
}

/** The cluster's objects if it was read, and otherwise those of the manifests. */
function listInEffect({ balancers }: Network): readonly BalancerObject[] {
  return (
    balancers?.objects.filter(({ server }) => (server !== null) === (balancers.isCollected === true)) ?? []
  );
}

function applyChanges(
  objects: readonly BalancerObject[],
  changes: readonly ObjectChange[],
): readonly BalancerObject[] {
  return [
    ...objects.filter((object) => !changes.some((change) => isSameObject(change.object, object))),
    ...changes.flatMap(({ object, to }) => (to === null ? [] : { ...object, content: to })),
  ];
}

/** The pools, without MetalLB's advertisements that reach no peer or interface, and without its peers, which announce nothing alone. */
function listPools(objects: readonly BalancerObject[], network: Network): readonly AddressPool[] {
  const peers = objects.filter(isMetalLbPeer);
  const announces = (object: BalancerObject): boolean => {
    if (object.kind === "L2Advertisement") return hasInterface(object, network);
    if (object.kind !== "BGPAdvertisement") return !isMetalLbPeer(object);
    const names = listAt(object.content, "spec", "peers");
    return peers.some(({ name }) => names.length === 0 || names.includes(name));
  };
  return findBalancers({ objects: objects.filter(announces), unread: [] }).pools;
}

function hasInterface(advertisement: BalancerObject, network: Network): boolean {
  const nodes = listNodes(network);
  return nodes.length === 0 || nodes.some((node) => answersOn(node, advertisement));
}

/** MetalLB answers only on the listed interfaces, and never on a port of a bond or bridge (internal/layer2/announcer.go). */
function answersOn({ links }: Host, { content }: BalancerObject): boolean {
  const names = listAt(content, "spec", "interfaces");
  return names.length === 0 || links.some(({ name, master }) => master === null && names.includes(name));
}

function listNodes({ fleet, snapshot }: Network): readonly Host[] {
  return (fleet?.clusters ?? [])
    .flatMap(({ servers, agents }) => [...servers, ...agents])
    .flatMap(({ host }) => snapshot.hosts.get(host) ?? []);
}

/** The network in which only this node counts. */
function withOnly(node: HostId, network: Network): Network {
  const { snapshot } = network;
  return {
    ...network,
    snapshot: { ...snapshot, hosts: new Map([...snapshot.hosts].filter(([id]) => id === node)) },
  };
}

/**
 * MetalLB elects a node without looking at its interfaces (speaker/layer2_controller.go), so each one that answers for a pool now must
 * still do so.
 */
function findSilentNodes(
  used: readonly AddressPool[],
  objects: readonly BalancerObject[],
  ends: NetworkEnds,
): readonly { readonly pool: AddressPool; readonly why: string }[] {
  const limited = objects.filter(({ kind }) => kind === "L2Advertisement");
  const changed = listNodes(ends.before).filter((node) => {
    const next = ends.after.snapshot.hosts.get(node.id);
    return next && limited.some((each) => answersOn(node, each) && !answersOn(next, each));
  });
  return changed.flatMap(({ id }) => {
    const own = { before: withOnly(id, ends.before), after: withOnly(id, ends.after) };
    const [had, has] = [listPools(objects, own.before), listPools(objects, own.after)];
    return used
      .filter((pool) => findHeirsWithout(isAnnounced, pool, had).length === 0)
      .flatMap((pool) => findHeirsWithout(isAnnounced, pool, has))
      .map((pool) => ({ pool, why: describeLostInterfaces(pool, objects, own) }));
  });
}

function isAnnounced(pool: AddressPool): boolean {
  return isInLayer2(pool) || pool.isRouted;
}

function isInLayer2({ announcers }: AddressPool): boolean {
  return announcers.length > 0;
}

function mayBeUsed(pool: AddressPool, { balancers }: Network): boolean {
  return !balancers?.isCollected || listServices([pool], balancers.services).length > 0;
}

function listServices(
  pools: readonly AddressPool[],
  services: readonly BalancedService[],
): readonly BalancedService[] {
  const ranges = pools.flatMap((pool) => pool.ranges);
  return services.filter(({ assigned }) =>
    assigned.some((ip) => ranges.some((range) => isInRange(range, ip))),
  );
}

/** The pools that get a pool's Services, unless one of them has the property. If the pool goes, any other may get them. */
function findHeirsWithout(
  has: (pool: AddressPool) => boolean,
  pool: AddressPool,
  pools: readonly AddressPool[],
): readonly AddressPool[] {
  const own = pools.filter(({ object }) => object.role !== "values" && object.server === pool.object.server);
  const same = own.filter((each) => namePool(each) === namePool(pool));
  const heirs = same.length > 0 ? same : own;
  return pool.object.role === "values" || heirs.some(has) ? [] : heirs;
}

function describeLostInterfaces(
  pool: AddressPool,
  objects: readonly BalancerObject[],
  { before, after }: NetworkEnds,
): string {
  const lost = objects.filter(
    (each) => each.kind === "L2Advertisement" && hasInterface(each, before) && !hasInterface(each, after),
  );
  const names = lost.flatMap(({ content }) => listAt(content, "spec", "interfaces"));
  const masters = [...after.snapshot.hosts.values()].flatMap(({ links }) =>
    links.flatMap(({ name, master }) => (master !== null && names.includes(name) ? master : [])),
  );
  const stated = before.balancers?.objects.filter(
    (each) => each.server === null && lost.some((one) => isSameObject(one, each)),
  );
  const files = [...new Set(stated?.map(({ source }) => source.file))];
  const place = files.length === 0 ? "" : ` in ${fewQuoted(files)}`;
  const next = masters.length === 0 ? "the new interface" : fewQuoted([...new Set(masters)]);
  return `The ${namePool(pool)} is announced only on ${fewQuoted(names.map(String))}, where MetalLB on ${fewQuoted([...after.snapshot.hosts.keys()])} would no longer answer. First add ${next} to \`interfaces\` of the L2Advertisement ${fewQuoted(lost.map(nameObject))}${place}, in a change of its own. The interface need not exist yet.`;
}

/** The pools in use whose Services are left to BGP. */
function listLeavingLayer2(changes: readonly ObjectChange[], ends: NetworkEnds): readonly AddressPool[] {
  const old = listInEffect(ends.before);
  const pools = listPools(applyChanges(old, changes), ends.after);
  return listPools(old, ends.before).filter(
    (pool) =>
      isInLayer2(pool) &&
      mayBeUsed(pool, ends.before) &&
      findHeirsWithout(isInLayer2, pool, pools).some(({ isRouted }) => isRouted),
  );
}

/** No gate sees whether a router accepts a session and its routes, so Services must not come to depend on a peer that is new. */
export function refuseUntestedPeer(changes: readonly ObjectChange[], ends: NetworkEnds): Obstacle | null {
  const created = changes.filter(({ object, from }) => isMetalLbPeer(object) && from === null);
  if (created.length === 0) return null;
  const removed = changes.filter(({ object, to }) => isMetalLbPeer(object) && to === null);
  const [loss] = [
    ...listLeavingLayer2(changes, ends).map((pool) => `ends layer 2 for the ${namePool(pool)}`),
    ...removed.map((change) => `removes the BGPPeer ${nameAll([change])}`),
    ...findServiceMoves(changes).lost.map(() => "takes addresses out of a pool"),
  ];
  if (loss === undefined) return null;
  return {
    message: `The change ${loss} before the session of the new BGPPeer ${nameAll(created)} is known to work.`,
    hint: "First add only the peer, its advertisement and any new pool. Check that the router has the session, and then plan the rest.",
  };
}

function nameAll(changes: readonly ObjectChange[]): string {
  return fewQuoted(changes.map(({ object }) => nameObject(object)));
}

/** What clients may notice because Services depend on BGP, with the addresses in question as far as they are known. */
export function findBgpRisks(
  changes: readonly ObjectChange[],
  ends: NetworkEnds,
): readonly { readonly message: string; readonly addresses: readonly string[] }[] {
  const { before } = ends;
  const leaving = listLeavingLayer2(changes, ends);
  const touched = changes.filter(({ object, from }) => isMetalLbPeer(object) && from !== null);
  const routed = listPools(listInEffect(before), before).filter(
    (pool) => pool.isRouted && mayBeUsed(pool, before),
  );
  const risk = (pools: readonly AddressPool[], what: string) => ({
    message: `${what} Gates test only the routes that a router with a login had learnt before. Check the others, and roll back if they are missing.`,
    addresses: listServices(pools, before.balancers?.services ?? []).flatMap(({ assigned }) =>
      assigned.map(formatIp),
    ),
  });
  return [
    ...leaving.map((pool) =>
      risk([pool], `Layer 2 ends for the ${namePool(pool)}, so its Services depend on BGP.`),
    ),
    ...(touched.length > 0 && routed.length > 0
      ? [
          risk(
            routed,
            `The session of the BGPPeer ${nameAll(touched)} may restart or end, which withdraws its routes.`,
          ),
        ]
      : []),
  ];
}
