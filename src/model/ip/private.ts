import { isLinkLocalIp, isUnicastIp } from "./ip.js";
import type { Ip } from "./ipv4.js";
import { contains, parseIpPrefix } from "./prefix.js";

const PRIVATE = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"].flatMap(
  (text) => parseIpPrefix(text) ?? [],
);
const SHARED = parseIpPrefix("100.64.0.0/10");

/** Whether an address is in a range of RFC 1918 or RFC 4193. */
export function isPrivateIp(ip: Ip): boolean {
  return PRIVATE.some((network) => contains(network, ip));
}

/** Whether an address is in the range of RFC 6598, which providers use, and VPNs such as Tailscale and NetBird. */
export function isSharedIp(ip: Ip): boolean {
  return SHARED !== null && contains(SHARED, ip);
}

/** Whether the internet may route to an address. */
export function isPublicIp(ip: Ip): boolean {
  return isUnicastIp(ip) && !isPrivateIp(ip) && !isLinkLocalIp(ip) && !isSharedIp(ip);
}
