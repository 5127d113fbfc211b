# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- what the network daemon holds

# Facts cover what plans can change. A reload can change much more, so this is a second list, which no plan may alter: the daemon's own
# view, and all else that it sets in the kernel. A line is LINK KIND KEY VALUE, and for some kinds the text that restores it:
#   link, port  an attribute of the link, or of it as a bridge port     neighbour  a permanent or proxy entry
#   resolved    a DNS setting of a link that networkd does not manage   networkd   a key of its state file
#   profile     a setting of NetworkManager's applied connection        netifd     a key of an interface, which stands for LINK
# The kind `runtime` marks a key that a program has set, and no file. The key `runtime` marks all of its kind.
held_state() { # of links $1
  held_by_kernel "$1" "$daemon"
  case $daemon in
    netifd) held_by_netifd ;;
    networkd | nixos) held_by_networkd "$1" ;;
  esac
  if has_profiles; then held_profiles && held_by_resolved "$1"; fi
} 2>/dev/null

held_by_kernel() { # LINKS DAEMON
  {
    part wanted && say "$1"
    part kernel && show_links_and_neighbours "$2"
  } | awk -v OFS="$TAB" '
    /^\001/ { part = substr($1, 2); next }
    part == "wanted" { wanted[$0]; next }
    $1 ~ /^[0-9]+:$/ {
      link = $2; sub(/(@.*)?:$/, "", link)
      if (!(link in wanted)) next
      print link, "link", "index", $1 + 0
      print link, "link", "arp", $3 ~ /NOARP/ ? "off" : "on"
      print link, "link", "multicast", $3 ~ /MULTICAST/ ? "on" : "off"
      print link, "link", "allmulticast", $3 ~ /ALLMULTI/ ? "on" : "off"
      print link, "link", "promisc", $3 ~ /PROMISC/ ? "on" : "off"
      is_port = 0
      for (i = 4; i < NF; i++) {
        if ($i == "bridge_slave") is_port = 1
        if ($i == "link/ether" && $3 !~ /SLAVE/) print link, "link", "address", $(i + 1) # a bond sets those of its ports
        if (!is_port && ($i == "qlen" || $i == "group" || $i == "qdisc" && $(i + 1) != "noop")) print link, "link", $i, $(i + 1)
        if (is_port && $i != "mcast_to_unicast" && $(i + 1) ~ /^(on|off)$/) print link, "port", $i, $(i + 1)
      }
      next
    }
    $2 != "dev" || !($3 in wanted) { next }
    /PERMANENT/ && $4 == "lladdr" { print $3, "neighbour", $1, $5 }
    / proxy( |$)/ { print $3, "neighbour", $1, "proxy" }'
}
# In one process, if `ip` has batches. `link` comes last, as in `show_all`. $1 is the daemon; netifd's links are listed without details.
show_links_and_neighbours() {
  if [ "$1" != netifd ] && ip -d -o -batch - <<END; then return 0; fi
neigh show
neigh show proxy
link show
END
  if [ "$1" = netifd ] || ! ip -d -o link show; then ip -o link show; fi
  ip -4 neigh show && ip -6 neigh show
  ip neigh show proxy
}
# Prints the lines of held state $2 that differ from $1, each followed by its old value and the text that restores that.
held_differences() { # OLD NEW [STATED]
  [ "$1" != "$2" ] || return 0
  { part stated && say "${3:-}" && part old && say "$1" && part new && say "$2"; } | awk -F "$TAB" -v OFS="$TAB" '
    # An interface comes up when it gets a carrier or a lease. The addresses of a new one are facts.
    function is_natural(name, key, was, value) {
      if (!((name, "netifd") in had)) return key == "proto" ? value ~ /^(static|none)$/ : key !~ /^dns-/
      if (!((name FS "netifd" FS "up") in old)) return key != "proto" && key != "autostart"
      return key == "uptime" && value != "" && value + 0 >= was + 0
    }
    function differs(key, value,  at, was) {
      split(key, at, FS)
      was = key in old ? old[key] : ""
      if (value == was || (at[1] FS "*") in stated || (at[1] FS at[3]) in stated || ("*" FS at[3]) in stated) return
      if (!((at[1], at[2]) in had && (at[2] == "resolved" || (at[1], at[2]) in has)) && at[2] != "neighbour" && at[2] != "netifd") return
      if (at[2] ~ /^(link|port|sysctl)$/) {
        if (!(key in old && key in new) || at[3] == "index") return
        if (at[3] != "address" && old[at[1] FS "link" FS "index"] != new[at[1] FS "link" FS "index"]) raw[key] = "recreated"
      }
      if (at[2] == "neighbour" && !((at[1], "link") in had)) return
      if (at[2] == "runtime" || at[3] == "runtime" || at[3] == "lease-DNS" && !(key in old && key in new)) return
      if (at[2] == "netifd" && is_natural(at[1], at[3], was, value)) return
      if (at[3] ~ /[.]method$/ && value ~ /manual/) return # its addresses are facts
      print key, value == "" ? "-" : value, was == "" ? "-" : was, key in raw ? raw[key] : was
    }
    /^\001/ { part = substr($0, 2); next }
    part == "stated" { stated[$0]; next }
    NF < 4 { next }
    { key = $1 FS $2 FS $3 }
    part == "old" { old[key] = $4; had[$1, $2]; if (NF > 4) raw[key] = $5 }
    part == "new" { new[key] = $4; has[$1, $2] }
    END {
      for (key in new) differs(key, new[key])
      for (key in old) if (!(key in new)) differs(key, "")
    }' | sort | without_inherited_macs
}
# A virtual link gets a new MAC address from its ports or its parent at any time. 3 is NET_ADDR_SET (netdevice.h).
without_inherited_macs() {
  local row link
  while IFS= read -r row; do
    link=${row%%"$TAB"*}
    case $row in "$link${TAB}link${TAB}address$TAB"*)
      if is_virtual "$link" && ! grep -qsx 3 "/sys/class/net/$link/addr_assign_type"; then continue; fi ;;
    esac
    say "$row"
  done
}
is_virtual() { grep -qsE '^DEVTYPE=(bridge|bond|vlan|vxlan)$' "/sys/class/net/$1/uevent"; }
# Prints the differences $1 that files have caused. A restart or a recreated link also loses what other software has set.
of_files() { # DIFFERENCES OLD
  { say "$2" && part differences && say "$1"; } | awk -F "$TAB" '
    /^\001/ { all = 1; next }
    !all { if ($3 == "runtime") runtime[$1, $2]; if ($2 == "runtime") runtime[$1, $3]; next }
    NF && $6 != "recreated" && !($2 == "neighbour" && $4 == "-") && $2 != "resolved" && !(($1, $2) in runtime || ($1, $3) in runtime)'
}
# Prints LINK KEY for what the run may change, and LINK * for the links that it rearranges, because their settings move with them.
stated_by_run() {
  list "$S/[rh]*/${ID%-p[0-9]*}-p[0-9]*/forward"
  # shellcheck disable=SC2086 # the paths have no spaces
  cat "$R/forward" $paths | awk -F "$TAB" '
    /\troute\t[a-z]*\tdefault\t/ { print "*\tDEFAULT_ROUTE" } # NetworkManager tells resolved which links have one
    $2 == "link" && /\t(add|del|delete|master|nomaster|address)(\t|$)/ {
      for (i = 3; i < NF; i++) if ($i ~ /^(dev|name|master)$/) print $(i + 1) "\t*"
    }'
  if has_swapped_servers; then printf '*\t%s\n' DNS SERVERS dns-server ipv4.dns ipv4.dns-data ipv6.dns ipv6.dns-data; fi
  if [ "$daemon" = netifd ]; then each_item stated_in_uci; elif has_profiles; then each_item stated_in_profile; fi
} 2>/dev/null
# Whether a guarded step of the run has given the resolver other servers. The daemon gets them with the files of a proved step.
has_swapped_servers() {
  list "$S/[rh]*/${ID%-p[0-9]*}-p[0-9]*/guarded"
  # shellcheck disable=SC2086 # the paths have no spaces
  [ -n "$paths" ] && grep -qsF '/resolver.sh" replace ' $paths
}
describe_held() { # the first of differences $1
  first "$1" | awk -F "$TAB" '
    function shown(value) { if ($2 == "profile") sub(/^[^ ]* /, "", value); return value == "-" ? "none" : "`" value "`" }
    $3 == "uptime" { print "restarted the interface `" $1 "`"; next }
    {
      name = $2 == "neighbour" ? "the neighbour entry " $3 : $3 == "address" ? "the MAC address" : "`" $3 "`"
      print "changed " name " of `" $1 "` from " shown($5) " to " shown($4)
    }'
}
restore_held() { # differences $1
  each_fact "$1" restore_setting >/dev/null 2>&1
  restore_profiles "$(say "$1" | grep "^[^$TAB]*${TAB}profile$TAB")" >/dev/null 2>&1
  restore_netifd "$(say "$1" | grep "^[^$TAB]*${TAB}netifd$TAB")" >/dev/null 2>&1
  # Each `Reapply` overwrites them again.
  if has_profiles; then each_fact "$(held_differences "$held" "$(held_by_resolved "$(own_managed)")" "${stated:-}" | grep "${TAB}resolved$TAB")" restore_of_resolved; fi
}
restore_setting() { # LINK KIND KEY NEW OLD [TEXT]
  case $2:$3 in
    neighbour:*)
      if [ "$4" = proxy ] || [ "$5" = proxy ]; then add_back 7 "$1" "$3" "$5" proxy; else add_back 7 "$1" "$3" "$5" permanent; fi ;;
    link:address)
      ip link set dev "$1" address "$5" && return
      # Some drivers take one only while they are down. The caller restores the routes that this costs.
      ip link set dev "$1" down && ip link set dev "$1" address "$5"
      ip link set dev "$1" up ;;
    link:qdisc) tc qdisc del dev "$1" root ;;
    link:qlen) ip link set dev "$1" txqueuelen "$5" ;;
    link:*) ip link set dev "$1" "$3" "$5" ;;
    port:*) ip link set dev "$1" type bridge_slave "$3" "$5" ;;
    networkd:*) restore_resolved "$1" "$3" "${6:-}" ;;
  esac </dev/null
}

