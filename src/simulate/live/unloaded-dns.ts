import { dnsPortOf } from "#model/dns/index.js";
import {
  type BootStep,
  type DnsConfiguration,
  type Host,
  type HostConfiguration,
  linkOf,
  mayHaveRole,
  parseResolvConf,
} from "#model/index.js";
import { formatIp, isLoopbackIp } from "#model/ip/index.js";
import type { FoundSetting } from "./unloaded-setting.js";

const DAEMONS: readonly BootStep["habitOf"][] = ["systemd-networkd", "NetworkManager", "netifd"];

/** Some programs write no more than the three servers that libc reads. */
const MOST_SERVERS = 3;

/**
 * Finds the DNS servers of interfaces in use that the host's resolver lacks. That shows only if a daemon writes the resolver's list, and
 * the list is complete and names no local stub. It never has a server with a port. A VPN may have replaced the whole list.
 */
export function findUnusedServers(live: Host, configuration: HostConfiguration): readonly FoundSetting[] {
  const { dns = [], steps } = configuration;
  if (!live.resolver?.isGenerated || !steps.some(({ habitOf }) => DAEMONS.includes(habitOf))) return [];
  const used = parseResolvConf(live.resolver.text).servers.map(({ ip }) => ip);
  if (used.length === 0 || used.length >= MOST_SERVERS || used.some(isLoopbackIp)) return [];
  const stated = dns
    .flatMap((each) => (isListed(each, live, configuration) ? each.servers : []))
    .filter((server) => !isLoopbackIp(server.ip) && dnsPortOf(server).number === 53);
  const unused = stated.filter(({ ip }) => !used.includes(ip));
  const hasVpn = live.links.some(({ name, isUp }) => isUp && mayHaveRole(name, "vpn", "mesh-vpn"));
  if (hasVpn && unused.length === stated.length) return [];
  return unused.map(({ ip, source }) => ({
    setting: `the DNS server \`${formatIp(ip)}\``,
    subject: ["dns", formatIp(ip)],
    source,
    operations: [],
  }));
}

/**
 * Whether a generated resolv.conf has these servers once they are loaded. systemd-resolved leaves out those of an interface that is no
 * default route for DNS (resolved-resolv-conf.c): one with a routing domain, or under NetworkManager one without a default route.
 */
function isListed(
  { role, link, search }: DnsConfiguration,
  live: Host,
  { steps }: HostConfiguration,
): boolean {
  if (role !== "client" || link === null || search.some((domain) => /^~[^.]/.test(domain))) return false;
  if (linkOf(live, link)?.hasCarrier !== true || !live.addresses.some((one) => one.link === link))
    return false;
  return (
    !steps.some(({ habitOf }) => habitOf === "NetworkManager") ||
    live.routes.some((route) => route.link === link && route.destination.length === 0)
  );
}
