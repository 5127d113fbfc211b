# --- cutovers

# Runs the lines of file $1 up to the first failure. The host is cut off during a cutover, so its lines share as few processes as possible.
run_lines() {
  gathering='' gathered='' gatherer=''
  each_line "$1" gather_line && run_gathered
}
gather_line() {
  case $1 in cutover-begin) ! has_iproute2 || gathering=yes ;; cutover-end) gathering='' ;; esac
  [ -n "$gathering" ] && fits_batch "$@" || { run_gathered && try_line "$@"; return; }
  [ "$1" = "$gatherer" ] || run_gathered || return
  [ -n "$gathered" ] || gathered_from=$n
  gatherer=$1
  shift
  gathered=$gathered$*$NL
}
# Whether batch mode reads the words literally, and `run_line` would add nothing to the command.
fits_batch() {
  for word; do case $word in *[!A-Za-z0-9:.,/_@+-]*) return 1 ;; esac; done
  case $1:${2:-}:${3:-} in
    ip:rule:* | ip:-6:rule) return 1 ;;
    ip:addr*) dev_of "$@" && ! holds_keep "$dev" ;;
    ip:link:add)
      while [ $# -gt 2 ] && [ "$1" != name ]; do shift; done
      ! within "$2" "$(cut -f 1 "$R/ipv6" 2>/dev/null)" ;;
    ip:[a-z]* | bridge:*) ;;
    *) return 1 ;;
  esac
}
run_gathered() {
  [ -n "$gathered" ] || return 0
  out=$(printf %s "$gathered" | "$gatherer" -batch - 2>&1 3<&-) || { out="batch from line $gathered_from: $out"; return 1; }
  gathered=''
}
# Tells neighbours and switches where the addresses of these links are: at once, and again when the links have had a carrier for a second.
# By then udev may have given a new link another MAC address. If nobody hears it, the gate decides.
announce() {
  for link; do notify_peers; done
  for _ in 1 2 3 4 5 6 7 8; do
    dark=$(for link; do ip -o link show dev "$link"; done | grep NO-CARRIER)
    sleep 1
    for link; do notify_peers; done
    [ -n "$dark" ] || break
  done
  return 0
}
# Setting the broadcast address counts as a new MAC address: the kernel announces it if asked to, and forgets even permanent neighbours.
notify_peers() {
  arp=/proc/sys/net/ipv4/conf/$link/arp_notify ndisc=/proc/sys/net/ipv6/conf/$link/ndisc_notify
  pinned=$(ip neigh show dev "$link" nud permanent) quiet=''
  for path in "$arp" "$ndisc"; do [ "$(cat "$path")" = 0 ] && say 1 >"$path" && quiet="$quiet $path"; done
  ip link set dev "$link" broadcast ff:ff:ff:ff:ff:ff
  for path in $quiet; do say 0 >"$path"; done
  say "$pinned" | while read -r ip _ mac _; do [ -z "$ip" ] || ip neigh replace "$ip" lladdr "$mac" dev "$link" nud permanent; done
} 2>/dev/null

