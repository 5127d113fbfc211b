import { formatPrefix, isIPv6, isRoutableIPv6, prefix } from "#model/ip/index.js";
import type { Address } from "./host.js";
import { hasRole, isTransientLink } from "./link-role.js";

/** The IPv6 addresses at which other hosts should reach a host for some time to come. */
export function lastingIpv6(addresses: readonly Address[] = []): readonly Address[] {
  return addresses.filter(
    ({ ip, link, origin, dad, isDeprecated }) =>
      isIPv6(ip) &&
      isRoutableIPv6(ip) &&
      origin !== "temporary" &&
      (dad === "failed" || !(dad ?? isDeprecated)) &&
      !isPrivateLink(link),
  );
}

/** Whether a link is for containers, guests or Services, for which many hosts have the same addresses. */
export function isPrivateLink(link: Address["link"]): boolean {
  return isTransientLink(link) || hasRole(link, "container-bridge", "guest-bridge", "service");
}

/** The subnet of an address's neighbours. DHCPv6 hands out single addresses, and leaves the subnet to the router; RFC 5942, 5. */
export function subnetOfIpv6({ ip, length, origin }: Address): string {
  return formatPrefix(prefix(ip, origin === "dynamic" && length === 128 ? 64 : length));
}
