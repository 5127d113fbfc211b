import { FAMILIES, type Family, IPV6 } from "#model/ip/index.js";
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

/** The family of a dotted name, and its key there; null for a name of neither. */
export function splitSysctl(name: string): { readonly family: Family; readonly key: string } | null {
  const family = FAMILIES.find(({ sysctlPrefix }) => name.startsWith(sysctlPrefix));
  return family === undefined ? null : { family, key: name.slice(family.sysctlPrefix.length) };
}
