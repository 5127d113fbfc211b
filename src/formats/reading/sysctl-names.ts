import { type Issue, issuesOf, type Source } from "#model/index.js";
import { FAMILIES, type Family, IPV6 } from "#model/ip/index.js";
import { issueIn } from "./families.js";

/** A name with dots between its parts: `net/ipv4/conf/eth0.100/rp_filter` is `net.ipv4.conf.eth0/100.rp_filter`; sysctl.d(5). */
export function dottedSysctl(name: string): string {
  return /^[^.]*\//.test(name) ? name.replaceAll(/[./]/g, (mark) => (mark === "/" ? "." : "/")) : name;
}

/** The keys below `net.ipv4.` that the simulator follows and snapshots hold. */
export const FOLLOWED_SYSCTLS =
  /^(?:ip_forward|icmp_echo_ignore_all|conf\.[^.]+\.(?:forwarding|rp_filter|accept_local|src_valid_mark|route_localnet|arp_(?:announce|filter|ignore)|proxy_arp(?:_pvlan)?|medium_id|(?:accept|secure|send)_redirects|shared_media|promote_secondaries))$/;

const FOLLOWED_IPV6 =
  /^conf\.[^.]+\.(?:forwarding|disable_ipv6|accept_ra|autoconf|accept_redirects|addr_gen_mode|keep_addr_on_down|proxy_ndp)$/;

/** Whether the simulator follows a key of a family. */
export function isFollowedSysctl(family: Family, key: string): boolean {
  return (family === IPV6 ? FOLLOWED_IPV6 : FOLLOWED_SYSCTLS).test(key);
}

/** Timers, limits, sockets, multicast, hashes, and what only shapes a lease; Documentation/networking/ip-sysctl.rst. */
const TUNING_IPV6 =
  /^(?:neigh\.|route\.|icmp\.rate|ip6frag_|fib_|mld_|idgen_|max_|ip_nonlocal_bind|bindv6only|\w*flowlabel|icmp\.echo_ignore_multicast|conf\.[^.]+\.(?:accept_ra_|ra_|router_|temp_|regen_|max_|mld|force_mld|mc_|seg6_|ndisc_|use_tempaddr|use_optimistic|stable_secret|accept_source_route|dad_|\w+_dad$))/;

/** Switches that are off by default. */
const SWITCHES_IPV6 = /\.(?:drop_|disable_policy|echo_ignore_|force_|ignore_routes_|use_oif_)\w*$/;

/** Names of IPv4 that hardening guides repeat for IPv6, where they do not exist. */
const ONLY_IPV4 =
  /(?:^|\.)(?:ip_forward|rp_filter|(?:send|secure)_redirects|log_martians|(?:tcp|icmp|arp)_\w+)$/;

const unfollowed = issuesOf("sysctl").unmodelled("ipv6", (name: string) => ({
  message: `The sysctl \`${name}\` is not modelled in config files.`,
  hint: "IPv6 results that depend on this host are unknown. Use a snapshot from `pointsman collect`.",
}));

/** An issue if a setting may change what happens to IPv6 packets, and no boot step holds it. */
export function reportIpv6Sysctl(name: string, value: string, source: Source): readonly Issue[] {
  const { family, key = "" } = splitSysctl(dottedSysctl(name)) ?? {};
  if (family !== IPV6 || [FOLLOWED_IPV6, TUNING_IPV6, ONLY_IPV4].some((known) => known.test(key))) return [];
  return value === "0" && SWITCHES_IPV6.test(key) ? [] : [issueIn(IPV6, unfollowed(source, name))];
}

/** The family of a dotted name, and its key there; null for a name of neither. */
export function splitSysctl(name: string): { readonly family: Family; readonly key: string } | null {
  const family = FAMILIES.find(({ sysctlPrefix }) => name.startsWith(sysctlPrefix));
  return family === undefined ? null : { family, key: name.slice(family.sysctlPrefix.length) };
}
