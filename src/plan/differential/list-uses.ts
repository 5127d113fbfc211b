import { dnsPortOf } from "#model/dns/index.js";
import { distinctBy, roleOf, type ServicePort } from "#model/index.js";
import { contains, familyOf, type Ip, isLinkLocalIp } from "#model/ip/index.js";
import { apiPortOf, KUBELET_PORT, WORKLOAD_PORT } from "#model/nodes/index.js";
import { isInRange } from "#model/pools/index.js";
import { nodeAddressOf } from "#simulate/boot/index.js";
import { podAt } from "#simulate/dataplane/index.js";
import { listClusterNetworks } from "./address-classes.js";
import { isDnsServerAt } from "./dns-servers.js";
import { classOf, findPods, fromHost, fromOutside, fromPod, type Origin, sendTo } from "./list-classes.js";
import type { AddressClass, PacketClass, Use } from "./packet-class.js";
import { sendAll, stateIn } from "./send.js";
import type { ComparedSides, HostPair } from "./sides.js";

/** The packets that must keep working: the connections of all hosts, and what `senders` need of DNS servers, tunnels and their cluster. */
export function listUses(sides: ComparedSides, senders: readonly HostPair[]): readonly PacketClass[] {
  const uses = [
    ...sides.hosts.flatMap((host) => listConnections(sides, host)),
    ...senders.flatMap((host) => [...listServers(sides, host), ...listClusterNeeds(sides, host)]),
  ];
  return distinctBy(uses, ({ exchanges: { before }, use }) =>
    [before.host, before.source, before.pod, before.to, use?.port.protocol, use?.port.number].join(),
  );
}

function need(sides: ComparedSides, origin: Origin | null, to: Ip | null, use: Use): readonly PacketClass[] {
  if (origin === null || to === null || familyOf(to) !== sides.family || isLinkLocalIp(to)) return [];
  return sendTo(sides, origin, [classify(sides, to)]).map((packets) => ({ ...packets, use }));
}

function classify(sides: ComparedSides, address: Ip): AddressClass {
  if (sides.before.world.owners.has(address)) return classOf("host", address);
  return classOf(
    listClusterNetworks(sides).some((network) => contains(network, address)) ? "pods" : "others",
    address,
  );
}

function listConnections(sides: ComparedSides, host: HostPair): readonly PacketClass[] {
  const { connections = [] } = sides.networks.before.snapshot.hosts.get(host.id)?.traffic ?? {};
  return connections
    .filter(({ client }) => familyOf(client) === sides.family && !isLinkLocalIp(client))
    .filter(
      ({ server, port }) =>
        !isMovedVip(sides, server) &&
        !sides.dnsServersOf(host.id).dropped.some((each) => isDnsServerAt(each, server, port.number)),
    )
    .flatMap(({ client, server, port }) =>
      need(sides, findClient(sides, host, client, server), server, { kind: "connection", port }),
    );
}

/** The steps that move a virtual IP declare what happens to its clients. */
function isMovedVip({ networks: { before, after } }: ComparedSides, address: Ip): boolean {
  const isVirtualIn = ({ fleet, vrrp = [], balancers }: typeof before): boolean =>
    (fleet?.clusters ?? []).some(({ vip }) => vip === address) ||
    vrrp.some(({ addresses }) => addresses.includes(address)) ||
    (balancers?.pools ?? []).some(({ ranges }) => ranges.some((range) => isInRange(range, address)));
  const isRenumbered = after.renumbered?.some(({ from }) => contains(from, address)) === true;
  return isVirtualIn(before) && (isRenumbered || !isVirtualIn(after));
}

/** `seenBy` has reported the connection. */
function findClient(sides: ComparedSides, seenBy: HostPair, client: Ip, server: Ip): Origin | null {
  const { world, routing } = sides.before;
  const owners = world.owners.get(client) ?? [];
  const owner = owners.includes(seenBy.index) ? seenBy : sides.hosts[owners[0] ?? -1];
  if (owner !== undefined) {
    const [unbound] = sendAll(routing, { host: owner.index, to: server });
    const isBound =
      unbound?.source !== client && stateIn(sides.after.world, owner.index).ownAddresses.has(client);
    return fromHost(owner, isBound ? client : undefined);
  }
  const state = stateIn(world, seenBy.index);
  const from = classify(sides, client);
  if (from.kind === "others")
    return fromOutside(sides, seenBy, from, state.ownAddresses.has(server) ? server : undefined);
  if (podAt(world, state, client) !== null) return findPods(sides, seenBy) && fromPod(seenBy, from);
  // A CNI that is not modelled masquerades its pods to machines outside, so they take the node's routes.
  return classify(sides, server).kind === "others" ? fromHost(seenBy) : null;
}

/** The DNS servers that a host keeps, and the ends of its WireGuard tunnels outside the fleet. */
function listServers(sides: ComparedSides, host: HostPair): readonly PacketClass[] {
  const endpoints = (host.before.wireguard ?? [])
    .flatMap(({ peers }) => peers.flatMap(({ endpoint }) => (endpoint === "ipv6" ? [] : (endpoint ?? []))))
    .filter(({ address }) => !sides.before.world.owners.has(address));
  return [
    ...sides
      .dnsServersOf(host.id)
      .kept.flatMap((server) =>
        need(sides, fromHost(host), server.ip, { kind: "dns", port: dnsPortOf(server) }),
      ),
    ...endpoints.flatMap(({ address, port }) =>
      need(sides, fromHost(host), address, { kind: "tunnel", port: { protocol: "udp", number: port } }),
    ),
  ];
}

/** Pods need the API, their own kubelet and each other, and the kubelet probes them. Nodes need the API's virtual IP. */
function listClusterNeeds(sides: ComparedSides, host: HostPair): readonly PacketClass[] {
  const cluster = sides.intent.clusters.find((each) => roleOf(each, host.id) !== null);
  if (cluster === undefined) return [];
  const servers = cluster.servers.flatMap(
    ({ host: id }) => sides.hosts[sides.before.world.indexOf.get(id) ?? -1] ?? [],
  );
  const at = (number: ServicePort["number"]): Use => ({ kind: "cluster", port: { protocol: "tcp", number } });
  const addressOf = ({ id }: HostPair): Ip | null => nodeAddressOf(sides.networks.before, id, sides.family);
  const keepsVip =
    sides.networks.before.fleet?.clusters.some(({ vip }) => vip === cluster.vip) &&
    cluster.newHolder === undefined;
  const toVip = need(sides, fromHost(host), keepsVip ? cluster.vip : null, at(apiPortOf(servers[0]?.before)));
  const pods = findPods(sides, host);
  if (pods === null) return toVip;
  const origin = fromPod(host, pods);
  return [
    ...toVip,
    ...servers.flatMap((server) => need(sides, origin, addressOf(server), at(apiPortOf(server.before)))),
    ...servers.flatMap((server) =>
      need(sides, origin, findPods(sides, server)?.sample ?? null, at(WORKLOAD_PORT)),
    ),
    ...need(sides, origin, addressOf(host), at(KUBELET_PORT)),
    ...need(sides, fromHost(host), pods.sample, at(WORKLOAD_PORT)),
  ];
}