# --- around a reload. These share held, managed, strays and is_reset with `tell_daemon`.

# Sets held, and holds the sysctls of links $1. What an earlier reload has changed, and was not restored, is still to be restored.
hold_state() {
  if [ "${rebooted:-no}" != no ] || [ ! -e "$R/held" ] || ! held=$(cat "$R/held" 2>/dev/null); then
    held=$(held_state "$(own_managed)"; if has_profiles; then marks_of_profiles; fi)
  fi
  store held "$held"
  hold_sysctls "$1"
}
# Sets stuck to the differences that remain.
undo_held() {
  local stated changed caused
  stuck=''
  [ -n "$held" ] || { remove "$R/held" && return 0; } # records of earlier versions have none
  changed=$(held_differences "$held" "$(held_state "$(own_managed)")")
  if [ -n "$changed" ]; then
    stated=$(stated_by_run)
    changed=$(held_differences "$held" "$(held_state "$(own_managed)")" "$stated")
  fi
  if [ -n "$changed" ]; then
    caused=$(of_files "$changed" "$held")
    if [ -n "$caused" ]; then strays=${strays:-$(describe_held "$caused")}; fi
    is_reset=yes
    restore_held "$changed"
    patiently 3 is_held_again
    present=$(daemon_view)
  fi
  [ -n "$stuck" ] || rm -f "$R/held" 2>/dev/null
}
is_held_again() { # sets stuck; a restart cannot be undone, and need not be
  stuck=$(of_files "$(held_differences "$held" "$(held_state "$(own_managed)")" "$stated")" "$held" | grep -v "${TAB}netifd${TAB}uptime$TAB")
  [ -z "$stuck" ]
}
own_managed() { own_of "$managed"; }
# The daemon has still read the files, so this is not quite the previous state. `status` marks the note.
note_loaded() {
  local file
  list "$R/loaded $S/[rh]*/${ID%-p[0-9]*}-p[0-9]*/loaded"
  for file in $paths; do
    [ -s "$file" ] || continue
    add_note "a reload has loaded settings that were not active before the run ($(cat "$file")); the host has undone their visible effect," \
      'but it returns with the next reload, cable event or boot: correct the config files'
    { empty "$R/has-loaded"; } 2>/dev/null
    return 0
  done
}

