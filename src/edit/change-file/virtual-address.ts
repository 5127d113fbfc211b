import type { Change, ChangeEntry } from "#formats/change/index.js";
import {
  type Cluster,
  type Fleet,
  type HostId,
  type Issue,
  joinPortOf,
  parseServerUrl,
} from "#model/index.js";
import { broadcastOf, contains, formatIPv4, type IPv4, prefix } from "#model/ip/index.js";
import type { HostAim } from "./host-aim.js";
import { note, vipMistake } from "./messages.js";

type VipEntry = Extract<ChangeEntry, { readonly kind: "vip" }>;

interface Granted {
  readonly aims: ReadonlyMap<HostId, HostAim>;
  readonly issues: Issue[];
  readonly notes: string[];
}

/** Every server gets the address into its certificate, and every member that joins by a URL joins by this one. */
export function applyVip({ aims, issues, notes }: Granted, cluster: Cluster, entry: VipEntry): void {
  const mistaken =
    checkCluster(aims, cluster, entry) ?? (cluster.vip === null ? checkAddress(aims, cluster, entry) : null);
  if (mistaken !== null) {
    issues.push(mistaken);
    return;
  }
  const address = formatIPv4(entry.ip);
  for (const aim of cluster.servers.flatMap(({ host }) => aims.get(host) ?? []))
    aim.newSan = aim.configuration.k3s?.tlsSans.includes(address) === true ? null : address;
  for (const aim of [...cluster.servers, ...cluster.agents].flatMap(({ host }) => aims.get(host) ?? []))
    if (aim.server !== null)
      aim.server = `https://${address}:${parseServerUrl(aim.server)?.port ?? joinPortOf(cluster)}`;
  if (cluster.vip === null) notes.push(note.fleetVip(cluster.name, address));
}

/** The fleet of the target: a cluster that has no virtual address yet has it then, with what is to keep it. */
export function withVips(fleet: Fleet, { entries }: Change): Fleet {
  const entry = entries.find((each) => each.kind === "vip");
  if (entry === undefined) return fleet;
  const clusters = fleet.clusters.map((cluster) =>
    cluster.name === entry.cluster && cluster.vip === null
      ? { ...cluster, vip: entry.ip, newHolder: entry.holder }
      : cluster,
  );
  return { ...fleet, clusters };
}

function checkCluster(aims: Granted["aims"], cluster: Cluster, { ip, source }: VipEntry): Issue | null {
  const { name, servers, agents, vip } = cluster;
  if (vip !== null && vip !== ip) return vipMistake.hasOne(source, name, formatIPv4(vip));
  if (servers.length < 2) return vipMistake.oneServer(source, name);
  const silent = [...servers, ...agents]
    .map(({ host }) => host)
    .filter((host) => (aims.get(host)?.configuration.k3s ?? null) === null);
  return silent.length === 0 ? null : vipMistake.unread(source, name, silent);
}

/** It moves by ARP: every server needs it on a link of its own. */
function checkAddress(aims: Granted["aims"], { servers }: Cluster, { ip, source }: VipEntry): Issue | null {
  const address = formatIPv4(ip);
  const user = [...aims.values()].find(
    ({ booted }) =>
      booted.addresses.some((one) => one.ip === ip) || booted.routes.some(({ gateway }) => gateway === ip),
  );
  if (user !== undefined) return vipMistake.taken(source, address, user.host.id);
  const far = servers.map(({ host }) => host).filter((host) => !isOnLink(aims.get(host), ip));
  return far.length === 0 ? null : vipMistake.offLink(source, address, far);
}

function isOnLink(aim: HostAim | undefined, ip: IPv4): boolean {
  return (aim?.booted.addresses ?? []).some(({ ip: own, length, scope }) => {
    const network = prefix(own, length);
    return (
      scope === "global" && contains(network, ip) && ip !== network.address && ip !== broadcastOf(own, length)
    );
  });
}
