import {
  type Cluster,
  DISTRIBUTIONS,
  familyOfHost,
  flannelTunnelOf,
  type Host,
  type HostId,
  nodeIpsOf,
  roleOf,
  type Snapshot,
  sha256Of,
  viewOf,
  writeOut,
} from "#model/index.js";
import {
  formatIp,
  formatPrefix,
  type Ip,
  type Mac,
  offsetIp,
  type Prefix,
  prefix,
  samePrefix,
} from "#model/ip/index.js";
import { nodeViewsOf } from "#model/nodes/index.js";
import type { PlatformHost } from "./platform-host.js";

/** The host's cluster, if the lab has a stand-in for its distribution. */
export function clusterOf({ fleet, host }: PlatformHost): Cluster | null {
  const isMember = (cluster: Cluster): boolean => roleOf(cluster, host.id) !== null;
  return (
    fleet.clusters.find((each) => DISTRIBUTIONS[each.distribution].program !== null && isMember(each)) ?? null
  );
}

/**
 * The facts that `standin/k3s` cannot read from its host's configuration, one per line; null if the host is in no such cluster. They
 * all come from the derived snapshot, so that the kernel state matches it after the first boot.
 */
export function clusterFacts(platform: PlatformHost): string | null {
  const { host, snapshot, configuration } = platform;
  const cluster = clusterOf(platform);
  const state = snapshot.hosts.get(host.id);
  if (cluster === null || state === undefined) return null;
  const views = nodeViewsOf(writeOut(state));
  const backend = vtepOf(views[0]) === null ? "host-gw" : "vxlan";
  const lines = [
    ...(state.etcdPeer === undefined ? serverLines(cluster, snapshot) : etcdLines(cluster, state, snapshot)),
    ...((configuration.k3s?.flannelBackend ?? null) === null ? [`default-backend ${backend}`] : []),
    ...(state.owners?.ipv6 ? views.map(({ isIpv6View }) => `family ${isIpv6View ? 6 : 4}`) : []),
    ...views.flatMap((view) =>
      overlayLines(cluster, view, snapshot).map((line) => (view.isIpv6View ? line.replace(" ", "6 ") : line)),
    ),
  ];
  return `${lines.join("\n")}\n`;
}

/** The flags that the modules of NixOS give its unit. */
export function moduleFlags({ host, configuration: { k3s } }: PlatformHost): readonly string[] {
  if (k3s === null || host.configuration.some(({ dialect }) => dialect === "k3s")) return [];
  const flags = [
    ["node-ip", nodeIpsOf(k3s).map(formatIp).join()],
    ["flannel-backend", k3s.flannelBackend],
    ["flannel-iface", k3s.flannelLink],
    ["server", k3s.server],
    ...k3s.tlsSans.map((name) => ["tls-san", name]),
    ...(k3s.otherSettings ?? []).map(({ key, value }) => [key, value]),
  ];
  return flags.flatMap(([key, value]) => (/^[^\s"'\\$%]+$/.test(value ?? "") ? [`--${key}=${value}`] : []));
}

/** Where a node without a datastore finds the servers at its first boot. */
function serverLines({ servers }: Cluster, snapshot: Snapshot): readonly string[] {
  return servers.flatMap(({ host }) => {
    const whole = snapshot.hosts.get(host);
    const server = whole && nodeViewsOf(whole)[0];
    const link = server?.routes.find(({ destination }) => destination.length === 0)?.link;
    const ip = server?.etcdPeer ?? server?.addresses.find((each) => each.link === link)?.ip;
    return ip === undefined ? [] : [`server ${formatIp(ip)}`];
  });
}

function etcdLines({ servers }: Cluster, state: Host, snapshot: Snapshot): readonly string[] {
  const members = servers.flatMap(({ host }) => {
    const peer = snapshot.hosts.get(host)?.etcdPeer;
    return peer === undefined ? [] : [`member ${memberName(host)} ${formatIp(peer)}`];
  });
  return [`name ${memberName(state.id)}`, ...members];
}

/** As k3s names a member: the host and eight hex digits. No resolver knows it. */
function memberName(host: HostId): string {
  return `${host.replace(/[^\w.-]/g, "_")}-${sha256Of(host).slice(0, 8)}`;
}

function overlayLines(cluster: Cluster, state: Host, snapshot: Snapshot): readonly string[] {
  const bridge = bridgeOf(state);
  if (bridge === null) return [];
  const peers = [...cluster.servers, ...cluster.agents].flatMap((member) => {
    const peer = snapshot.hosts.get(member.host);
    const subnet =
      peer === undefined || peer.id === state.id
        ? null
        : (bridgeOf(viewOf(peer, familyOfHost(state)))?.subnet ?? null);
    return subnet === null ? [] : [{ subnet, ...wayTo(state, subnet) }];
  });
  const vtep = vtepOf(state);
  return [
    `subnet ${formatPrefix(bridge.subnet)}`,
    ...(vtep === null ? [] : [`vtep ${vtep}`]),
    `bridge ${cidr(bridge.address, bridge.subnet)} ${bridge.mac}`,
    `pod ${cidr(offsetIp(bridge.address, 1), bridge.subnet)}`,
    ...peers.flatMap(({ subnet, remote, mac }) => {
      if (remote === null) return [];
      return [`peer ${formatPrefix(subnet)} ${formatIp(remote)}${mac === null ? "" : ` ${mac}`}`];
    }),
  ];
}

function cidr(address: Ip, { length }: Prefix): string {
  return formatPrefix({ address, length });
}

interface PodBridge {
  readonly address: Ip;
  readonly subnet: Prefix;
  readonly mac: Mac;
}

function bridgeOf(state: Host): PodBridge | null {
  const mac = state.links.find((link) => link.name === "cni0")?.mac ?? null;
  const address = state.addresses.find((each) => each.link === "cni0" && each.scope === "global");
  if (mac === null || address === undefined) return null;
  return { address: address.ip, subnet: prefix(address.ip, address.length), mac };
}

function vtepOf(state: Host): Mac | null {
  return state.links.find((each) => each.name === flannelTunnelOf(familyOfHost(state)))?.mac ?? null;
}

/** How a node sends to the pods of another: to a tunnel end, or to a gateway on a link. */
interface PodWay {
  readonly remote: Ip | null;
  readonly mac: Mac | null;
}

function wayTo(state: Host, subnet: Prefix): PodWay {
  const route = state.routes.find((each) => samePrefix(each.destination, subnet) && each.gateway !== null);
  if (route === undefined) return { remote: null, mac: null };
  if (route.link !== flannelTunnelOf(familyOfHost(state))) return { remote: route.gateway, mac: null };
  const neighbour = state.neighbours.find((each) => each.link === route.link && each.ip === route.gateway);
  const entry = state.fdb.find((each) => each.link === route.link && each.mac === neighbour?.mac);
  return { remote: entry?.remote ?? null, mac: neighbour?.mac ?? null };
}
