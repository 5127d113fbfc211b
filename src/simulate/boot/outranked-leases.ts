import {
  type FlannelBackend,
  grouped,
  type Host,
  type Issue,
  networkOf,
  roleOf,
  type Segment,
} from "#model/index.js";
import { contains, type Ip, isIPv6, isPrivateIp, prefixKey } from "#model/ip/index.js";
import { buildWorld, evaluateFlow, type World } from "#simulate/dataplane/index.js";
import { hasLeaseSteps } from "#simulate/live/index.js";
import { overlayIssue } from "./overlay-issues.js";
import { mayHideSettings, type OverlayMembers, type StartedNode } from "./overlay-nodes.js";

interface Underlay extends OverlayMembers {
  readonly segments: readonly Segment[];
  readonly backend: FlannelBackend;
}

/**
 * Reports the nodes that have a permanent address beside their DHCP lease, or may get one. Since 0.28 flannel prefers it
 * (pkg/ip/iface.go, compareAddrs), and any version takes it if it comes up first. It is an error if another node cannot use it.
 */
export function findOutrankedLeases(underlay: Underlay, nodes: readonly StartedNode[]): readonly Issue[] {
  const { hosts, configurations, segments, backend } = underlay;
  if (nodes.every((node) => findPreferred(underlay, node) === null)) return [];
  const staged = [...hosts.values()].map((host) => ({ id: host.id, stages: [host] }));
  const world = buildWorld(staged, segments);
  const peers = samplePeers(underlay);
  return nodes.flatMap((node) => {
    const other = findPreferred(underlay, node);
    if (other === null) return [];
    const isDamaged = configurations.get(node.host)?.issues.some(mayHideSettings) === true;
    const cutOff =
      other.isInLeasedSubnet || isDamaged
        ? undefined
        : peers.find((peer) => peer.id !== node.host && !canSendTo(world, peer, other.ip, backend));
    return cutOff === undefined
      ? overlayIssue.leaseOutranked(node.source, node.host, node.address, other.ip)
      : overlayIssue.unroutedAnnounced(node.source, node.host, other.ip, cutOff.id);
  });
}

function findPreferred(
  { cluster, hosts, configurations }: Underlay,
  { host: id, link, address }: StartedNode,
): { readonly ip: Ip; readonly isInLeasedSubnet: boolean } | null {
  const host = hosts.get(id);
  const configuration = configurations.get(id);
  if (host === undefined || isIPv6(address)) return null;
  const isReserved = host.reserved?.some((each) => each.link === link) === true;
  const hasLiveLease = configuration !== undefined && hasLeaseSteps(configuration, link);
  const [first, second] = host.addresses.filter((each) => each.link === link && each.scope === "global");
  if (first === undefined || (!isReserved && !hasLiveLease)) return null;
  const subnet = networkOf(first);
  if (second !== undefined) return { ip: second.ip, isInLeasedSubnet: contains(subnet, second.ip) };
  const { vip } = cluster;
  const mayHold = vip !== null && roleOf(cluster, id) === "server" && contains(subnet, vip);
  return mayHold ? { ip: vip, isInLeasedSubnet: true } : null;
}

/** Two of the nodes that have the same routes, because one may be the destination itself. */
function samplePeers({ cluster, hosts }: Underlay): readonly Host[] {
  const members = [...cluster.servers, ...cluster.agents].flatMap(({ host }) => hosts.get(host) ?? []);
  const describeRoutes = ({ routes }: Host): string =>
    routes
      .filter(({ type }) => type !== "local")
      .map(({ type, destination, gateway, link }) => `${type} ${prefixKey(destination)} ${gateway} ${link}`)
      .join();
  return grouped(members, describeRoutes).flatMap((alike) => alike.slice(0, 2));
}

/** `host-gw` uses the address as a gateway. A tunnel may cross routers, and those outside the fleet may know a public address. */
function canSendTo(world: World, peer: Host, to: Ip, backend: FlannelBackend): boolean {
  const isOnLink = peer.addresses.some((own) => contains(networkOf(own), to));
  if (backend === "host-gw" && !isOnLink) return false;
  if (!isPrivateIp(to)) return true;
  const host = world.indexOf.get(peer.id) ?? 0;
  const { verdict, routing = verdict } = evaluateFlow(world, { host, to }, false);
  return routing === "delivered" || (routing === "unknown" && isOnLink);
}
