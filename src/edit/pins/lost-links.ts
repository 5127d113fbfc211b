import { isOtherType } from "#model/difference/index.js";
import {
  addTo,
  type Host,
  type HostId,
  isContainerNetworkLink,
  isOfIpv4,
  isTransientLink,
  type LinkName,
  linkOf,
  linksBelow,
} from "#model/index.js";
import { type Ip, isIPv6 } from "#model/ip/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";

/** An interface that a change deletes, recreates, or leaves without addresses. */
export interface LostLink {
  readonly host: HostId;
  readonly link: LinkName;
  /** `port`: it joins a bond or bridge. `bare`: it only loses its addresses. `recreated`: a new one has its name. */
  readonly becomes: "gone" | "port" | "bare" | "recreated";
  /** The interface that takes its addresses over; null if there is none, or if it is ambiguous. */
  readonly to: LinkName | null;
  /** That one had no address before, so a setting that already names it was prepared for this change. */
  readonly isToNew: boolean;
}

/** One host at one end of the change. */
interface End {
  readonly host: Host;
  /** The addresses of each interface that has any. The list is empty for a lease that is not known. */
  readonly addressed: ReadonlyMap<LinkName, readonly Ip[]>;
  readonly withIpv4: ReadonlySet<LinkName>;
}

/** Compares the interfaces of each host. Live hosts are compared by their files, since a virtual IP would stay behind in their state. */
export function findLostLinks({ before, after, liveStart }: OpenedChange): readonly LostLink[] {
  const isLive = liveStart !== null;
  return [...before.snapshot.hosts.keys()].flatMap((id) => {
    const old = readEnd(before, id, isLive);
    const next = readEnd(after, id, isLive);
    return old === null || next === null ? [] : [...compare(old, next), ...findRecreated(old, next)];
  });
}

function readEnd(
  { snapshot, booted = snapshot, configurations, fleet }: Network,
  id: HostId,
  isLive: boolean,
): End | null {
  const host = (isLive ? booted : snapshot).hosts.get(id);
  if (host === undefined) return null;
  const clients = (configurations.get(id)?.dynamicLinks ?? []).filter(
    (client) => isOfIpv4(client) && client.protocol !== "vrrp",
  );
  const own = [...host.addresses, ...(host.ipv6?.addresses ?? [])].filter(
    ({ scope, origin, ip }) =>
      scope === "global" && origin === undefined && !fleet?.clusters.some(({ vip }) => vip === ip),
  );
  const addressed = new Map<LinkName, Ip[]>(clients.map(({ link }) => [link, []]));
  for (const { link, ip } of own) addTo(addressed, link, ip);
  const ofIpv4 = [...clients, ...own.filter(({ ip }) => !isIPv6(ip))];
  return { host, addressed, withIpv4: new Set(ofIpv4.map(({ link }) => link)) };
}

function compare(old: End, next: End): readonly LostLink[] {
  const kept = new Map(next.host.links.map((link) => [link.name, link]));
  const lost = old.host.links.filter(
    ({ name, type }) =>
      (losesAddresses(name, old, next) || (!kept.has(name) && type.kind !== "ethernet")) &&
      !isTransientLink(name) &&
      !isContainerNetworkLink(name),
  );
  const isAlone = lost.filter(({ name }) => old.addressed.has(name)).length === 1;
  return lost.map(({ name }) => {
    const to = old.addressed.has(name) ? findSuccessor(name, old, next, isAlone) : null;
    const master = kept.get(name)?.master;
    const remains = master === null ? "bare" : "port";
    return {
      host: old.host.id,
      link: name,
      becomes: master === undefined ? "gone" : remains,
      to,
      isToNew: to !== null && !old.addressed.has(to),
    };
  });
}

/** The kernel deletes the macvlans of an interface with it, and the new one may lead to another VLAN. */
function findRecreated(old: End, next: End): readonly LostLink[] {
  return old.host.links.flatMap((link) => {
    const later = linkOf(next.host, link.name);
    const isRecreated = later !== null && isOtherType(link, later) && !losesAddresses(link.name, old, next);
    if (!isRecreated || isContainerNetworkLink(link.name)) return [];
    return { host: old.host.id, link: link.name, becomes: "recreated", to: null, isToNew: false };
  });
}

/** IPv6 addresses that stay behind are of no use to a program that serves IPv4. */
function losesAddresses(link: LinkName, old: End, next: End): boolean {
  if (!next.addressed.has(link)) return old.addressed.has(link);
  return old.withIpv4.has(link) && !next.withIpv4.has(link);
}

function findSuccessor(link: LinkName, old: End, next: End, isAlone: boolean): LinkName | null {
  const others = [...next.addressed.keys()].filter((name) => name !== link && !isContainerNetworkLink(name));
  const heir = others.find((name) =>
    next.addressed.get(name)?.some((ip) => old.addressed.get(link)?.includes(ip)),
  );
  if (heir !== undefined) return heir;
  const fresh = others.filter((name) => !old.addressed.has(name));
  const stacked = fresh.filter((name) => carries(next.host, link, name) || carries(old.host, name, link));
  const masters = stacked.filter((name) => linkOf(next.host, name)?.type.kind !== "vlan");
  return [masters, stacked, isAlone ? fresh : []].find(({ length }) => length === 1)?.[0] ?? null;
}

function carries(host: Host, lower: LinkName, upper: LinkName): boolean {
  const top = linkOf(host, upper);
  return top !== null && linksBelow(host.links, top).some(({ name }) => name === lower);
}
