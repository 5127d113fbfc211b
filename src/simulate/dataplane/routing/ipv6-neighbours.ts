import { isSysctlOn, linkSysctl } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { type CompiledHost, type CompiledLink, neighbourKey } from "./compiled-host.js";
import { anycastRoutesOf } from "./ipv6-anycast.js";
import { linkLocalOn } from "./ipv6-source.js";

/** Unlike ARP, only the link that has the address answers, and it needs no route; net/ipv6/ndisc.c, ndisc_recv_ns. */
export function answerSolicitation(
  state: CompiledHost,
  link: CompiledLink,
  target: Ip,
): "own" | "proxy" | "silent" {
  const { host, proxyEntries } = state;
  if (link.isDisabled) return "silent";
  const own = host.addresses.find((address) => address.ip === target && address.link === link.name);
  if (own !== undefined) return own.dad === undefined ? "own" : "silent";
  if (anycastRoutesOf(host).some((route) => route.link === link.name && route.destination.address === target))
    return "own";
  const isProxy =
    proxyEntries.has(neighbourKey(link.name, target)) &&
    linkSysctl(host.sysctls, link.name, "forwarding") !== 0 &&
    isSysctlOn(host.sysctls, link.name, "proxy_ndp");
  return isProxy ? "proxy" : "silent";
}

/** The source of a solicitation for a waiting packet; :: if there is none, so that nothing is sent. See ndisc_solicit. */
export function solicitationSource(link: CompiledLink, packetSource: Ip): Ip {
  return link.addresses.some(({ ip }) => ip === packetSource) ? packetSource : linkLocalOn(link);
}
