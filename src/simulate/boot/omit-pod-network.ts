import {
  configuredAddresses,
  distinctBy,
  findPodMtu,
  type Host,
  linkOf,
  MAIN_TABLE,
  type Route,
  withoutPodNetwork,
} from "#model/index.js";
import { contains, covers } from "#model/ip/index.js";
import { factsOfSetup, nodeViewsOf, setupOf } from "#model/nodes/index.js";

/** A node at both ends of a change. */
type NodeEnds = Readonly<Record<"before" | "after", Host>>;

/** Whether a pod network must follow new MTUs of its nodes, and no new interfaces: what it does with those is unknown. */
export function isResized(nodes: readonly NodeEnds[]): boolean {
  const keepsLinks = ({ before, after }: NodeEnds): boolean =>
    after.links.every(({ name }) => linkOf(before, name) !== null);
  return nodes.some(changesPodMtu) && nodes.every(keepsLinks);
}

function changesPodMtu({ before, after }: NodeEnds): boolean {
  return (
    factsOfSetup(setupOf(before)).resizesPods === true &&
    before.links.some(({ name, mtu }) => mtu !== (linkOf(after, name)?.mtu ?? mtu))
  );
}

/**
 * A cluster's nodes without what their pod network has set up, for a change that this program follows in ways that are not modelled. It
 * stays if one of its routes would capture a new address, or lose to a new route: that harm does not depend on how it follows.
 */
export function omitPodNetwork<Node extends NodeEnds>(nodes: readonly Node[]): readonly Node[] {
  if (collides(nodes)) return nodes;
  return nodes.map((node) => ({
    ...node,
    before: withoutPodNetwork(changesPodMtu(node) ? withPodMtu(node.before) : node.before),
    after: withoutPodNetwork(node.after),
  }));
}

function collides(nodes: readonly NodeEnds[]): boolean {
  const held = new Set(nodes.flatMap(({ before }) => configuredAddresses(before)).map(({ ip }) => ip));
  const added = nodes.flatMap(({ after }) => configuredAddresses(after)).filter(({ ip }) => !held.has(ip));
  const routed = nodes.flatMap(({ before, after }) => {
    const old = new Set(routesOf(before).map(keyOf));
    return routesOf(after).filter((route) => !old.has(keyOf(route)));
  });
  const omitted = nodes
    .flatMap(({ before }) => findOmittedRoutes(before))
    .filter(({ table }) => table === MAIN_TABLE);
  return distinctBy(omitted, keyOf).some(
    ({ destination }) =>
      added.some(({ ip }) => contains(destination, ip)) ||
      routed.some((route) => covers(destination, route.destination)),
  );
}

function keyOf({ table, destination, metric }: Route): string {
  return `${table} ${destination.address}/${destination.length} ${metric}`;
}

function routesOf(host: Host): readonly Route[] {
  return nodeViewsOf(host).flatMap(({ routes }) => routes);
}

function findOmittedRoutes(host: Host): readonly Route[] {
  const kept = new Set(routesOf(withoutPodNetwork(host)));
  return routesOf(host).filter((route) => !kept.has(route));
}

/** The interfaces that show the pods' MTU are about to be omitted. */
function withPodMtu(host: Host): Host {
  const podMtu = findPodMtu(host);
  return host.owners && podMtu !== null ? { ...host, owners: { ...host.owners, podMtu } } : host;
}
