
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
# Sets client. Only these mark their routes as leased: those of dhclient and udhcpc look static, and plans change them with `ip route`.
find_dhcp_client() {
  is_own_systemd || return
  if [ -e "/run/systemd/netif/leases/$(cat "/sys/class/net/$link/ifindex")" ]; then client=networkd
  elif nmcli -g DHCP4 device show "$link" 2>/dev/null | grep -q ip_address; then client=networkmanager
  else dhcpcd -U "$link" >/dev/null 2>&1 && client=dhcpcd; fi
}
ask_for_lease() {
  case $client in
    networkd) networkctl renew "$link" ;;
    networkmanager) systemctl restart NetworkManager ;; # it has no command for this, and keeps the link configured meanwhile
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
# outranks those of other links. Prints LINK ADDRESS METRIC, and networkd's file if the link has a lease.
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
  [ -z "$lifetimes" ] || ip addr change "$2" dev "$1" metric "$3" $lifetimes || :
}
has_lease_file() { [ -e "$lease_file" ]; }
