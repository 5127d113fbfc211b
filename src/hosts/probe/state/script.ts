import { IPV6_LINK_KEYS } from "#formats/iproute2/index.js";
import { QUORUM_SCRIPT } from "#formats/quorum/index.js";
import { TOOL_PATH } from "#hosts/process/index.js";
import { DISTRIBUTIONS, IS_RESOLV_CONF_GENERATED, SET_ETCD_HOST } from "#model/index.js";
import { withResolverFunctions } from "../dns-scripts.js";
import { withNodeTools } from "../node-tools.js";
import { CNI_SCRIPT } from "./cni.js";
import { COMPONENTS_SCRIPT } from "./components.js";

/**
 * Prints the live state of one host. Each part has a header line, `file NAME`, `missing NAME` or `raw NAME`, followed by its text
 * indented by one space.
 *
 * - The shell indents a text by itself, unless splitting it would lose empty lines.
 * - Without `ip -j`, plain output is used, as busybox prints it. Busybox's `ip neigh show proxy` shows other entries and is not run.
 * - iproute2 before 4.17 accepts `-j` but prints JSON only for links.
 * - Sysctls are read as files: unreadable ones (some are secrets) are skipped, and sysctl(8) may be missing.
 * - A kernel without IPv6 is reported like one on which it is disabled.
 * - `brforward` provides a bridge's forwarding table if bridge(8) is missing: struct __fdb_entry in linux/if_bridge.h.
 * - Only /proc and sysfs show the order of a bond's ports, which its transmit hash indexes.
 * - Only root may read firewall rules; `lacks FILE REASON` explains a missing rules file.
 * - An iptables-legacy table not listed in `ip_tables_names` does not exist, and without that file the backend was never loaded
 * (net/ipv4/netfilter/ip_tables.c, ip_tables_net_init).
 * - No file lists the nf_tables tables. But if a kernel shows its symbols and none is from nf_tables, it is neither built in nor
 * loaded.
 * - k3s bundles the tools that a host lacks (k3s-root#66). Its older `nft` prints no JSON (k3s#12852), and so counts as missing.
 * - etcd serves its metrics on loopback port 2381 (094D) under k3s, RKE2 and kubeadm alike.
 * - If the br_netfilter sysctls are missing, it is not loaded.
 * - WireGuard's secret keys never leave the host.
 */
export function readCollectScript(): string {
  return withResolverFunctions(withNodeTools(SCRIPT));
}

