import {
  type Address,
  type Host,
  hasRole,
  isReservedBy,
  isTransientLink,
  LOCAL_TABLE,
  type OwnedPart,
  ownedPart,
  type Route,
  roleOfLink,
  statedIpv6,
} from "#model/index.js";
import { covers, familyOf, formatIp } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";

/** The context, beyond a host's own state, needed to tell which of its parts should stay constant. */
export interface Lens {
  /** Links that the wiring names: they count whatever they are called. */
  readonly plugged: readonly string[];
  /** Links that lead out of the fleet and get their address from there: it may change. */
  readonly uplinks: readonly string[];
  /** Addresses that its files give it. */
  readonly stated: readonly string[];
}

/** Interfaces that are not watched unless they have an address or the wiring names them. One that leaves this set is new to every stored baseline. */
function isPassing(name: string): boolean {
  const software = roleOfLink(name)?.software;
  return isTransientLink(name) || hasRole(name, "fallback") || software === "QEMU" || software === "LXC";
}

/** Links that other software manages and that stay unchanged as long as the fleet does. */
function isLastingLink(name: string | null): boolean {
  return isReservedBy(name, "flannel") || roleOfLink(name)?.software === "WireGuard";
}

/** The lens of a host in this state of a network. */
export function lensOf({ snapshot, configurations, booted }: Network, host: Host): Lens {
  const linksIn = (segments: typeof snapshot.segments): readonly string[] =>
    segments.flatMap(({ ports }) => ports.flatMap((port) => (port.host === host.id ? [port.link] : [])));
  const inside = snapshot.segments.filter(({ ports }) => ports.some((port) => port.host !== host.id));
  const plugged = linksIn(inside);
  const dynamic = (configurations.get(host.id)?.dynamicLinks ?? []).map(({ link }) => link);
  const leased = [
    ...dynamic,
    ...host.routes.flatMap(({ protocol, link }) => (protocol === "dhcp" && link !== null ? [link] : [])),
    ...host.addresses.flatMap(({ peer, link }) =>
      peer !== null && roleOfLink(link)?.software === "pppd" ? [link] : [],
    ),
  ];
  const leadsInside = (name: string): boolean =>
    plugged.includes(name) ||
    host.links.some((link) => link.master === name && plugged.includes(link.name)) ||
    host.addresses.some(({ link, ip }) => link === name && ip === host.owners?.announced?.ip);
  return {
    plugged,
    uplinks: [...new Set(leased)].filter((name) => !leadsInside(name)),
    stated: [
      ...(booted?.hosts.get(host.id)?.addresses ?? []),
      ...statedIpv6(configurations.get(host.id)),
    ].map(({ ip }) => formatIp(ip)),
  };
}

/** A host without the parts that pods, guests, leases and daemons constantly change. It must be annotated with `owners`. */
export function steadyPart(host: Host, lens: Lens): OwnedPart {
  // A scan reads no files, and must see the same part as the baseline.
  const { owners } = host;
  const owned = ownedPart(
    owners?.statedPodRoutes ? { ...host, owners: { ...owners, statedPodRoutes: [] } } : host,
  );
  const foreign = new Set<unknown>([...owned.links, ...owned.routes, ...owned.rules]);
  const addressed = new Set(host.addresses.map(({ link }) => link));
  const links = host.links.filter((link) => {
    if (lens.plugged.includes(link.name) || isLastingLink(link.name)) return true;
    return !foreign.has(link) && (addressed.has(link.name) || !isPassing(link.name));
  });
  const names = new Set<string>(links.map(({ name }) => name));
  const addresses = host.addresses.filter(
    (address) =>
      names.has(address.link) && !lens.uplinks.includes(address.link) && !isMoving(address, host, lens),
  );
  const isOnOwnLink = ({ link }: Route): boolean => link === null || names.has(link);
  return {
    links,
    addresses,
    routes: host.routes.filter(
      (route) =>
        route.table !== LOCAL_TABLE && isOnOwnLink(route) && (!foreign.has(route) || isLasting(route, host)),
    ),
    rules: host.rules.filter((rule) => !foreign.has(rule)),
    neighbours: host.neighbours.filter(
      ({ link, state, isProxy }) => names.has(link) && (isProxy || state === "permanent"),
    ),
    fdb: host.fdb.filter(({ link, remote }) => names.has(link) && remote !== null),
  };
}

/** A virtual address, or an additional single one on an Ethernet link that is in no file, which is how kube-vip and keepalived hold theirs. */
export function isMoving({ ip, length, link, origin }: Address, host: Host, lens: Lens): boolean {
  if (host.owners?.virtualAddresses.includes(ip) === true) return true;
  const { bits } = familyOf(ip);
  if (length !== bits || origin !== undefined || lens.stated.includes(formatIp(ip))) return false;
  const kind = host.links.find(({ name }) => name === link)?.type.kind;
  if (kind === "loopback" || kind === "dummy" || kind === "vrf" || kind === "other") return false;
  return host.addresses.some((other) => other.link === link && other.length < bits);
}

/** flannel's routes in both backends, and routes from a lease. Routing daemons and Calico mark theirs differently. */
function isLasting({ link, protocol, destination, gateway }: Route, { owners }: Host): boolean {
  if (protocol === "dhcp") return true;
  if (protocol !== "boot" && protocol !== "kernel" && protocol !== "static") return false;
  if (isLastingLink(link)) return true;
  return gateway !== null && (owners?.podNetworks ?? []).some((pods) => covers(pods, destination));
}
