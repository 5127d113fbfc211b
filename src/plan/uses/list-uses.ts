import type { Scans } from "#formats/pins/index.js";
import { dnsPortOf } from "#model/dns/index.js";
import {
  type Cluster,
  fixedAddresses,
  groupBy,
  type Host,
  type HostId,
  hasRole,
  type Link,
  networkOf,
  networksOf,
  portsOfLink,
  roleOf,
} from "#model/index.js";
import { contains, type Ip, samePrefix } from "#model/ip/index.js";
import { apiPortOf, KUBELET_PORT, SSH_PORT, WORKLOAD_PORT } from "#model/nodes/index.js";
import { listExits } from "#model/stack/index.js";
import type { NetworkEnds, PlanIntent } from "#plan/planner/index.js";
import { joinUrlOf, leadsTo } from "#plan/review/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { listAdvertisements } from "./advertisements.js";
import { withCopiedServers } from "./copied-servers.js";
import { type HostDnsServers, indexDnsServers, isDnsServerAt, listNewServers } from "./dns-servers.js";
import { listLeases } from "./leases.js";
import { isRecordUpdated } from "./name-records.js";
import { listNamedUses } from "./named-uses.js";
import type { FlowEnd, FlowUse, NetworkUse, Use } from "./use.js";
import { buildFateOfVip } from "./virtual-addresses.js";

const SELF: FlowEnd = { kind: "self" };

/**
 * Everything that is in use at the start of a change, except for what the change itself replaces: a DNS server that it drops, or a virtual
 * IP that it moves. `scans` must lack the lines that it deletes. Without them, what other programs' files name is left out.
 * The DNS servers in the fleet that it turns to are needed too.
 */
export function listUses(ends: OpenedChange, intent: PlanIntent, scans?: Scans): readonly Use[] {
  const dnsServersOf = indexDnsServers(ends);
  const named = scans === undefined ? [] : listNamedUses(ends, scans);
  const guests = groupBy(
    named.filter((use) => use.kind === "network"),
    ({ host }) => host,
  );
  const ofHosts = [...ends.before.snapshot.hosts.values()].flatMap((host) => {
    const dns = dnsServersOf(host.id);
    const cluster = intent.clusters.find((each) => roleOf(each, host.id) !== null);
    return [
      ...listConnections(host, dns, intent.sshPorts.get(host.id) ?? SSH_PORT, cluster),
      ...listServers(host, dns),
      ...listListeners(host),
      { kind: "internet", host: host.id, evidence: { kind: "route" } } as const,
      ...listInnerNetworks(host, guests.get(host.id) ?? []),
      ...(cluster
        ? [...listClusterNeeds(ends, cluster, host.id), ...listJoinName(ends, cluster, host.id)]
        : []),
    ];
  });
  const served = withCopiedServers(ends);
  const told = [...listLeases(served, named), ...listAdvertisements(served), ...listNewServers(ends, served)];
  return withoutMovedVips(ends, [...ofHosts, ...named, ...told]);
}

function at(ip: Ip): FlowEnd {
  return { kind: "address", ip };
}

/**
 * A login shows the port of a host's SSH server, which only the operator's SSH configuration may state.
 *
 * A node's connection to a Service is normally listed with the pod or server behind it. It has the Service's own address if the kernel
 * no longer tracks it, or if that table was not read. Such a connection is left out, because it would be followed through kube-proxy's
 * present rules, which kube-proxy rewrites when a server moves.
 */
function listConnections(
  { id: host, traffic }: Host,
  { dropped }: HostDnsServers,
  sshPort: number,
  cluster: Cluster | undefined,
): readonly FlowUse[] {
  const connections = traffic?.connections ?? [];
  const logins = connections.filter(({ wayIn, direction }) => wayIn !== undefined && direction === "in");
  const sshPorts = new Set([sshPort, ...logins.map(({ port }) => port.number)]);
  const services = cluster === undefined ? [] : networksOf(cluster, "serviceCidr");
  return connections
    .filter(({ server }) => !services.some((network) => contains(network, server)))
    .filter(({ server, port }) => !dropped.some((each) => isDnsServerAt(each, server, port.number)))
    .map(({ client, server, port, direction, count, dialled, wayIn: known }) => {
      const evidence = { kind: "connection", direction, count, ...(dialled && { dialled }) } as const;
      const isSsh = direction === "in" && port.protocol === "tcp" && sshPorts.has(port.number);
      const wayIn = known ?? (isSsh ? "recorded" : undefined);
      return {
        kind: "flow",
        host,
        from: at(client),
        to: at(server),
        port,
        evidence,
        ...(wayIn && { wayIn }),
      };
    });
}

function listListeners({ id: host, traffic }: Host): readonly Use[] {
  return (traffic?.listeners ?? []).map((each) => ({
    ...each,
    kind: "listener",
    host,
    evidence: { kind: "listener" },
  }));
}