# A guarded step may change anything, but its undo reloads the old files too, and must end with what the daemon held before.
save_held() {
  local daemon managed
  find_activated_daemon || return 0
  managed=$(daemon_links)
  store managed "$managed" && store held "$(held_state "$(own_managed)" | grep -v "${TAB}netifd${TAB}up")"
}
find_activated_daemon() { # sets daemon
  activates "$NETWORK_TOOLS" && is_own_network || return
  if is_openwrt; then daemon=netifd
  elif [ -d "$NETWORKD_STATE/links" ] && is_running systemd-networkd; then daemon=networkd
  else return 1; fi
}
restore_saved_held() {
  local daemon managed held changed
  [ "$rebooted" = no ] && held=$(cat "$R/held" 2>/dev/null) && find_activated_daemon || return 0
  managed=$(cat "$R/managed")
  changed=$(held_differences "$held" "$(held_state "$(own_managed)")")
  [ -n "$changed" ] || return 0
  restore_held "$changed"
  changed=$(of_files "$changed" "$held")
  # What the kernel has may be left from the step itself.
  if say "$changed" | grep -qE "$TAB(networkd|netifd)$TAB" ||
    { [ -n "$changed" ] && [ "$daemon" = networkd ] && [ -n "$(compare_with_second_networkd 2>/dev/null)" ]; }; then
    store loaded "$daemon $(describe_held "$changed")"
  fi
}
