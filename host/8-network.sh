# shellcheck shell=dash
# shellcheck disable=SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- the whole network, as the host's own tools print it. The controller compares it (src/apply/prepare/audit).

CONFIG_PATHS='/etc/netplan /run/netplan /etc/systemd/network /run/systemd/network /etc/systemd/networkd.conf /etc/systemd/networkd.conf.d
/etc/NetworkManager /etc/network /etc/config /etc/wireguard /etc/sysctl.conf /etc/sysctl.d /etc/nftables.conf /etc/nftables.d /etc/nftables
/etc/iptables /etc/ufw /etc/default/ufw /etc/firewalld /etc/hosts /etc/systemd/resolved.conf /etc/systemd/resolved.conf.d'

# The subcommand. Standard input names more files and directories. A part that cannot be read is followed by `unread`.
network() {
  part boot && say "$boot"
  part link
  ip -o link show || fail 'the interfaces cannot be read'
  part option && link_options
  part failed && failed_links
  part address
  ip -o addr show || fail 'the addresses cannot be read'
  part route 4
  ip -o -4 route show table all || part unread route
  part route 6 && ip -o -6 route show table all
  part rule 4 && ip -4 rule show
  part rule 6 && ip -6 rule show
  lasting_neighbours
  part vlan && bridge vlan show
  part sysctl && all_sysctls
  part resolver
  resolver_settings || part unread resolver
  part firewall
  own_rules || part unread firewall
  listeners || part unread listener
  part file && config_digests
  part end
} 2>/dev/null

