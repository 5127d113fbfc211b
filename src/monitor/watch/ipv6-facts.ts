import {
  type Host,
  type HostIpv6Address,
  type HostIpv6Route,
  type Link,
  lastingIpv6,
  subnetOfIpv6,
} from "#model/index.js";
import { formatIPv6Network, type IPv6 } from "#model/ip/index.js";
import type { Lens } from "./steady-part.js";

/** Whether a subject is one of `ipv6Facts`. */
export function isOfIpv6(subject: string): boolean {
  return /^(?:address|route) \S*:/.test(subject);
}

/** Whether a host has a dynamic address in the subnet of this one. */
export function hasDynamicSubnet(facts: Readonly<Record<string, string>>, address: IPv6): boolean {
  const start = `address ${formatIPv6Network({ address, length: 64 })} `;
  return Object.keys(facts).some((subject) => subject.startsWith(start));
}

/**
 * A host's IPv6 addresses and routes on these links, as subjects and values. A dynamic address counts by its subnet, since its host part
 * may change.
 */
export function ipv6Facts(
  host: Host,
  links: readonly Link[],
  lens: Lens,
): readonly (readonly [string, string])[] {
  const names = new Set<string>(links.map(({ name }) => name));
  const isWatched = (link: string | null): boolean =>
    link === null || (names.has(link) && !lens.uplinks.includes(link));
  const addresses = steadyIpv6(host, lens).flatMap((own) => {
    const { ip, length, link, origin, state } = own;
    if (!isWatched(link)) return [];
    const [name, value] = origin === "dynamic" ? [subnetOfIpv6(own), origin] : [ip, `${ip}/${length}`];
    return [[`address ${name} dev ${link}`, state === "duplicate" ? `${value} dadfailed` : value] as const];
  });
  const subnets = new Set(host.measuredIpv6?.addresses.map(subnetOfIpv6));
  const routes = (host.measuredIpv6?.routes ?? []).filter(
    (route) =>
      isWatched(route.link) && isSteady(route) && !(route.gateway === null && subnets.has(route.destination)),
  );
  return [...addresses, ...routes.map(routeFact)].sort(([, a], [, b]) => (a < b ? -1 : 1));
}

/** Any device may advertise routes for a while, as Thread border routers do. OpenWrt keeps delegated prefixes on `lo`. */
function isSteady({ destination, gateway, link, protocol }: HostIpv6Route): boolean {
  if (protocol === "ra") return destination === "default";
  return gateway !== null || ((protocol === "boot" || protocol === "static") && link !== "lo");
}

function routeFact({
  table,
  destination,
  gateway,
  link,
  protocol,
}: HostIpv6Route): readonly [string, string] {
  const via = gateway === null || protocol === "ra" ? "" : ` via ${gateway}`;
  return [
    `route ${destination === "default" ? "::/0" : destination}${table === "main" ? "" : ` table ${table}`}`,
    `${destination}${via}${link === null ? "" : ` dev ${link}`}`,
  ];
}

/** Without the addresses of uplinks, and further single ones that are in no file, which is how kube-vip and keepalived hold theirs. */
export function steadyIpv6(
  { measuredIpv6: ipv6 }: Host,
  { uplinks, stated }: Lens,
): readonly HostIpv6Address[] {
  const all = lastingIpv6(ipv6?.addresses);
  const isMoving = ({ link, length, origin }: HostIpv6Address): boolean =>
    length === 128 && origin === "static" && all.some((other) => other.link === link && other.length < 128);
  return all.filter((own) => !uplinks.includes(own.link) && (stated.includes(own.ip) || !isMoving(own)));
}
