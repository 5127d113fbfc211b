import { renderFirewalls } from "#formats/netfilter/index.js";
import {
  consecutiveRuns,
  type ElectedAddress,
  type FdbEntry,
  type Host,
  type HostOwners,
  isIpv6Read,
  isSameValue,
  type Link,
  memoized,
  type Neighbour,
  type NextHop,
  type NodeMove,
  type PortVlans,
  type Route,
  type Rule,
  type Segment,
  type Snapshot,
  tryParseJson,
  writeOutSnapshot,
} from "#model/index.js";
import {
  type Family,
  familyOf,
  formatIp,
  formatPrefix,
  IPV4,
  IPV6,
  isIPv6,
  type Prefix,
} from "#model/ip/index.js";
import { CLUSTER_PORTS, clusterPortsOn } from "#model/nodes/index.js";
import { rawLink } from "./raw-link.js";
import { renderWireguard } from "./read-wireguard.js";
import { tableName } from "./render-words.js";

/** Writes a snapshot directory that `readSnapshot` reads as the same snapshot; `unmodelled` notes and sources are not written. */
export function renderSnapshot(snapshot: Snapshot): ReadonlyMap<string, string> {
  const ofHosts = [...writeOutSnapshot(snapshot).hosts.values()].flatMap((host) =>
    renderHost(host).map(([file, text]): RenderedFile => [`hosts/${host.id}/${file}`, text]),
  );
  return new Map([["wiring.json", renderJson(wiringOf(snapshot.segments))], ...ofHosts]);
}

type RenderedFile = readonly [path: string, text: string];

function wiringOf(segments: readonly Segment[]): unknown {
  return {
    segments: Object.fromEntries(
      segments.map(({ id, ports }) => [
        id,
        ports.map(({ host, link, vlan, followsHost }) =>
          vlan === undefined ? [host, link] : [host, link, vlan, ...(followsHost ? ["native"] : [])],
        ),
      ]),
    ),
  };
}

function renderHost(host: Host): readonly RenderedFile[] {
  const isProxy = ({ isProxy }: Neighbour): boolean => isProxy;
  const neighbours = [...host.neighbours, ...(host.ipv6?.neighbours ?? [])];
  const read = isIpv6Read(host) ? host.ipv6 : undefined;
  return [
    ["addr.json", renderJson(host.links.map((link) => rawLink(link, host)))],
    ["route.json", renderJson([...host.routes, ...(host.ipv6?.routes ?? [])].map(rawRoute))],
    ["rule.json", renderJson(host.rules.map(rawRule))],
    ...(read ? [["rule6.json", renderJson(read.rules.map(rawRule))] as const] : []),
    ["neigh.json", renderJson(neighbours.filter((entry) => !isProxy(entry)).map(rawNeighbour))],
    ["proxy-neigh.json", renderJson(neighbours.filter(isProxy).map(rawProxy))],
    ["fdb.json", renderJson(host.fdb.map(rawFdbEntry))],
    ...renderPortVlans(host.links),
    ["sysctl.txt", renderSysctls(host.sysctls, IPV4) + (read ? renderSysctls(read.sysctls, IPV6) : "")],
    ...(host.etcdPeer === undefined
      ? []
      : [["etcd.json", renderJson({ peer: formatIp(host.etcdPeer) })] as const]),
    ...(host.resolver === undefined ? [] : [["resolver.json", renderJson(host.resolver)] as const]),
    ...(host.etcdHealth === undefined ? [] : [["etcd-health.json", renderJson(host.etcdHealth)] as const]),
    ...(host.listening === undefined
      ? []
      : [["listening.json", renderJson({ tcp: host.listening })] as const]),
    ...(isSameValue(clusterPortsOn(host), CLUSTER_PORTS)
      ? []
      : [["components.json", renderJson(host.components)] as const]),
    ...(host.podNetwork === undefined ? [] : [["pod-network.json", renderJson(host.podNetwork)] as const]),
    ...renderFirewalls(host),
    ...(host.wireguard === undefined ? [] : [["wireguard.txt", renderWireguard(host.wireguard)] as const]),
    ...(host.routeros === undefined ? [] : [["routeros.json", renderJson(host.routeros)] as const]),
    ...(host.owners === undefined ? [] : [["owners.json", renderJson(rawOwners(host.owners))] as const]),
    ...(host.elected === undefined
      ? []
      : [["elected.json", renderJson(host.elected.map(rawElected))] as const]),
  ];
}

