import { type Host, type HostId, viewOf, viewsOf } from "#model/index.js";
import { familyOf, type Ip } from "#model/ip/index.js";
import { findNodes, nodeAddressesOf } from "#model/nodes/index.js";
import { clustersOf, placeOf } from "#plan/file/index.js";
import { compileHost, routeOutput } from "#simulate/dataplane/index.js";
import type { SteppedPlan } from "./stepped-plan.js";

/**
 * What a router without a login may remember, and so hide harm for a while: the MAC address of an address that has moved, or a half-seen
 * connection between nodes that it has not carried before.
 */
type UnseenHarm = "arp-entry" | "firewall";

type Hosts = ReadonlyMap<HostId, Host>;

/** Whether the proved phases of a plan can harm its cluster in a way that nobody can be asked about, so that only time tells. */
export function findUnseenHarm(plan: SteppedPlan): UnseenHarm | null {
  if (plan.clusters.length === 0 || plan.ends === undefined) return null;
  const before = plan.ends.before.hosts;
  const after = new Map(before);
  for (const { change, toStage } of plan.phases.flatMap(({ steps }) => steps)) {
    const stage = change.stages[toStage];
    if (stage !== undefined) after.set(change.host, stage);
  }
  const logins = [...after.values()].filter((host) => placeOf(host.id, host) === "host");
  const asked = new Set(logins.flatMap(viewsOf).flatMap(({ addresses }) => addresses.map(({ ip }) => ip)));
  const changed = logins.filter((host) => host !== before.get(host.id));
  const isForeign = (gateway: Ip): boolean => !asked.has(gateway);
  if (listRoutersOfMoved(before, changed).some(isForeign)) return "arp-entry";
  const [old, now] = [buildRoutersOf(plan, before), buildRoutersOf(plan, after)];
  const hasNewRouter = ({ id }: Host): boolean =>
    [...now(id)].some((gateway) => isForeign(gateway) && !old(id).has(gateway));
  return changed.some(hasNewRouter) ? "firewall" : null;
}

/** The gateways on each interface that has got its address from another interface or host. */
function listRoutersOfMoved(before: Hosts, changed: readonly Host[]): readonly Ip[] {
  const placesOf = ({ id, addresses }: Host) =>
    addresses.map(({ ip, link }) => [ip, `${id} ${link}`] as const);
  const places = [...before.values()].flatMap(viewsOf).flatMap(placesOf);
  const [used, kept] = [new Set(places.map(([ip]) => ip)), new Set(places.map(String))];
  return changed.flatMap(viewsOf).flatMap(({ id, addresses, routes }) => {
    const moved = addresses.filter(({ ip, link }) => used.has(ip) && !kept.has(`${ip},${id} ${link}`));
    return (moved.length === 0 ? [] : routes)
      .flatMap((route) => route.nextHops ?? route)
      .flatMap(({ gateway, link }) =>
        moved.some((address) => address.link === link) ? (gateway ?? []) : [],
      );
  });
}

/** The gateways by which a node reaches the others. Agents are asked only for their way to the servers, so that the work is linear in hosts. */
function buildRoutersOf(plan: SteppedPlan, hosts: Hosts): (id: HostId) => ReadonlySet<Ip> {
  const nodes = findNodes(hosts, clustersOf(plan));
  const all = [...nodes.values()].flatMap(({ host }) => nodeAddressesOf(host));
  const servers = [...nodes.values()].flatMap(({ host, isServer }) =>
    isServer === false ? [] : nodeAddressesOf(host),
  );
  return (id) => {
    const node = nodes.get(id);
    if (node === undefined) return new Set();
    const gateways = (node.isServer === false ? servers : all).flatMap((to) => {
      const route = routeOutput(compileHost(viewOf(node.host, familyOf(to))), null, to, {
        pick: ([first]) => first,
      });
      return route.kind === "out"
        ? (route.route.nextHops ?? [route.route]).flatMap(({ gateway }) => gateway ?? [])
        : [];
    });
    return new Set(gateways);
  };
}
