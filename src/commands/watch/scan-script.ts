import { COMPONENTS_SCRIPT, TOOL_PATH } from "#hosts/probe/index.js";
import { FORMAT_FACTS, SET_ETCD_HOST } from "#model/index.js";
import { HOST_SETTINGS, IPV6_SETTINGS, LINK_SETTINGS } from "#monitor/watch/index.js";

const NETWORK_FILES = [
  ...Object.values(FORMAT_FACTS).flatMap(({ reloadedFiles }) => reloadedFiles),
  "/etc/NetworkManager/system-connections/*",
];

/**
 * The part of `readCollectScript` that every round needs and that requires no privileges, in the same format and with a tenth of the
 * processes. A line that starts with `!` becomes a header. With the argument `etcd` it also fetches the member's metrics.
 *
 * A network file that not everyone may read can hold a secret, so its time stands for it, and no digest. BusyBox may lack `stat`,
 * and its `find` drops an `-exec +` once a path is missing. dash's `read` gets only the first digit of a numeric sysctl.
 */
export const SCAN_SCRIPT = `
${TOOL_PATH}
${COMPONENTS_SCRIPT}
part() { echo "!file $1"; file=$1; shift; "$@" || printf '\\n!missing %s\\n' "$file"; echo; }
has() { command -v "$1" >/dev/null 2>&1; }
{
  rules=$(ip -j rule show)
  if [ "\${rules#[}" != "$rules" ]; then
    printf '!file rule.json\\n%s\\n' "$rules"
    part addr.json ip -j -d addr show
    part route.json ip -j -d route show table all
    [ ! -d /proc/sys/net/ipv6 ] || part rule6.json ip -6 -j rule show
    part neigh.json ip -j neigh show nud permanent
    part proxy-neigh.json ip -j neigh show proxy
  else
    if ip -d link >/dev/null; then part addr.txt ip -d addr show; else part addr.txt ip addr show; fi
    part route.txt ip route show table all
    part rule.txt ip rule show
    [ ! -d /proc/sys/net/ipv6 ] || part rule6.txt ip -6 rule show
    part neigh.txt ip neigh show nud permanent
  fi
  if has bridge; then part fdb.json bridge -j fdb show; fi
  if cd /proc/sys/net/ipv4; then
    echo '!raw sysctl'
    grep . ${HOST_SETTINGS.join(" ")} ${LINK_SETTINGS.map((key) => `conf/*/${key}`).join(" ")}
    if cd ../ipv6; then echo '!raw sysctl6'; grep . ${IPV6_SETTINGS.map((key) => `conf/*/${key}`).join(" ")}; fi
  else echo '!missing sysctl.txt'; fi
  echo '!file arp'; cat /proc/net/arp
  echo '!file stamps'
  find -L ${NETWORK_FILES.join(" ")} -maxdepth 0 -type f \\( -perm -004 -exec sha256sum {} \\; -o -exec date -r {} '+%s  {}' \\; \\)
  echo '!file boot'; read -r boot </proc/sys/kernel/random/boot_id && echo "$boot"
  echo '!file connections'; cat ../netfilter/nf_conntrack_count ../netfilter/nf_conntrack_max
  if [ "\${1-}" = etcd ]; then
    ${SET_ETCD_HOST}; metrics=http://$etcd_host:2381/metrics
    echo '!raw etcd'
    if has curl; then curl -q -fsS --noproxy '*' -m 2 "$metrics"; else http_proxy= timeout 2 wget -q -O - "$metrics"; fi |
      grep -E '^etcd_(server_(has|is)_leader|network_active_peers)'
  fi
  echo '!raw components'; components list
  echo '!end'
} 2>/dev/null </dev/null | sed 's/^/ /; s/^ !//'
`;