function rawElected({ ip, program, isStaticPod, isAlone }: ElectedAddress): unknown {
  return { ip: formatIp(ip), program, isStaticPod, isAlone };
}

function rawOwners(owners: HostOwners): unknown {
  const { virtualAddresses, moves, ipv6 } = owners;
  return {
    service: owners.service,
    ...rawOwnersOfFamily(owners),
    tunnelNetworks: owners.tunnelNetworks?.map(formatPrefix),
    virtualAddresses: virtualAddresses.map(formatIp),
    podMtu: owners.podMtu,
    moves: moves && {
      own: rawMove(moves.own),
      second: moves.second && rawMove(moves.second),
      servers: moves.servers.map(rawMove),
    },
    serversAt: owners.serversAt,
    configFile: owners.configFile,
    flannelPod: owners.flannelPod,
    settings: owners.settings,
    ipv6: ipv6 && rawOwnersOfFamily(ipv6),
    isIpv6First: owners.isIpv6First,
  };
}

function rawOwnersOfFamily({
  podNetworks,
  statedPodRoutes,
  announced,
  nodeIp,
}: NonNullable<HostOwners["ipv6"]>): object {
  return {
    podNetworks: podNetworks.map(formatPrefix),
    statedPodRoutes: statedPodRoutes?.map(formatPrefix),
    announced: announced === null ? null : { link: announced.link, ip: formatIp(announced.ip) },
    nodeIp: nodeIp === undefined ? undefined : formatIp(nodeIp),
  };
}

function rawMove({ oldIp, newIp }: NodeMove): unknown {
  return { oldIp: formatIp(oldIp), newIp: formatIp(newIp) };
}

function renderJson(value: unknown): string {
  return `${JSON.stringify(value, null, 1)}\n`;
}

function renderSysctls(sysctls: Host["sysctls"], family: Family): string {
  // An empty file would be read as unknown.
  if (sysctls.size === 0) return family === IPV4 ? "# none was set\n" : "# net.ipv6: none was set\n";
  return [...sysctls].map(([key, value]) => `${family.sysctlPrefix}${key} = ${value}\n`).join("");
}

function rawRoute(route: Route): unknown {
  const { pref = "medium", ...metrics } = route.options ?? {};
  return {
    type: route.type,
    dst: prefixText(route.destination),
    ...(route.gateway === null ? {} : { gateway: formatIp(route.gateway) }),
    ...(route.link === null ? {} : { dev: route.link }),
    table: tableName(route.table),
    protocol: route.protocol,
    scope: route.scope,
    ...(route.preferredSource === null ? {} : { prefsrc: formatIp(route.preferredSource) }),
    ...(route.metric === 0 ? {} : { metric: route.metric }),
    ...(route.nextHops === undefined ? {} : { nexthops: route.nextHops.map(rawHop) }),
    ...(Object.keys(metrics).length > 0 && { metrics: [metrics] }),
    ...(isIPv6(route.destination.address) && { pref, ...(route.from && { from: prefixText(route.from) }) }),
    flags: [...(route.isOnlink ? ["onlink"] : []), ...(route.isDead ? ["dead"] : [])],
  };
}

function rawHop({ gateway, link, isOnlink }: NextHop): unknown {
  return {
    ...(gateway === null ? {} : { gateway: formatIp(gateway) }),
    ...(link === null ? {} : { dev: link }),
    flags: isOnlink ? ["onlink"] : [],
  };
}

function prefixText(network: Prefix): string {
  if (network.length === 0) return "default";
  return network.length === familyOf(network.address).bits
    ? formatIp(network.address)
    : formatPrefix(network);
}

