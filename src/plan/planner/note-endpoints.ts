import { hostSettingSchema } from "#formats/iproute2/index.js";
import {
  type AddressHolder,
  type Cluster,
  configuredAddresses,
  DISTRIBUTIONS,
  type EndpointSettings,
  type Host,
  type HostId,
  isSameValue,
  parseServerUrl,
  roleOf,
  type Snapshot,
  snapshotIn,
  tellOwners,
} from "#model/index.js";
import { contains, familyOf, formatIp, formatUrlHost, type Ip, prefix } from "#model/ip/index.js";
import { joinPortOf } from "#model/nodes/index.js";
import { findChanges } from "#plan/search/index.js";
import { type Network, type NetworkEnds, nodeAddressOf } from "#simulate/boot/index.js";
import { noteBackends, type SnapshotEnds, withHosts } from "./note-backends.js";
import { noteResizedPods } from "./note-pod-mtus.js";
import { findVipHolding } from "./vip-holding.js";

/**
 * Annotates both networks with the settings that members change: the MTU of pods, the flannel backend or, if the network itself is unchanged,
 * `tls-san`, `server` and the holders of a new virtual address. Returns the input if there are none.
 */
export function noteSettings(ends: NetworkEnds): NetworkEnds {
  const { before, after } = ends;
  const clusters = (after.fleet ?? before.fleet)?.clusters ?? [];
  const plain = { before: before.snapshot, after: after.snapshot };
  const noted =
    noteEndpoints(ends, clusters) ?? noteResizedPods(plain, clusters) ?? noteBackends(plain, clusters);
  if (noted === plain) return ends;
  return { before: { ...before, snapshot: noted.before }, after: { ...after, snapshot: noted.after } };
}

interface Noted {
  readonly host: HostId;
  readonly before: EndpointSettings;
  readonly after: EndpointSettings;
}

function noteEndpoints(ends: NetworkEnds, clusters: readonly Cluster[]): SnapshotEnds | null {
  const noted = clusters.flatMap((cluster) => noteCluster(cluster, ends));
  if (noted.length === 0 || !noted.every((each) => canRestart(each, ends, clusters))) return null;
  const [before, after] = [ends.before, ends.after].map(({ snapshot }) => tellOwners(snapshot, clusters));
  if (before === undefined || after === undefined) return null;
  const found = findChanges(before, after);
  if (found.kind !== "found" || found.changes.length > 0) return null;
  const note = (snapshot: Snapshot, end: "before" | "after"): Snapshot =>
    withHosts(
      snapshot,
      noted.flatMap(({ host, [end]: settings }): readonly Host[] => {
        const state = snapshot.hosts.get(host);
        return state?.owners === undefined ? [] : [{ ...state, owners: { ...state.owners, settings } }];
      }),
    );
  return { before: note(before, "before"), after: note(after, "after") };
}

function noteCluster(cluster: Cluster, { before, after }: NetworkEnds): readonly Noted[] {
  if (cluster.distribution === "other") return [];
  const holders = findHolders(cluster, { before, after });
  return [...cluster.servers, ...cluster.agents].flatMap(({ host }) => {
    const [old, next] = DISTRIBUTIONS[cluster.distribution].storesAddresses
      ? [storedSettings(cluster, host, cluster.oldVip ?? null), storedSettings(cluster, host, cluster.vip)]
      : [settingsOf(before, host), settingsOf(after, host)];
    if (old === null || next === null) return [];
    const held = { ...next, holder: holders.get(host) ?? null };
    return isSameValue(old, held) ? [] : { host, before: old, after: held };
  });
}

function settingsOf(network: Network, host: HostId): EndpointSettings | null {
  const k3s = network.configurations.get(host)?.k3s ?? null;
  if (k3s === null) return null;
  const tlsSans = [...new Set(k3s.tlsSans)].sort();
  return { kind: "endpoint", tlsSans, earlySans: [], server: k3s.server, holder: null };
}

/** No reader sees kubeadm's certificates and kubeconfigs, so they are taken to name the virtual IP, with any port. Certificates keep the old one. */
function storedSettings(cluster: Cluster, host: HostId, vip: Ip | null): EndpointSettings | null {
  if (vip === null) return null;
  const names = new Set([cluster.oldVip ?? vip, vip].map(formatIp));
  const tlsSans = roleOf(cluster, host) === "server" ? [...names].sort() : [];
  const server = `https://${formatUrlHost(vip)}`;
  return { kind: "endpoint", tlsSans, earlySans: [], server, holder: null };
}

/** No member is pointed at an address that no host has, and a member that joins by URL is not left without one. */
function canRestart(
  { host, before, after }: Noted,
  ends: NetworkEnds,
  clusters: readonly Cluster[],
): boolean {
  if (![before, after].every((settings) => hostSettingSchema.safeParse(settings).success)) return false;
  if (nodeAddressOf(ends.before, host) !== nodeAddressOf(ends.after, host)) return false;
  if (before.server === after.server) return true;
  if (after.server === null) return false;
  const ip = parseServerUrl(after.server)?.ip ?? null;
  const isHeld = ({ host: id }: Cluster["servers"][number]): boolean =>
    configuredAddresses(ends.after.snapshot.hosts.get(id) ?? { addresses: [] }).some(
      (address) => address.ip === ip,
    );
  return ip === null || clusters.some(({ vip, servers }) => vip === ip || servers.some(isHeld));
}

/** keepalived and static pods are started on each server; anything else is started once, from the first. */
function findHolders(cluster: Cluster, { before, after }: NetworkEnds): ReadonlyMap<HostId, AddressHolder> {
  const { vip, oldVip, newHolder, servers } = cluster;
  if (vip === null || newHolder === undefined) return new Map();
  const { program, isAutomatic, daemonSet } = findVipHolding(cluster, before);
  const places = servers.flatMap(({ host }) => {
    const address = snapshotIn(after.snapshot, familyOf(vip))
      .hosts.get(host)
      ?.addresses.find(({ ip, length, scope }) =>
        program === "other" ? scope === "global" : contains(prefix(ip, length), vip),
      );
    return address === undefined ? [] : { host, link: address.link, own: formatIp(address.ip) };
  });
  const old = oldVip !== undefined && { replaces: formatIp(oldVip) };
  const isOnEach = program === "keepalived" || (isAutomatic && daemonSet === null);
  const isShared = isOnEach || places.every(({ link }) => link === places[0]?.link);
  return new Map(
    places.slice(0, isOnEach ? undefined : 1).map(({ host, link, own }) => {
      const peers = places.filter((other) => other.host !== host).map((other) => other.own);
      const place = { link: isShared ? link : null, own, peers, ...(isAutomatic && { isAutomatic }) };
      return [host, { program, address: formatIp(vip), port: joinPortOf(cluster), ...place, ...old }];
    }),
  );
}