# In one process, if `ip` has batches. That of busybox has none, and lists all other entries in place of the proxy ones.
lasting_neighbours() {
  local entries
  if ! entries=$(ip -batch - <<END
neigh show nud permanent
neigh show proxy
END
  ); then
    entries=$(ip neigh show; ip neigh show proxy)
    has_iproute2 || part busybox
  fi
  part neighbour
  [ -z "$entries" ] || say "$entries" | grep -E 'PERMANENT| proxy'
}
# Counters, and what the kernel works out by itself, cannot be written.
writable_values() { # DIRECTORY...; the interface is in field $field of a path
  find "$@" -type f -perm -600 | awk -F / -v field="$field" -v numerous="$NUMEROUS_LINKS" '
    $field !~ numerous && $NF !~ /^(stable_secret|tcp_fastopen_key)$/' | tr '\n' '\0' | xargs -0 grep -sH '' /dev/null
}
all_sysctls() (cd /proc/sys && field=4 writable_values net)
link_options() (
  cd /sys/class/net && set +f || exit
  set --
  for folder in ./*/bridge ./*/brport ./*/bonding; do
    if [ -d "$folder" ]; then set -- "$@" "$folder"; fi
  done
  [ $# = 0 ] || field=2 writable_values "$@"
)

# networkd gives up a link if the kernel refuses one of its settings, and then renews no lease there.
failed_links() {
  if is_own_network && grep -rqsx ADMIN_STATE=failed "$NETWORKD_STATE/links"; then
    timeout 5 networkctl --no-legend --no-pager list | awk '$5 == "failed" { print $2 }'
  fi
}
resolver_settings() {
  # A namespace sees the resolver of the machine around it.
  is_own_network || return 0
  grep -sE '^[a-z]' /etc/resolv.conf
  if [ -S /run/systemd/resolve/io.systemd.Resolve ] && [ -S /run/dbus/system_bus_socket ] && is_running systemd-resolved; then
    part resolved && SYSTEMD_COLORS=0 timeout 5 resolvectl --no-pager status
  fi
}
# Kubernetes alone may have tens of thousands of rules, so those of other programs stay here. So do the sets that packets fill.
own_rules() {
  local listing
  listing=$(firewall) || return
  say "$listing" | awk "$RULES"'
    owner == "" && !(chain in filled) { print }
    text ~ /^flags .*(dynamic|timeout)|^timeout / { filled[chain] }'
}
# Prints the sockets that listen, and the control group of each of their processes.
listeners() {
  local sockets pid
  part ports && cat /proc/sys/net/ipv4/ip_local_port_range
  sockets=$(ss -lntup || netstat -lntup) || return
  part listener && say "$sockets"
  set --
  for pid in $(say "$sockets" | awk -v RS=, '/^pid=[0-9]+$/ && !seen[$0]++'); do set -- "$@" "/proc/${pid#pid=}/cgroup"; done
  part cgroup
  grep -sHE '^0::|name=systemd' /dev/null "$@" || :
}
config_digests() {
  local path
  # shellcheck disable=SC2086 # the paths have no spaces
  set -- $CONFIG_PATHS
  while IFS= read -r path; do
    case $path in /*) set -- "$@" "$path" ;; esac
  done
  find -L "$@" -xdev -type f | sort -u | tr '\n' '\0' | xargs -0 sha256sum /dev/null
}

# The subcommand. It prints the sysctls and rules that the files give a new network namespace, and what else a boot would start.
network_at_boot() {
  local unit is_initial=''
  if [ -n "${POINTSMAN_SCRATCH:-}" ] && ! is_own_network; then load_boot_files; return; fi
  part unit
  for unit in $(listeners | grep -oE '[^/]+[.]service' | sort -u); do
    if systemctl show -p WantedBy -p RequiredBy -p TriggeredBy -p UpheldBy -p UnitFileState "$unit" | grep -qE 'By=.|=enabled$'; then say "$unit"; fi
  done
  if has_ufw; then part ufw; fi
  part runtime-dns && runtime_keys | awk 'NF > 1 { print $1 }'
  if [ -e /proc/sys/net/core/netdev_max_backlog ]; then is_initial=initial; fi
  link_names | grep -vE -e '^lo$' -e "$NUMEROUS_LINKS" | sed 's/.*/link add name & type bridge/' |
    POINTSMAN_SCRATCH=${is_initial:-other} unshare -n /bin/sh "$0" network-at-boot || fail 'a network namespace cannot be created'
} 2>/dev/null
has_ufw() { grep -qsx ENABLED=yes /etc/ufw/ufw.conf; }
# Runs in the new namespace. Standard input creates interfaces with the host's names.
load_boot_files() {
  local loader
  if [ "$POINTSMAN_SCRATCH" = initial ]; then reset_inherited; fi
  ip -force -batch -
  # Other sysctls are not private to a namespace in every kernel.
  for loader in /usr/lib/systemd/systemd-sysctl /lib/systemd/systemd-sysctl /run/current-system/systemd/lib/systemd/systemd-sysctl; do
    if [ -x "$loader" ]; then "$loader" --prefix=/net/ipv4 --prefix=/net/ipv6 --prefix=/net/core/somaxconn; break; fi
  done
  if has_ufw; then grep -E '^net[./]ipv[46]' /etc/ufw/sysctl.conf | sysctl -q -p -; fi
  if systemctl is-enabled -q nftables; then (cd / && nft -f /etc/nftables.conf); fi
  if systemctl is-enabled -q netfilter-persistent; then
    iptables-restore </etc/iptables/rules.v4
    ip6tables-restore </etc/iptables/rules.v6
  fi
  part sysctl && all_sysctls
  part firewall
  own_rules || part unread firewall
  part end
}
# A new namespace copies these from the initial one, where a boot starts with the kernel's own (net/ipv4/devinet.c, ipv4_devconf*).
reset_inherited() (
  cd /proc/sys/net/ipv4/conf && set +f || exit
  say 0 >all/forwarding
  for path in all/* default/*; do
    case $path in
      */igmp*) ;;
      *_redirects | */shared_media | */arp_evict_nocarrier | default/accept_source_route) say 1 >"$path" ;;
      *) say 0 >"$path" ;;
    esac
  done
)
