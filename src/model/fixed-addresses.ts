import type { Address, Host } from "./host.js";

/** The routable IPv6 addresses of a host that no router hands out or takes away. */
export function fixedIpv6(host: Host | undefined): readonly Address[] {
  return (host?.ipv6?.addresses ?? []).filter(
    ({ origin, scope }) => origin === undefined && (scope === "global" || scope === "site"),
  );
}

/** Its IPv4 addresses, and then those. */
export function fixedAddresses(host: Host | undefined): readonly Address[] {
  return host?.ipv6 === undefined ? (host?.addresses ?? []) : [...host.addresses, ...fixedIpv6(host)];
}
