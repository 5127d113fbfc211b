import { contains, FAMILIES, familyOf, type Ip, isZeroIp, parseIp } from "#model/ip/index.js";
import { type ClusterNode, findNodes } from "#model/nodes/index.js";
import type { HostConfiguration } from "../configuration.js";
import { holdsIp, viewOf } from "../family-view.js";
import type { Cluster, Fleet } from "../fleet.js";
import type { Address, Host } from "../host.js";
import type { HostId } from "../identifiers.js";
import type { Issue } from "../issue.js";
import { networkOf } from "../kernel/address-network.js";
import { hasRole, roleOfLink } from "../link-role.js";
import { grouped } from "../maps.js";
import type { Snapshot } from "../snapshot.js";
import { statesAddress } from "../states-address.js";
import {
  type BalancedService,
  type BalancerObject,
  type BalancerProgram,
  type Balancers,
  nameObject,
} from "./address-pool.js";
import type { VrrpInstance } from "./vrrp.js";

/** An address whose holder a program chooses, and may choose anew at any moment: a virtual IP, or that of a LoadBalancer Service. */
export interface MovingAddress {
  readonly ip: Ip;
  /** What it is for, as a noun phrase. */
  readonly use: string;
  readonly isOfService: boolean;
  /** null if it is not known. */
  readonly program: BalancerProgram | "keepalived" | null;
  /** The hosts that may hold it. */
  readonly candidates: readonly HostId[];
  /** Its holder has it on an interface. MetalLB and Cilium only answer for it. */
  readonly isOnInterface: boolean;
}

/** What is known of a network's elections. */
interface Elections {
  readonly snapshot: Snapshot;
  readonly fleet?: Fleet | null | undefined;
  readonly balancers?: Balancers | undefined;
  readonly vrrp?: readonly VrrpInstance[] | undefined;
  readonly configurations?: ReadonlyMap<HostId, HostConfiguration>;
  readonly issues?: readonly Issue[];
}

/** All addresses that move, each once. */
export function listMovingAddresses(network: Elections): readonly MovingAddress[] {
  const { snapshot, fleet, balancers, vrrp = [] } = network;
  const clusters = fleet?.clusters ?? [];
  const nodes = findNodes(snapshot.hosts, clusters);
  const nodesOf = (name: string | undefined): readonly ClusterNode[] =>
    [...nodes.values()].filter(({ cluster }) => cluster === name);
  const all = [
    ...vrrp.flatMap(listOfVrrp),
    ...clusters.flatMap((cluster) => findEndpoint(cluster, nodesOf(cluster.name), network)),
    ...(balancers?.services ?? []).flatMap((service) => {
      const { server } = service.object;
      const members = server === null ? [...nodes.values()] : nodesOf(nodes.get(server)?.cluster);
      return listOfService(service, listAnnounced(service), members, network);
    }),
  ];
  const known = new Set([...all.map(({ ip }) => ip), ...clusters.map(({ oldVip }) => oldVip)]);
  const unexplained = clusters
    .flatMap(({ name }) => listUnexplained(nodesOf(name), network))
    .filter(({ ip }) => !known.has(ip));
  const joined = new Map<Ip, MovingAddress>();
  for (const address of [...all, ...unexplained]) {
    const first = joined.get(address.ip) ?? address;
    const candidates = [...new Set([...first.candidates, ...address.candidates])];
    joined.set(address.ip, { ...first, candidates });
  }
  return [...joined.values()];
}

/** The addresses that manifests or Services ask for. They may be leftovers, so no program is known to announce them. */
export function listRequestedAddresses(network: Elections): readonly MovingAddress[] {
  const { snapshot, fleet, balancers } = network;
  const clusters = fleet?.clusters ?? [];
  const endpoints = (balancers?.objects ?? []).flatMap((object) => kubeVipAddressOf(object) ?? []);
  const all = grouped([...findNodes(snapshot.hosts, clusters).values()], ({ cluster }) => cluster).flatMap(
    (nodes) => {
      const name = nodes[0].cluster;
      const isStated = clusters.some((cluster) => cluster.name === name && cluster.vip !== null);
      return [
        ...(isStated ? [] : endpoints).flatMap((vip) => findEndpoint({ name, vip }, nodes, network)),
        ...(balancers?.services ?? []).flatMap((service) =>
          listOfService(service, service.requested, nodes, network),
        ),
      ];
    },
  );
  return all.map((address) => ({ ...address, program: null }));
}

/** The virtual IP of the API that a workload of kube-vip holds, or null. */
export function kubeVipAddressOf({ content }: BalancerObject): Ip | null {
  return parseIp(String(content["address"] ?? content["vip_address"]));
}

function listOfVrrp({ host, addresses }: VrrpInstance): readonly MovingAddress[] {
  return addresses.map((ip) => ({
    ip,
    use: "a virtual IP of keepalived",
    isOfService: false,
    program: "keepalived",
    candidates: [host],
    isOnInterface: true,
  }));
}