function rawRule(rule: Rule): unknown {
  const { action } = rule;
  if (action.kind === "unmodelled") return rawUnmodelled(rule.priority, action.text);
  return {
    priority: rule.priority,
    ...(rule.isInverted ? { not: null } : {}),
    ...(rule.from === null ? { src: "all" } : { src: formatIp(rule.from.address), srclen: rule.from.length }),
    ...(rule.to === null ? {} : { dst: formatIp(rule.to.address), dstlen: rule.to.length }),
    ...(rule.incoming === null ? {} : { iif: rule.incoming }),
    ...(rule.outgoing === null ? {} : { oif: rule.outgoing }),
    ...(rule.mark === null ? {} : { fwmark: hex(rule.mark.value), fwmask: hex(rule.mark.mask) }),
    ...rawAction(action),
  };
}

/** The reader keeps such a rule as the JSON text it came from. */
function rawUnmodelled(priority: number, text: string): unknown {
  return tryParseJson(text) ?? { priority, unmodelled: text };
}

function rawAction(action: Rule["action"]): Readonly<Record<string, unknown>> {
  if (action.kind === "l3mdev") return { l3mdev: null };
  if (action.kind !== "lookup") return { action: action.kind };
  const suppressed = action.suppressPrefixLength;
  return {
    table: tableName(action.table),
    ...(suppressed === null ? {} : { suppress_prefixlen: suppressed }),
  };
}

function hex(value: number): string {
  return `0x${value.toString(16)}`;
}

function rawNeighbour(entry: Neighbour): unknown {
  return {
    dst: formatIp(entry.ip),
    dev: entry.link,
    ...(entry.mac === null ? {} : { lladdr: entry.mac }),
    state: [entry.state.toUpperCase()],
  };
}

function rawProxy(entry: Neighbour): unknown {
  return { dst: formatIp(entry.ip), dev: entry.link, proxy: null };
}

function rawFdbEntry(entry: FdbEntry): unknown {
  return {
    mac: entry.mac,
    ifname: entry.link,
    ...(entry.remote === null ? {} : { dst: formatIp(entry.remote) }),
    ...(entry.vlan === null ? {} : { vlan: entry.vlan }),
    flags: [...(entry.master === null ? ["self"] : []), ...(entry.isSticky === true ? ["sticky"] : [])],
    ...(entry.master === null ? {} : { master: entry.master }),
    state: entry.isPermanent ? (entry.isStatic === true ? "static" : "permanent") : "",
  };
}

/** Writes `vlan.json` only if the VLANs of some bridge port are known. */
function renderPortVlans(links: readonly Link[]): readonly (readonly [string, string])[] {
  const ports = links.flatMap(({ name, bridgeVlans }) =>
    bridgeVlans === undefined ? [] : [{ ifname: name, vlans: rawVlans(bridgeVlans) }],
  );
  return ports.length === 0 ? [] : [["vlan.json", `${JSON.stringify(ports, null, 1)}\n`]];
}

/** Trunks share their lists of thousands of VLANs. */
const rawVlans = memoized(({ pvid, untagged, tagged }: PortVlans): readonly unknown[] => {
  const raw = ([vlan, last]: readonly [number, number], flag: readonly string[]): unknown => ({
    vlan,
    ...(last > vlan ? { vlanEnd: last } : {}),
    flags: [...(vlan === pvid ? ["PVID"] : []), ...flag],
  });
  const plain = (list: readonly number[]): readonly number[] => list.filter((vlan) => vlan !== pvid);
  const single = (list: readonly number[]): readonly (readonly [number, number])[] =>
    list.filter((vlan) => vlan === pvid).map((vlan) => [vlan, vlan]);
  return [
    ...[...single(untagged), ...consecutiveRuns(plain(untagged))].map((range) =>
      raw(range, ["Egress Untagged"]),
    ),
    ...[...single(tagged), ...consecutiveRuns(plain(tagged))].map((range) => raw(range, [])),
  ];
});
