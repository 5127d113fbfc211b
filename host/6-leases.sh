
# --- DHCP leases

# lease-renew LINK [DESTINATION GATEWAY]...: renews the lease of a link, and waits until it provides exactly these routes. If the server
# no longer offers the old ones, a rollback restores them as facts. The host is then as before: on its old routes until its next renewal.
lease_renew() {
  link=$1
  shift
  offered=$(printf '%s %s\n' "$@" | grep '[^ ]' | sort -u)
  ! has_offered || return 0
  find_dhcp_client && ask_for_lease || return
  patiently 20 has_renewed || {
    say "the lease of $link provides \`$(plain "$(leased_routes)")\`, expected \`$(plain "$offered")\`: change the DHCP server first"
    return 1
  }
}
# A client leaves a replaced route that it did not add itself: one from before its restart, or one that a rollback has restored.
has_renewed() {
  [ -z "$(missing "$offered" "$(leased_routes)")" ] || return
  missing "$(leased_routes)" "$offered" | while read -r to gateway; do
    case $NL$offered in *"$NL$to "*) ip route del "$to" via "$gateway" dev "$link" proto dhcp ;; esac
  done
  has_offered
}
has_offered() { [ "$(leased_routes)" = "$offered" ]; }
# Clients differ in the on-link routes that they add for gateways and DNS servers, so only routes with a gateway count.
leased_routes() { ip -4 route show table all dev "$link" proto dhcp | awk '$2 == "via" { print $1, $3 }' | sort -u; }
# Sets client. Only these mark their routes as leased.
find_dhcp_client() {
  is_own_systemd || return
  if has_networkd_lease; then client=networkd
  elif nmcli -g DHCP4 device show "$link" 2>/dev/null | grep -q ip_address; then client=networkmanager
  else dhcpcd -U "$link" >/dev/null 2>&1 && client=dhcpcd; fi
}
# Version 261 writes no lease files, and versions before 250 print no JSON.
has_networkd_lease() {
  if [ -e "/run/systemd/netif/leases/$(cat "/sys/class/net/$link/ifindex")" ]; then return 0; fi
  is_running systemd-networkd || return
  networkctl --json=short status "$link" 2>/dev/null | grep -q '"ConfigSource":"DHCPv4"'
}
ask_for_lease() {
  case $client in
    networkd) networkctl renew "$link" ;;
    networkmanager) restart_manager ;; # it has no command for this, and keeps the link configured meanwhile
    dhcpcd) dhcpcd -N "$link" ;;
  esac
}
checked_lease_line() {
  services=no link=${2:-}
  case $(($# % 2)):$link in 1:* | 0:-* | 0:*/*) trouble="line $n: expected a link, and a gateway for each destination, found \`$*\`"; return 1 ;; esac
  find_dhcp_client || { trouble="line $n: \`$link\` has no lease from networkd, NetworkManager or dhcpcd"; return 1; }
  shift 2
  say "$link" >>"$R/links" && printf '%s\n' "$@" >>"$R/words"
}

# After a restart, networkd 252 configures the addresses that it finds again, but without their metric. The route to their network then
# outranks those of other links. It repeats that at each renewal, because it takes a metric only for an address that it does not know yet
# (networkd-address.c, link_request_address), and forgets one only when the kernel reports it as deleted.
# Prints LINK ADDRESS METRIC, and networkd's file if the link has a lease.
address_metrics() {
  ip -o -4 addr show | while read -r index link _ address word metric _; do
    [ "$word" != metric ] || say "$link$TAB$address$TAB$metric$TAB$(ls "/run/systemd/netif/leases/${index%:}" 2>/dev/null)"
  done
}
metric_back() {
  lease_file=${4:-}
  [ -z "$lease_file" ] || patiently 5 has_lease_file # the metric goes only when the server answers
  # Without its lifetimes, a lease would become permanent.
  lifetimes=$(ip -o -4 addr show dev "$1" | grep -F " inet $2 " | sed -n '/ metric /d; s/sec//g; s/.*valid_lft/valid_lft/p')
  if [ -n "$lifetimes" ] && has_lease_file && lease_anew "$1" "$2"; then return 0; fi
  [ -z "$lifetimes" ] || ip addr change "$2" dev "$1" metric "$3" $lifetimes || :
}
has_lease_file() { [ -e "$lease_file" ]; }
# To the kernel, the same address with an empty peer is another one, and to networkd it is the same. So deleting such a twin makes networkd
# forget the address while the host keeps it, and the renewal brings the metric back for good. Other programs that follow addresses would be
# misled too until that renewal, which is worth it only if another route competes for the subnet.
lease_anew() { # LINK ADDRESS/LENGTH
  local link="$1" address="$2" twin="${2%/*} peer 0.0.0.0/${2#*/}"
  only_systemd_follows_addresses || has_competing_route "$link" "${address%/*}" || return
  # shellcheck disable=SC2086 # three words
  ip addr add $twin dev "$link" scope host && ip addr del $twin dev "$link" || return
  networkctl renew "$link" && patiently 3 has_metric
} >/dev/null 2>&1
has_metric() { ip -o -4 addr show dev "$link" | grep -qF " inet $address metric "; }
# The bit 0x10 of a routing socket's groups is RTMGRP_IPV4_IFADDR (rtnetlink.h).
only_systemd_follows_addresses() {
  local pid
  {
    for pid in 1 $(systemctl show -p MainPID --value systemd-networkd systemd-resolved systemd-timesyncd); do ls -l "/proc/$pid/fd"; done
    cat /proc/net/netlink
  } | awk '
    /socket:/ { gsub(/[^0-9]/, "", $NF); own[$NF]; next }
    $2 == "0" && $4 ~ /[13579bdf].$/ && !($NF in own) { exit 1 }'
}
has_competing_route() { # LINK ADDRESS
  local subnet
  subnet=$(ip -4 route show dev "$1" proto kernel src "$2" | cut -d ' ' -f 1)
  [ -n "$subnet" ] && ip -4 route show exact "$subnet" | grep -qvF " dev $1 "
}

# lease-gateway LINK GATEWAY: the routes of dhclient and udhcpc look static, so a plan changes them with `ip route`. This first renews
# the lease, and fails unless it provides the gateway: otherwise the next boot would undo the change.
lease_gateway() {
  link=$1
  find_script_client || { say "$trouble"; return 1; }
  ask_second_client || { say "$client got no lease on $link within 20 s: check the DHCP server"; return 1; }
  offered=$(say "$leased" | offered_gateways)
  within "$2" "$offered" ||
    { say "the lease of $link provides the gateway \`$(plain "$offered")\`, expected \`$2\`: change the DHCP server first"; return 1; }
}
# Sets leased to a new lease, in the syntax of dhclient.leases(5).
# A second client with the same arguments asks, and configures nothing. The running one is left alone: dhclient has no signal to renew, and
# udhcpc drops its address 30 s after an unanswered SIGUSR1 (networking/udhcp/dhcpc.c).
ask_second_client() {
  local lease="/run/dhclient-pointsman-$link.lease" scratch="$S/second-client-$link" second answered # AppArmor lets dhclient write only such names
  empty "$lease" && mkdir -p "$scratch" || return
  start_second_client >/dev/null 2>&1 &
  second=$!
  patiently 20 has_lease
  answered=$?
  { kill -9 "$second"; wait "$second"; } 2>/dev/null # on any other signal, it may release the lease
  leased=$(cat "$lease")
  rm -rf "$lease" "$scratch"
  return "$answered"
}
# Sets client, and arguments to its command line, one word per line. Any user can fake a command line, so only root's processes count.
find_script_client() {
  for process in $(set +f && grep -lsxE 'dhclient|udhcpc|busybox' /proc/[0-9]*/comm); do
    process=${process%/comm}
    grep -qs "^Uid:${TAB}0$TAB" "$process/status" && [ "$(readlink "$process/ns/net")" = "$(readlink /proc/self/ns/net)" ] || continue
    arguments=$(tr '\0' '\n' <"$process/cmdline" | sed '1s,.*/,,')
    client=${arguments#busybox"$NL"} && client=${client%%"$NL"*}
    case $client in dhclient | udhcpc) ;; *) continue ;; esac
    ! within -6 "$arguments" && say "$arguments" | grep -qxF -e "$link" -e "-i$link" -e "--interface=$link" && return
  done
  trouble="no config file sets the new gateway, and neither dhclient nor udhcpc runs for \`$link\`: plan from config files, or pass \`--persist never\`"
  return 1
}
start_second_client() {
  say "$arguments" >"$scratch/arguments"
  own_leases=/var/lib/dhcp/dhclient.leases last=''
  while IFS= read -r word; do
    [ "$last" != -lf ] || own_leases=$word
    set -- "$@" "$word" && last=$word
  done <"$scratch/arguments"
  if [ "$client" = dhclient ]; then
    grep '^default-duid' "$own_leases" >"$lease" # the server may know the host by it
    exec "$@" -d --no-pid -sf /bin/true -lf "$lease"
  fi
  printf '%s\n' '#!/bin/sh' "[ \"\$1\" != bound ] || printf '%s\\n' \"fixed-address \$ip\" \"option subnet-mask \$subnet\" \\
    \"option routers \$router\" \"routes \$staticroutes\" \"option domain-name-servers \$dns\" \"option domain-name \$domain\" \\
    \"option domain-search \$search\" } >$lease" >"$scratch/on-lease"
  chmod 700 "$scratch/on-lease" && exec "$@" -f -t 0 -p "$scratch/udhcpc.pid" -s "$scratch/on-lease"
}
has_lease() { grep -q '^}' "$lease"; }
# A classless route may be the default route too. dhclient stores each as its prefix length, significant octets and gateway (RFC 3442).
offered_gateways() {
  tr ',;' '  ' | awk -v OFS=. '
    $2 == "routers" { for (i = 3; i <= NF; i++) print $i }
    $1 == "routes" { for (i = 2; i < NF; i += 2) if ($i == "0.0.0.0/0") print $(i + 1) }
    $2 ~ /^rfc3442/ { for (i = 3; i < NF; i += 5 + int(($i + 7) / 8)) if ($i == 0) print $(i + 1), $(i + 2), $(i + 3), $(i + 4) }'
}