const SCRIPT = `
${TOOL_PATH}
nl='
'
spaces=$IFS
show() {
  printf '%s\\n' "$2"
  case $nl$1 in
    *"$nl$nl"*) printf '%s\\n' "$1" | sed 's/^/ /' ;;
    *) set -f; IFS=$nl; printf ' %s\\n' $1; IFS=$spaces; set +f ;;
  esac
}
keep() {
  file=$1; shift
  if out=$("$@" 2>/dev/null); then show "$out" "file $file"; else echo "missing $file"; fi
}
json() {
  file=$1; shift
  if out=$("$@" 2>/dev/null); then show "\${out:-[]}" "file $file"; else echo "missing $file"; fi
}
has() { command -v "$1" >/dev/null 2>&1; }
rules=$(ip -j rule show 2>/dev/null)
if [ "\${rules#[}" != "$rules" ]; then
  json addr.json ip -j -d addr show
  json route.json ip -j -d route show table all
  show "$rules" 'file rule.json'
  [ ! -d /proc/sys/net/ipv6 ] || json rule6.json ip -6 -j rule show
  json neigh.json ip -j neigh show nud all
  json proxy-neigh.json ip -j neigh show proxy
else
  if ip -d link >/dev/null 2>&1; then keep addr.txt ip -d addr show; else keep addr.txt ip addr show; fi
  keep route.txt ip route show table all
  keep rule.txt ip rule show
  [ ! -d /proc/sys/net/ipv6 ] || keep rule6.txt ip -6 rule show
  keep neigh.txt ip neigh show nud all
fi
if has bridge; then
  json fdb.json bridge -j fdb show
  json vlan.json bridge -j vlan show
else
  for bridge in /sys/class/net/*/brforward; do
    [ -e "$bridge" ] || continue
    name=\${bridge#/sys/class/net/}
    if out=$(hexdump -v -e '16/1 "%02x" "\\n"' "$bridge" 2>/dev/null); then show "$out" "raw forward \${name%/brforward}"
    else echo "missing fdb.json"; fi
  done
  for port in /sys/class/net/*/brport; do
    [ -e "$port" ] || continue
    name=\${port#/sys/class/net/}; to=$(readlink "$port/bridge")
    show "$(cat "$port/port_no")" "raw port \${name%/brport} \${to##*/}"
  done
fi
if [ -d /proc/net/bonding ] && out=$(grep -hs '^Slave Interface:' /proc/net/bonding/*); then show "$out" 'file bonding.txt'; fi
if cd /proc/sys/net/ipv4 2>/dev/null; then
  show "$(grep -r . conf ip_forward ip_default_ttl icmp_echo_ignore_all icmp_echo_ignore_broadcasts 2>/dev/null)" 'raw sysctl'
  if cd ../ipv6 2>/dev/null; then
    show "$(grep -s . ${[...IPV6_LINK_KEYS].map((key) => `conf/*/${key}`).join(" ")} icmp/echo_ignore_all)" 'raw sysctl6'
  else show '[]' 'file rule6.json'; show "$(printf 'conf/%s/disable_ipv6:1\\n' all default)" 'raw sysctl6'; fi
else echo 'missing sysctl.txt'; fi
rules() {
  file=$1; shift
  if ! has "$1"; then echo "lacks $file no-tool"
  elif out=$("$@" 2>/dev/null); then show "$out" "file $file"
  elif [ "$(id -u)" != 0 ]; then echo "lacks $file no-root"
  else echo "lacks $file failed"; fi
}
unset symbols
has_no_nf_tables() {
  ! grep -qs '^nf_tables ' /proc/modules || return
  symbols=\${symbols-$(grep -owE 'netif_receive_skb|nft_do_chain' /proc/kallsyms 2>/dev/null | sort -u)}
  [ "$symbols" = netif_receive_skb ]
}
nf_rules() { if ! has "$2" && has_no_nf_tables; then show '' "file $1"; else rules "$@"; fi; }
k3s=${DISTRIBUTIONS.k3s.binDir}
for ip in ip ip6; do
  tool=\${ip}tables names=/proc/net/\${ip}_tables_names
  newer=$tool-nft-save older=$tool-legacy-save
  { has $newer && has $older; } || case $($tool-save --version 2>/dev/null) in *nf_tables*) newer=$tool-save ;; *) older=$tool-save ;; esac
  has $newer || newer="$k3s/aux/xtables-nft-multi $tool-save"
  has $older || older="$k3s/aux/xtables-legacy-multi $tool-save"
  if has $tool-nft-save; then newer=$tool-nft-save; fi
  if has $tool-legacy-save; then older=$tool-legacy-save; fi
  if [ ! -e $names ] || { [ -r $names ] && ! read -r _ <$names; }; then show '' "file $tool-legacy.txt"
  else rules $tool-legacy.txt $older; fi
  nf_rules $tool-nft.txt $newer
done
PATH=$PATH:$k3s/aux:$k3s
{ has nft && has ipset; } || add_node_tools
has ipset || borrow_ipset
if has nft && out=$(nft -j list ruleset 2>/dev/null) && case $out in '{'*) ;; *) false ;; esac; then show "$out" 'file nft.json'
elif nft -V 2>/dev/null | grep -q 'json:.*no'; then nf_rules nft.json nft-with-json
else nf_rules nft.json nft -j list ruleset; fi
rules ipset.txt ipset save
settings() {
  file=$1 folder=$2 out=; shift 2
  for pair in $(cd "/proc/sys/net/$folder" 2>/dev/null && grep -s . "$@"); do
    out="\${out}net.$folder.\${pair%:*} = \${pair#*:}$nl"
  done
  if [ -n "$out" ]; then show "$out" "file $file"; fi
}
if [ -d /proc/sys/net/ipv4 ] && [ ! -e /proc/sys/net/bridge ]; then show 'net.bridge.bridge-nf-call-iptables = 0
net.bridge.bridge-nf-call-ip6tables = 0' 'file bridge.txt'
else settings bridge.txt bridge bridge-nf-call-iptables bridge-nf-call-ip6tables bridge-nf-filter-vlan-tagged; fi
settings conntrack.txt netfilter nf_conntrack_count nf_conntrack_max nf_conntrack_tcp_loose
if [ -e /proc/net/ip_vs ]; then rules ipvs.txt cat /proc/net/ip_vs; fi
peers() {
  dump=$(wg show all dump) || return
  printf '%s\\n' "$dump" | awk 'NF == 5 { $2 = "(hidden)"; print } NF == 9 { if ($3 != "(none)") $3 = "(hidden)"; $6 = $7 = $8 = 0; print }'
}
links=$(ip -d -o link show 2>/dev/null)
if has wg; then case $links in *' wireguard '* | *' tun '* | '') rules wireguard.txt peers ;; esac
else case $links in *' wireguard '*) echo 'lacks wireguard.txt no-tool' ;; esac; fi
programs=$(
  case $links in *' xdp'*) printf '%s\\n' "$links" | sed -n 's/^[0-9]*: \\([^:@]*\\).* xdp[a-z]* .*/\\1 xdp/p' ;; esac
  for link in $(tc qdisc show 2>/dev/null | awk '$2 == "clsact" || $2 == "ingress" { print $5 }'); do
    { tc filter show dev "$link" ingress; tc filter show dev "$link" egress; } 2>/dev/null | awk -v link="$link" '
      / bpf chain [0-9]+ *$/ { seen = 1; next }
      / bpf / { named = 1; name = ""; for (i = 1; i < NF - 1; i++) if ($i == "handle") name = " " $(i + 2); print link " tc" name }
      END { if (seen && !named) print link " tc" }'
  done
  ! has bpftool || bpftool net show 2>/dev/null | sed -n 's/^\\([^ (]*\\)([0-9]*) tcx[^ ]* *\\([^ ]*\\).*/\\1 tcx \\2/p'
)
if [ -n "$programs" ]; then show "$programs" 'file bpf.txt'; fi
if has systemctl; then keep units.txt systemctl list-units --all --plain --no-legend --no-pager 'k3s*'; fi
resolver=/etc/resolv.conf kind=plain
if ${IS_RESOLV_CONF_GENERATED}; then kind=generated
  resolver=$(find_upstream_file) || resolver=/etc/resolv.conf
fi
show "$(grep -sE '^(nameserver|search|domain|options|sortlist)' $resolver)" "raw resolver $kind"
listening=$(grep -h ' 0A ' /proc/net/tcp /proc/net/tcp6 2>/dev/null)
show "$listening" 'raw listening'
case $listening in *:094D\\ *)
  ${SET_ETCD_HOST}; metrics=http://$etcd_host:2381/metrics
  show "$({ if has curl; then curl -fsS --noproxy '*' -m 2 "$metrics"; else http_proxy= wget -q -T 2 -O - "$metrics"; fi; } 2>/dev/null |
    grep -E '^etcd_(server_(has|is)_leader|network_active_peers)')" 'raw etcd' ;;
esac
${QUORUM_SCRIPT}
if [ -d /etc/corosync ] || [ -d /etc/ceph ]; then
  for part in corosync_conf ceph_conf ha_resources; do ! out=$($part 2>/dev/null) || show "$out" "file \${part%_*}.txt"; done
fi
${CNI_SCRIPT}
${COMPONENTS_SCRIPT}
show "$(components ask)" 'raw components'
echo 'end'
`;
