import {
  EMPTY_IPV6,
  type Host,
  isSameValue,
  lastingIpv6,
  type Route,
  subnetOfIpv6,
  viewOf,
} from "#model/index.js";
import { formatIPv6Network, formatPrefix, IPV6, type IPv6, isLinkLocalIp } from "#model/ip/index.js";

/** Whether a subject belongs to IPv6. */
export function isOfIpv6(subject: string): boolean {
  return /^(?:(?:address|route|neighbour|vtep) \S*:|rule -6 |setting net\.ipv6\.)/.test(subject);
}

/** Whether a host has a dynamic address in the subnet of this one. */
export function hasDynamicSubnet(facts: Readonly<Record<string, string>>, address: IPv6): boolean {
  const start = `address ${formatIPv6Network({ address, length: 64 })} `;
  return Object.keys(facts).some((subject) => subject.startsWith(start));
}

/** A host, and its IPv6 without what every kernel has, or what comes and goes by itself. */
export function watchedViews(host: Host): readonly Host[] {
  if (host.ipv6 === undefined) return [host];
  const view = viewOf(host, IPV6);
  const subnets = new Set(view.addresses.map(subnetOfIpv6));
  const isConnected = ({ gateway, destination }: Route): boolean =>
    gateway === null && subnets.has(formatPrefix(destination));
  const routes = view.routes.filter((route) => isSteady(route) && !isConnected(route));
  const rules = view.rules.filter(
    (rule) => rule.action.kind !== "l3mdev" && !EMPTY_IPV6.rules.some((usual) => isSameValue(usual, rule)),
  );
  return [host, { ...view, addresses: lastingIpv6(view.addresses), routes, rules }];
}

/** netifd rejects the unused part of each delegated prefix with this metric. */
const DELEGATED = 2 ** 31 - 1;

/** Any device may advertise routes for a while, as Thread border routers do. A delegated prefix may change at any time. */
function isSteady({ destination, gateway, protocol, metric }: Route): boolean {
  if (protocol === "ra") return destination.length === 0;
  if (isLinkLocalIp(destination.address) || metric === DELEGATED) return false;
  return gateway !== null || protocol === "boot" || protocol === "static";
}
