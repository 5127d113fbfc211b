/** The sysctls that people often set, by their directory; `*` stands for an interface. Keys one letter apart are listed together. */
const COMMON: Readonly<Record<string, string>> = {
  "net.core": `rmem_max wmem_max rmem_default wmem_default somaxconn netdev_max_backlog netdev_budget default_qdisc
    optmem_max bpf_jit_enable bpf_jit_harden`,
  "net.ipv4": `ip_forward ip_nonlocal_bind ip_local_port_range ip_local_reserved_ports ip_unprivileged_port_start
    ip_no_pmtu_disc ip_default_ttl icmp_echo_ignore_all icmp_echo_ignore_broadcasts ping_group_range tcp_mem tcp_rmem
    tcp_wmem tcp_congestion_control tcp_keepalive_time tcp_keepalive_intvl tcp_keepalive_probes tcp_fin_timeout
    tcp_syncookies tcp_max_syn_backlog tcp_max_tw_buckets tcp_tw_reuse tcp_mtu_probing tcp_fastopen tcp_timestamps
    tcp_window_scaling tcp_slow_start_after_idle tcp_retries1 tcp_retries2 fib_multipath_hash_policy`,
  "net.ipv4.conf.*": `forwarding rp_filter accept_local src_valid_mark route_localnet arp_announce arp_filter arp_ignore
    arp_accept arp_notify proxy_arp accept_redirects secure_redirects send_redirects accept_source_route log_martians
    promote_secondaries`,
  "net.ipv6": "ip_nonlocal_bind bindv6only",
  "net.ipv6.conf.*": `forwarding disable_ipv6 accept_ra accept_dad autoconf accept_redirects accept_source_route
    addr_gen_mode keep_addr_on_down proxy_ndp use_tempaddr`,
  "net.ipv4.neigh.*": "gc_thresh1 gc_thresh2 gc_thresh3 gc_stale_time gc_interval base_reachable_time_ms",
  "net.ipv6.neigh.*": "gc_thresh1 gc_thresh2 gc_thresh3 gc_stale_time gc_interval base_reachable_time_ms",
  "net.bridge": "bridge-nf-call-iptables bridge-nf-call-ip6tables bridge-nf-call-arptables",
  "net.netfilter": `nf_conntrack_max nf_conntrack_buckets nf_conntrack_tcp_be_liberal
    nf_conntrack_tcp_timeout_established`,
  fs: "file-max aio-max-nr nr_open",
  "fs.inotify": "max_user_watches max_user_instances max_queued_events",
  vm: "swappiness max_map_count overcommit_memory",
};

/** The sysctl of which a key is a misspelling: by `-` for `_`, by case, or by one letter. null if there is none. */
export function findMeantSysctl(key: string): string | null {
  const link = /^net\.\w+\.(?:conf|neigh)\.([^.]+)\./.exec(key)?.[1] ?? "all";
  const names = Object.entries(COMMON).flatMap(([directory, own]) =>
    own.split(/\s+/).map((name) => `${directory.replace("*", link)}.${name}`),
  );
  // A star is a pattern of sysctl.d(5).
  if (names.includes(key) || /\*[^.]*$/.test(key)) return null;
  const same = names.find((name) => fold(name) === fold(key));
  if (same !== undefined) return same;
  // Only the names of interfaces have dashes in these directories.
  if (/^net\.(?:core|ipv[46]|netfilter)\..*-[^.]*$/.test(key)) return key.replace(/[^.]*$/, fold);
  // Many keys of IPv4 have a twin in IPv6, which is no misspelling.
  const family = /^net\.ipv[46]\./.exec(key)?.[0] ?? "";
  return names.find((name) => name.startsWith(family) && isOneSlip(fold(name), fold(key))) ?? null;
}

function fold(key: string): string {
  return key.toLowerCase().replaceAll("-", "_");
}

/** Whether one letter is missing, extra, wrong, or swapped with the next. */
function isOneSlip(name: string, written: string): boolean {
  let at = 0;
  while (at < name.length && name[at] === written[at]) at += 1;
  const rest = name.slice(at);
  const other = written.slice(at);
  const swapped = `${other.charAt(1)}${other.charAt(0)}${other.slice(2)}`;
  return [other.slice(1), swapped].includes(rest) || [other, other.slice(1)].includes(rest.slice(1));
}
