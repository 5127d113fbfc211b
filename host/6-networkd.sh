# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- networkd reads its files: by a reload, or by a restart if a reload would cost something

# A reload configures each link again whose file or drop-ins have a new time (networkd-network.c, network_reload). netplan and
# `keep_others` write them all, so that is every link. networkd keeps running, and so keeps what programs have told it.
tell_networkd() {
  local version metrics
  version=$(networkctl --version 2>/dev/null)
  version=${version#* } && version=${version%%[!0-9]*}
  [ "${version:-0}" -lt 257 ] || keep_others
  metrics=$(address_metrics; [ ! -e "$R/metrics" ] || grep /leases/ "$R/metrics") # a renewal since the last restart has dropped them again
  [ -e "$R/metrics" ] || store metrics "$metrics"
  if needs_restart "${version:-0}" || ! reload_networkd "$version"; then
    keep_others
    systemctl reset-failed systemd-networkd # it may have been started often in the last seconds
    trouble=$(restart_networkd "${version:-0}" 2>&1) || { trouble="networkd failed to start: $trouble"; return 1; }
  fi
  until_calm
  [ -z "$metrics" ] || { at_rest='' && each_fact "$(say "$metrics" | sort -u)" metric_back; }
}
# Before version 250, a reload removes all of a link's addresses first. Before 257, it stops the clients for DHCP and routers, which drops
# what they have got, and takes the ports of bonds down (networkd-link.c, link_reconfigure_impl). A restart adopts all that.
needs_restart() { # of version $1
  if [ "$1" -lt 250 ] || [ -n "${hidden:-}" ] || [ -e "$N/00-0pointsman.network" ] || changes_links; then return 0; fi
  # A reload passes over a link that has failed.
  if grep -rqsx ADMIN_STATE=failed "$NETWORKD_STATE/links"; then return 0; fi
  if [ "$1" -lt 257 ]; then
    [ -n "$(bond_ports)" ] || has_more_than_static 'kernel|static' ' dynamic | inet 169[.]254[.]'
  else
    # Only links with a lease lack `KeepConfiguration=yes`, and networkd reads the file that makes up for that only when it starts.
    [ -e "$NETWORKD_CONF" ] && has_more_than_static 'kernel|static|dhcp|ra' '^$'
  fi
}
# A reload does not read a known `.netdev` file again before version 257, and never makes a link anew.
changes_links() {
  list "$S/[rh]*/${ID%-p[0-9]*}-p[0-9]*/forward"
  # shellcheck disable=SC2086 # the paths have no spaces
  if grep -hs "${TAB}link$TAB" "$R/forward" $paths | grep -qvE "^ip${TAB}link${TAB}set${TAB}dev${TAB}[^$TAB]*${TAB}mtu${TAB}[0-9]*\$"; then
    return 0
  fi
  grep -qs '[.]netdev' "$R/persist"
}
# Whether networkd's links have anything that `KeepConfiguration=static` does not keep: a route or rule whose protocol does not match $1,
# an address that matches $2, a permanent neighbour or a next hop.
has_more_than_static() {
  {
    part managed && daemon=networkd daemon_links
    part addresses && ip -o addr show
    part routes && ip -d -o route show table all && ip -d rule show && ip -d -6 rule show
    part fixed && ip neigh show nud permanent && ip nexthop show
  } 2>/dev/null | awk -v kept=" proto ($1)( |\$)" -v passing="$2" '
    /^\001/ { part = substr($1, 2); next }
    part == "managed" { managed[$0]; next }
    part == "addresses" { if ($2 in managed && $0 ~ passing) found = 1; next }
    part == "routes" && $0 ~ kept { next }
    {
      is_ours = !/ dev / || / dev lo / || /nexthop/
      for (i = 1; i < NF; i++) if ($i == "dev" && $(i + 1) in managed) is_ours = 1
      if (is_ours) found = 1
    }
    END { exit !found }'
}
# With `KeepConfiguration=yes`, versions before 257 remove their own addresses and add them again. With `static`, they leave them.
reload_networkd() { # of version $1
  local code
  [ "$1" -ge 257 ] || keep_others static
  { stamp_files >"$R/reloaded.new" || rm -f "$R/reloaded.new"; } 2>/dev/null
  networkctl reload >/dev/null 2>&1
  code=$?
  if [ "$1" -lt 257 ]; then
    keep_others
    # They answer before they begin, but answer a second request only after that.
    busctl call org.freedesktop.network1 / org.freedesktop.DBus.Peer Ping >/dev/null 2>&1
  fi
  return "$code"
}
# After a reload of which nothing had to be put back, the host runs on the files that `reloaded` lists.
note_clean_reload() { [ ! -e "$R/reloaded.new" ] || mv -f "$R/reloaded.new" "$R/reloaded" 2>/dev/null || :; }
# Whether networkd has had such a reload in this boot, and none of its files has been touched, added or removed since.
is_as_reloaded() {
  local stamps file paths
  list "$S/[rh]*/*/reloaded"
  [ -n "$paths" ] && stamps=$(stamp_files) || return
  for file in $paths; do
    if get "$file" && [ "$got" = "$stamps" ]; then return 0; fi
  done
  return 1
}
# A copy can be given any mtime, but no ctime: inode(7). Fails if a file cannot be listed.
stamp_files() {
  local folder
  set --
  for folder in /etc/systemd/network "$N" /usr/lib/systemd/network; do
    if [ -d "$folder" ]; then set -- "$@" "$folder"; fi
  done
  say "$boot"
  [ $# = 0 ] || find -L "$@" -type f ! -name '*pointsman*' -exec stat -L -c '%i %z %n' {} +
}
bond_ports() { ip -o link show type bond_slave 2>/dev/null | awk -F ': |@' '/[<,]SLAVE[,>]/ { print $2 }'; }
# Older versions take the ports of a bond down at each start, even if they have joined already (networkd-setlink.c). So networkd is told
# to leave them and the links in $hidden alone, until it next reads its files.
restart_networkd() { # of version $1
  local ports='' code
  [ "$1" -ge 257 ] || ports=$(bond_ports)
  # shellcheck disable=SC2086 # lists of links
  set -- $ports ${hidden:-}
  [ $# != 0 ] || [ -e "$N/00-0pointsman.network" ] || { systemctl restart systemd-networkd; return; }
  mkdir -p "$N" && printf '[Match]\nName=%s\n[Link]\nUnmanaged=yes\n' "${*:-none}" >"$N/00-0pointsman.network"
  systemctl restart systemd-networkd
  code=$?
  rm -f "$N/00-0pointsman.network"
  return "$code"
}
# Has networkd read the files that it has, and leave the links $1 alone. What it resets meanwhile is put back.
refresh_networkd() (
  daemon=networkd hidden=${1:-} strays=''
  managed=$(daemon_links)
  hold_state "$managed"
  umask 022
  read_again
  code=$?
  umask 077
  undo_held
  undo_sysctls
  return "$code"
)