/** The DNS servers that a host keeps, and the ends of its WireGuard tunnels. */
function listServers({ id: host, wireguard = [] }: Host, { kept }: HostDnsServers): readonly FlowUse[] {
  const own = { kind: "flow", host, from: SELF } as const;
  const endpoints = wireguard
    .flatMap(({ peers }) => peers)
    .flatMap(({ endpoint }) => (endpoint === "ipv6" ? [] : (endpoint ?? [])));
  return [
    ...kept.map(
      (server): FlowUse => ({
        ...own,
        to: at(server.ip),
        port: dnsPortOf(server),
        evidence: { kind: "dns" },
      }),
    ),
    ...endpoints.map(
      ({ address, port: number }): FlowUse => ({
        ...own,
        to: at(address),
        port: { protocol: "udp", number },
        evidence: { kind: "tunnel" },
      }),
    ),
  ];
}

/** The subnets of bridges that lead only to pods, containers or guests. */
function listInnerNetworks(host: Host, guests: readonly NetworkUse[]): readonly Use[] {
  const bridges = host.links
    .filter(({ name, type }) => type.kind === "bridge" && listExits(host, name).length === 0)
    .filter((link) => hasUsers(host, link))
    .map(({ name }) => name);
  if (bridges.length === 0) return [];
  return fixedAddresses(host)
    .filter(({ link, scope }) => scope === "global" && bridges.includes(link))
    .map((address) => {
      const network = networkOf(address);
      const inside = guests.filter((guest) => samePrefix(guest.network, network));
      const members = findMembers(portsOfLink(host, address.link), inside);
      const evidence = { kind: "bridge", link: address.link } as const;
      return { kind: "network", host: host.id, network, ...(members && { members }), evidence };
    });
}

/** Proxmox names a port after its guest, as in `veth201i0` for `201.conf`. null unless the addresses behind every port are known. */
function findMembers(ports: readonly Link[], guests: readonly NetworkUse[]): readonly Ip[] | null {
  const running = ports.map(({ name }) => {
    const id = /^(?:veth|tap|fwpr)(\d+)[ip]\d+$/.exec(name)?.[1];
    return guests.filter(({ evidence }) => "place" in evidence && evidence.place.endsWith(`/${id}.conf`));
  });
  const isKnown = running.every((own) => own.length > 0 && own.every(({ members }) => members));
  return isKnown && ports.length > 0 ? running.flat().flatMap(({ members = [] }) => members) : null;
}

/** Pods come at any time. The ports of containers are not part of a change, but they give their bridge a carrier. */
function hasUsers(host: Host, { name, hasCarrier }: Link): boolean {
  if (hasRole(name, "container-bridge")) return hasCarrier;
  return hasRole(name, "pod-bridge") || portsOfLink(host, name).length > 0;
}

/** Pods need the API, their own kubelet and each other, and the kubelet probes them. Nodes need the API's virtual IP. */
function listClusterNeeds({ before }: NetworkEnds, cluster: Cluster, host: HostId): readonly FlowUse[] {
  const need = (from: FlowEnd, to: FlowEnd, number: number): FlowUse => ({
    kind: "flow",
    host,
    from,
    to,
    port: { protocol: "tcp", number },
    evidence: { kind: "cluster" },
  });
  const servers = cluster.servers.flatMap((server) => before.snapshot.hosts.get(server.host) ?? []);
  const keepsVip =
    before.fleet?.clusters.some(({ vip }) => vip === cluster.vip) && cluster.newHolder === undefined;
  const pods = { kind: "pods", host } as const;
  return [
    ...(keepsVip && cluster.vip !== null ? [need(SELF, at(cluster.vip), apiPortOf(servers[0]))] : []),
    ...servers.map((server) => need(pods, { kind: "node", host: server.id }, apiPortOf(server))),
    ...servers.map((server) => need(pods, { kind: "pods", host: server.id }, WORKLOAD_PORT)),
    need(pods, { kind: "node", host }, KUBELET_PORT),
    need(SELF, pods, WORKLOAD_PORT),
  ];
}

/** The name of a server by which a node joins its cluster, if it still does after the change, and no desired file has its new address. */
function listJoinName({ before, after }: NetworkEnds, { servers }: Cluster, host: HostId): readonly Use[] {
  const { server, serverSource } = before.configurations.get(host)?.k3s ?? {};
  const url = joinUrlOf(before, host);
  if (url === null || url.ip !== null || serverSource === undefined) return [];
  const owner = servers
    .flatMap((each) => before.snapshot.hosts.get(each.host) ?? [])
    .find((each) => leadsTo(url, each));
  if (owner === undefined || after.configurations.get(host)?.k3s?.server !== server) return [];
  if (isRecordUpdated({ before, after }, host, url.name, owner.id)) return [];
  const { file: place, line } = before.placeOf(serverSource);
  const evidence = { kind: "file", purpose: "cluster-config", on: null, place, line } as const;
  return [{ kind: "name", host: owner.id, name: url.name, evidence }];
}

/** The steps that move a virtual IP declare what happens to its clients. */
function withoutMovedVips(ends: OpenedChange, uses: readonly Use[]): readonly Use[] {
  const fateOf = buildFateOfVip(ends);
  return uses.filter((use) => {
    const end = use.kind === "flow" ? use.to : use;
    const isOfClient = use.evidence.kind === "connection" || use.evidence.kind === "file";
    return !isOfClient || end.kind !== "address" || fateOf(end.ip) !== "moved";
  });
}
