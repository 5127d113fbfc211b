import {
  type Address,
  cached,
  type Host,
  type LinkName,
  linkOf,
  networkOf,
  type Route,
  viewOf,
} from "#model/index.js";
import { formatPrefix, IPV6 } from "#model/ip/index.js";

/**
 * The IPv6 views of two states of a host, as far as a plan can change them: without link-local addresses of the kernel's own, and without
 * what routers hand out. Null if that cannot differ, or is unknown on one side.
 */
export function plannedIpv6(host: Host, target: Host): readonly [Host, Host] | null {
  if (host.ipv6 === undefined || target.ipv6 === undefined || host.ipv6 === target.ipv6) return null;
  return [cached(PLANNED, host, findPlanned), cached(PLANNED, target, findPlanned)];
}

const PLANNED = new WeakMap<Host, Host>();

function findPlanned(host: Host): Host {
  const view = viewOf(host, IPV6);
  const exists = (link: LinkName | null): boolean => link === null || linkOf(host, link) !== null;
  const addresses = view.addresses.filter(({ origin, link }) => origin === undefined && exists(link));
  const subnets = new Set(addresses.filter(({ scope }) => scope !== "link").map(subnetOf));
  const isPlanned = ({ protocol, type, gateway, link, destination }: Route): boolean => {
    if (protocol !== "kernel" || gateway !== null)
      return protocol !== "ra" && protocol !== "dhcp" && exists(link);
    return type === "unicast" && subnets.has(`${link} ${formatPrefix(destination)}`);
  };
  return { ...view, addresses, routes: view.routes.filter(isPlanned) };
}

function subnetOf(address: Address): string {
  return `${address.link} ${formatPrefix(networkOf(address))}`;
}