/** The servers are taken to share the address, unless it is that of a load balancer in front of them. */
function findEndpoint(
  { name, vip: ip, oldVip, newHolder }: Pick<Cluster, "name" | "vip" | "oldVip" | "newHolder">,
  nodes: readonly ClusterNode[],
  { snapshot, balancers, vrrp = [] }: Elections,
): readonly MovingAddress[] {
  if (ip === null) return [];
  // A copy of kube-vip holds the successor of its address.
  const held = newHolder === "other" ? [ip] : [ip, oldVip];
  const isOfKubeVip = balancers?.objects.some((object) =>
    held.some((each) => each === kubeVipAddressOf(object)),
  );
  const program = isOfKubeVip ? "kube-vip" : null;
  const isOutside = (id: HostId): boolean => nodes.every(({ host }) => host.id !== id);
  const isInFront =
    vrrp.some(({ host, addresses }) => addresses.includes(ip) && isOutside(host)) ||
    [...snapshot.hosts.values()].some((host) => holdsIp(host, ip) && isOutside(host.id));
  if (program === null && isInFront) return [];
  const use = `the virtual IP of \`${name}\``;
  return [{ ip, use, isOfService: false, program, candidates: findServers(ip, nodes), isOnInterface: true }];
}

/** kube-vip announces what a Service requests, and reports it afterwards (pkg/services/services.go). 0.0.0.0 asks for a lease. */
function listAnnounced({ object, assigned, requested, announcer }: BalancedService): readonly Ip[] {
  const isPending =
    announcer === "kube-vip" &&
    object.server !== null &&
    requested.length > 0 &&
    !requested.some((ip) => isZeroIp(ip) || assigned.includes(ip));
  return isPending ? requested : assigned;
}

/** ServiceLB assigns the nodes' own addresses, and those do not move. */
function listOfService(
  { object, announcer: program }: BalancedService,
  addresses: readonly Ip[],
  nodes: readonly ClusterNode[],
  { balancers }: Elections,
): readonly MovingAddress[] {
  const isStaticPod =
    program === "kube-vip" &&
    balancers?.objects.every((each) => each.program !== "kube-vip" || each.kind !== "DaemonSet");
  return addresses.flatMap((ip) => {
    const held = nodes.flatMap(({ host }) => listHeld(host, ip));
    if (held.some(isOwnAddress)) return [];
    return {
      ip,
      use: `the address of the Service \`${nameObject(object)}\``,
      isOfService: true,
      program,
      candidates: isStaticPod ? findServers(ip, nodes) : nodes.map(({ host }) => host.id),
      isOnInterface: program === null ? held.length > 0 : program === "kube-vip",
    };
  });
}

/** If the Services were not read, a node's address without a subnet may be one of theirs, unless the node's files state it. */
function listUnexplained(
  nodes: readonly ClusterNode[],
  { balancers, configurations, issues = [] }: Elections,
): readonly MovingAddress[] {
  const isUnread = issues.some(({ notRead }) => notRead?.input === "pools" && !notRead.isSuperseded);
  if (balancers?.isCollected && !isUnread) return [];
  const held = nodes.flatMap(({ host }) => {
    const files = configurations?.get(host.id);
    return files?.steps.length ? listSingle(host).filter((ip) => !statesAddress(files, ip)) : [];
  });
  return held.map((ip) => ({
    ip,
    use: "an address that a program has put on a node",
    isOfService: true,
    program: null,
    candidates: nodes.map(({ host }) => host.id),
    isOnInterface: true,
  }));
}

/** The addresses without a subnet that lie in one of their interface, which is where ARP can announce them. */
function listSingle(host: Host): readonly Ip[] {
  const all = FAMILIES.flatMap((family) => viewOf(host, family).addresses).filter(
    ({ link, scope }) => scope === "global" && roleOfLink(link) === null,
  );
  const isBeside = ({ ip, link }: Address): boolean =>
    all.some((own) => own.link === link && isOwnAddress(own) && contains(networkOf(own), ip));
  return all.filter((each) => each.length === familyOf(each.ip).bits && isBeside(each)).map(({ ip }) => ip);
}

/** If an agent has the address, the election is not among the servers alone. */
function findServers(ip: Ip, nodes: readonly ClusterNode[]): readonly HostId[] {
  const isOpen = nodes.some(({ host, isServer }) => isServer === false && listHeld(host, ip).length > 0);
  return nodes.filter(({ isServer }) => isOpen || isServer !== false).map(({ host }) => host.id);
}

/** kube-vip adds an address without a subnet, or in one that the node is in already. */
function isOwnAddress({ ip, length, isSecondary }: Address): boolean {
  return length < familyOf(ip).bits && !isSecondary;
}

/** Where a host has such an address. In IPVS mode, kube-proxy puts every Service's on an interface of its own, which does not count. */
export function listHeld(host: Host, ip: Ip): readonly Address[] {
  return viewOf(host, familyOf(ip)).addresses.filter(
    (each) => each.ip === ip && !hasRole(each.link, "service"),
  );
}
