import type { RandomSource } from "../lab/random-source.js";
import { isIPv6, type Site } from "./case.js";

/** What the kernel derives from the MAC address of `gw` on the LAN. */
export const ROUTER_LINK_LOCAL = "fe80::5054:ff:fe00:1";

/**
 * The site with an IPv6 twin of each IPv4 address and route. Some hosts use the router's link-local address, some desks get no IPv6, and some sites without a
 * cluster lose their IPv4.
 */
export function withRoutedIPv6(given: Site, random: RandomSource): Site {
  const site = structuredClone(given);
  const keepsIPv4 = site.cluster !== undefined || random.chance(0.6);
  for (const host of site.hosts) {
    // The commands of a plan file are those of iproute2.
    delete host.hasBusybox;
    const isBare = keepsIPv4 && host.name === "desk" && random.chance(0.5);
    const usesLinkLocal = host.tool !== "device" && random.chance(0.3);
    for (const link of host.links) {
      const ipv4 = link.addresses.filter((address) => !isIPv6(address));
      const routes = link.routes.map(({ to, via }) => ({
        to: twinOf(to),
        via: usesLinkLocal && link.network === "lan" ? ROUTER_LINK_LOCAL : twinOf(via),
      }));
      link.addresses = [...(keepsIPv4 ? ipv4 : []), ...(isBare ? [] : ipv4.map(twinOf))];
      link.routes = [...(keepsIPv4 ? link.routes : []), ...(isBare ? [] : routes)];
    }
  }
  return site;
}

/** `10.20.0.3/24` becomes `fd00:20::3/64`. */
export function twinOf(text: string): string {
  return text
    .replace(/^10\.(\d+)\.0\.0\/16$/, "fd00:$1::/48")
    .replace(/^10\.(\d+)\.0\./, "fd00:$1::")
    .replace("198.51.100.", "2001:db8:ff::")
    .replace(/\/(24|30)$/, "/64");
}
