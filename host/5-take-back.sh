# --- concurrent changes by other software

# Whether the change is intact: everything that it added or kept is present, nothing that it removed has returned, and no route competes
# with its own. Other additions are ignored, because VPNs, virtual addresses and CNIs keep running before confirmation. Sets came and away.
as_switched() {
  ! is_guarded || { as_activated; return; }
  get_saved after
  after=$got came='' away=''
  read_view || { trouble='the network cannot be read'; return 1; }
  present=$facts
  [ "$present" != "$after" ] || return 0
  gone=$(missing "$after" "$present") came=$(missing "$present" "$after")
  away=$(moved "$gone")
  gone=$(missing "$gone" "$away" | unlearned)
  undone=$(missing "$came" "$(missing "$came" "$before")" | unlearned)
  undone=${undone:-$(rivals "$came" "$({ missing "$after" "$before" && missing "$before" "$after"; } | unlearned)")}
  [ -n "$gone$undone" ] || return 0
  gone=${gone%%"$NL"*} undone=${undone:-$came} && undone=${undone%%"$NL"*}
  gone=${gone#*"$TAB"} undone=${undone#*"$TAB"}
  trouble="${gone:+removed \`$gone\`${undone:+, }}${undone:+added \`$undone\`}"
  trouble="another process has changed the network since the change was applied: $trouble"
  return 1
}
# Drops the routes of routing daemons and of Calico (80), which come and go with their next hops and are no part of a change.
unlearned() { sed -E "/${TAB}proto$TAB(bird|zebra|bgp|80)($TAB|\$)/d"; }
# Changes by other software before the confirmation are never rolled back.
keep_what_came() {
  ! is_guarded || { keep_guarded; return; }
  [ "$present" != "$after" ] || return 0
  { say "$came" >"$R/others" && missing "$before" "$away" >"$R/before.new" && say "$present" >"$R/after.new"; } 2>/dev/null &&
    mv -f "$R/before.new" "$R/before" && mv -f "$R/after.new" "$R/after"
}
# Prints the routes in facts $1 with the same destination and table as one in facts $2. With $3, the metric must match too, so that one
# route hides the other.
rivals() {
  [ -n "$1" ] || return 0
  { say "$2" && printf '\001\n' && say "$1"; } | awk -F "$TAB" -v by_metric="${3:-}" '
    function way(  i, key) {
      i = $2 == "-6" ? 3 : 2
      if ($i ~ /^(blackhole|unreachable|prohibit|throw)$/) i++
      key = ($2 == "-6") $i
      for (i++; i < NF; i++) if ($i == "table" || by_metric && ($i == "metric" || $i == "tos")) key = key " " $i " " $(i + 1)
      return key
    }
    /^\001$/ { all = 1; next }
    !/^5/ { next }
    !all { ways[way()]; next }
    way() in ways'
}
# Prints the facts in $1 that no command of the change names by address, destination, rule priority or all of a rule's values. Exact
# matching is not possible: facts may differ after a reboot, and the effect of an interrupted `switch` is unknown.
unnamed() { # FACTS [MORE WORDS]
  [ -n "$1" ] || return 0
  { cat "$R/words" && say "${2:-}" && printf '\001\n' && say "$1"; } | awk -F "$TAB" "$NETWORK_BITS"'
    function host(address) { sub(/\/.*/, "", address); return address }
    function is_named(address) { sub(/\/(32|128)$/, "", address); return address in named }
    /^\001$/ { all = 1; next }
    !all && $0 == "" { next }
    !all { named[$0]; named[host($0)]; if (/:.*\//) subnets[network_bits($0)]; next }
    { i = $2 == "-6" ? 3 : 2 }
    /^[23]/ { if (host($3) in named) next }
    /^4/ {
      if ($(i + 1) in named) next
      values = strange = 0
      for (i += 2; i <= NF; i++) if ($i ~ /[0-9]/) { values++; if (!is_named($i)) strange++ }
      if (values && !strange) next
    }
    /^5/ {
      if ($i ~ /^(blackhole|unreachable|prohibit|throw)$/) i++
      if (is_named($i) || $(NF - 1) == "src" && $(NF - 2) == "link" && $NF in named) next
      if ($2 == "-6" && $(i + 1) == "dev" && (network_bits($i) in subnets)) next # it came with an address
    }
    /^9/ { split($3, words, " "); if (words[1] in named && (words[2] != "dst" || words[3] in named)) next }
    { print }'
}
# Of the missing facts $1, prints those of addresses that moved to another host (keepalived, kube-vip). Restoring them would duplicate them.
moved() { [ -n "$1" ] && unnamed "$1" | grep -E "^[23]$TAB[^$TAB]*$TAB[^$TAB]*(/32|/128)($TAB|\$)|^5$TAB-6$TAB[^$TAB/]*:[^$TAB/]*${TAB}dev$TAB"; }
# Sets stay (facts that other software added since the change, which are kept), lost (those that must be removed because they hide a
# restored fact) and theirs (the kernel's routes for the kept addresses).
find_others() {
  stay='' lost='' theirs=''
  present=$(view) && new=$(missing "$present" "$before") || return
  [ ! -e "$R/after" ] || [ "$rebooted" = yes ] || { left=$(missing "$(saved after)" "$present") && before=$(missing "$before" "$(moved "$left")"); } || return
  new=$(say "$new" | grep "^[2459]$TAB")
  [ -n "$new" ] || return 0
  [ ! -e "$R/after" ] || { own=$(missing "$(saved after)" "$(cat "$R/others" 2>/dev/null)") && new=$(missing "$new" "$own"); } || return
  stay=$(unnamed "$new") && hiding=$(rivals "$stay" "$before" by_metric) && stay=$(missing "$stay" "$hiding") || return
  [ ! -e "$R/after" ] || [ "$rebooted" = yes ] || lost=$(missing "$new" "$stay")
  theirs=$(each_fact "$stay" network_route)
}
network_route() { # of an IPv4 address, as iproute2 and busybox show it
  case $1:${3:-} in 2:*:*) return ;; 2:*/*) ;; *) return ;; esac
  network_of "$3"
  length=${3#*/} first=$((${network%/*} << (32 - length)))
  network=$((first >> 24 & 255)).$((first >> 16 & 255)).$((first >> 8 & 255)).$((first & 255))/$length
  for proto in "proto${TAB}kernel$TAB" ''; do say "5$TAB$network${TAB}dev$TAB$2$TAB${proto}scope${TAB}link${TAB}src$TAB${3%/*}"; done
}

# --- rollback

# Runs the rollback lines whose effect `before` does not record. They may have run already.
try_again() {
  cni=''
  for word; do ! is_cni "$word" || cni=1; done
  # Facts record neither a link's kind nor what its options require (a bond that is down or empty), so these lines run in order.
  case $1:${2:-}:${3:-}:$cni in
    ip:link:del:) ! within "${5:-}" "$(added_again)" || try_line "$@"; return 0 ;;
    ip:link:set:) [ ! -e "$R/options" ] || try_line "$@"; return 0 ;;
  esac
  case $1:${2:-}:${3:-}:$cni in service-*:*:*:* | bridge:*:*:* | ip:link:add:* | *:1) ;; *) return 0 ;; esac
  try_line "$@" && return
  case ${3:-}:$out in
    add:*exist* | del*:*'No such'* | del*:*'Cannot '* | del*:*'not found'*) ;;
    *) problem=$out ;;
  esac
  return 0
}
added_again() { sed -n "s/^ip${TAB}link${TAB}add.*${TAB}name$TAB\([^$TAB]*\).*/\1/p" "$R/revert"; }
# Facts record neither address order nor the node. These lines run after the facts are restored, and are idempotent.
node_again() {
  case $1 in
    ip-batch | cutover-end) try_line "$@" || : ;;
    *) if [ "$1" = node-files ] || is_step "$1"; then try_line "$@"; fi ;;
  esac
}
of_family() { # OBJECT add|del [-6] with arguments
  case $3 in
    -6) object=$1 deed=$2 && shift 3 && ip -6 "$object" "$deed" "$@" ;;
    *) ip "$@" ;;
  esac
}
# Restores the settings of links that had no IPv6 when the rollback began, and now have it again.
ipv6_back() { [ -z "${bare:-}" ] || each_line "$R/ipv6" setting_back; }
setting_back() { ! within "$1" "$bare" || { say "${3:-}" >"/proc/sys/net/ipv6/conf/$1/$2"; } 2>/dev/null || :; }
add_back() {
  case $1 in
    1)
      [ $# -gt 3 ] || return 0
      ip link set dev "$2" mtu "$4"
      ipv6_back
      case $5 in
        -) ip link set dev "$2" nomaster ;;
        *) ip link set dev "$2" master "$5" || { ip link set dev "$2" down && ip link set dev "$2" master "$5"; } ;; # a bond takes no port that is up
      esac
      [ "$6" = - ] || ip link set dev "$2" address "$6"
      ip link set dev "$2" "$3" ;;
    2)
      link=$2 && shift 2
      case $1 in
        *:*) run_line ip -6 addr add "$@" dev "$link" nodad || ip -6 addr change "$@" dev "$link" ;; # it may be deprecated
        *) ip addr add "$@" dev "$link" || ! is_guarded || ip addr change "$@" dev "$link" ;; # it may have become a lease
      esac ;;
    3) put_first "$2" "$3" all ;;
    4) shift && of_family rule add "$@" ;;
    5)
      shift
      case " $* " in
        *' via '* | *' proto '*) ;;
        # busybox shows no protocols: assume that a connected route is the kernel's.
        *' scope link src '*) ip -4 route show table local | grep -q proto || set -- "$@" proto 2 ;;
      esac
      case " $* " in ' -6 '*' via '*) of_family route replace "$@" ;; *) of_family route append "$@" ;; esac ;;
    6) sysctl_path "$2" && say "${3:-}" >"$path" ;; # a list of ports may be empty
    7) # busybox ip cannot write neighbours
      case $4:$5 in
        -:proxy) ip neigh del proxy "$3" dev "$2" ;;
        -:*) run_line ip neigh del "$3" dev "$2" ;;
        proxy:*) ip neigh replace proxy "$3" dev "$2" ;;
        *) ip neigh replace "$3" lladdr "$4" dev "$2" nud permanent || arp -i "$2" -s "$3" "$4" ;;
      esac ;;
    8) for type in bond bridge bridge_slave bond_slave; do ! ip link set dev "$2" type "$type" "$3" "$4" || break; done ;;
  esac >/dev/null 2>&1 3<&- </dev/null
  return 0
}
take_away() {
  case $1 in
    1) ! within "1$TAB$2$TAB-" "$before" || ip link del dev "$2" ;;
    2)
      link=$2 address=$3
      [ "${4:-}" != peer ] || address="$3 peer $5"
      addr_del $address dev "$link" ;;
    4) shift && of_family rule del "$@" ;;
    5) shift && of_family route del "$@" ;;
  esac >/dev/null 2>&1 3<&- </dev/null
  return 0
}
each_fact() { [ -z "$1" ] || say "$1" | while IFS= read -r line; do [ -z "$line" ] || with_words "$2"; done; } # calls $2 with the words of each line of text $1
# Rules and routes are batched if `ip` supports it. Batch mode would misparse a line with one of these characters.
in_bulk() { [ -n "$bulk" ] && say "$1" | grep "^[45]$TAB[^#'\"\\]*\$"; }
run_bulk() { # add|del FACTS
  for family in -4 -6; do
    say "$2" | awk -F "$TAB" -v family="$family" -v deed="$1" '
      /^[45]/ && ($2 == "-6") == (family == "-6") {
        what = /^4/ ? "rule " deed : "route " (deed == "del" ? deed : family == "-6" && /\tvia\t/ ? "replace" : "append")
        sub(/^[45]\t(-6\t)?/, "")
        print what, $0
      }' | ip "$family" -force -batch - >/dev/null 2>&1
  done
}
add_all() {
  many=$(in_bulk "$1")
  each_fact "$(missing "$1" "$many")" add_back
  [ -z "$many" ] || run_bulk add "$many"
}
take_all() {
  many=$(in_bulk "$1")
  [ -z "$many" ] || run_bulk del "$many"
  each_fact "$(missing "$1" "$many" | sort -r)" take_away
}
# Whether the host has exactly the old facts plus those of other software. Sets present, gone and extra.
settled() {
  gone='unknown (cannot read the network)' extra=''
  present=$(view) && lack=$(missing "$before$NL$stay" "$present") && extra=$(missing "$present" "$before$NL$stay$NL$theirs") || return
  gone=$lack
  [ -z "$extra" ] || extra=$(say "$extra" | grep -v "^3$TAB") # the primary address follows from the other facts
  [ -z "$gone$extra" ]
}
# Restores facts with plain `ip`: adds the missing ones, removes the extra ones, then re-adds any that were removed with them.
second_level() {
  problem='' bulk=''
  ! has_iproute2 || bulk=yes
  each_line "$R/revert" try_again
  promotions=$(say "$touched" | while IFS= read -r link; do say "$link$TAB$(cat "/proc/sys/net/ipv4/conf/$link/promote_secondaries" 2>/dev/null)"; done)
  for pass in 1 2 3 4; do
    ! settled || break
    add_all "$gone"
    settled || add_all "$gone" # a gateway is accepted only once it has a route
    each_fact "$promotions" promote_all # not earlier: the change may have set promote_secondaries, which is restored by now
    settled || take_all "$extra"
  done
  each_fact "$promotions" promote
  rm -f "$R/lent.$$"
  settled || { each_fact "$(say "$gone" | grep "^6$TAB")" add_back; settled; } || {
    gone=$(missing "$gone" "$stay") # facts of other software cannot always be restored
    [ -n "$problem" ] || [ -z "$gone$extra" ] || problem="still missing: $(first "$gone"); unexpected: $(first "$extra")"
  }
  [ -z "$problem" ]
}
first() { say "${1:-nothing}" | head -n 1; }
# The port of a guest that has stopped or moved away cannot be restored, and need not be.
forget_guests() {
  for link in $touched; do
    case $link in tap[0-9]* | vnet[0-9]* | fw??[0-9]*) ;; *) continue ;; esac
    [ -d "/proc/sys/net/ipv4/conf/$link" ] || touched=$(missing "$touched" "$link") before=$(say "$before" | grep -vF "$TAB$link$TAB")
  done
}
# Rolls back from state $1 (the record is `reverting`) to `reverted` or `failed`. Only a fully applied change uses its own rollback lines.
take_back() {
  local turn
  level=1 problem='' on_disk='' bare='' stay='' lost='' theirs='' present='' complaints='' first_note=''
  outdate_later_retries
  [ ! -e "$R/first-note" ] || mv -f "$R/first-note" "$R/note" 2>/dev/null # drops what a failed attempt has noted
  [ ! -s "$R/note" ] || first_note=$(cat "$R/note")
  [ "$1" = armed ] || time_rollback
  uncover_netifd_file # a killed `switch` may have left it
  uncover_netplan
  finish_reloads
  forget_guests
  watch_bird
  [ ! -e "$R/ipv6" ] || bare=$(say "$touched" | while IFS= read -r link; do has_ipv6 "$link" || say "$link"; done)
  persisted_of
  if [ "$1" != armed ] && [ "$persisted" = no ]; then each_item adopt_saved_trial && persisted_of; fi
  # A host that booted from its old files has nothing to roll back.
  case $1:$rebooted:$persisted in confirmed:yes:no) lasts || booted_with_later || set -- armed ;; confirmed:yes:failed) set -- partly ;; esac
  if ! is_guarded && has_booted_old_files; then set -- armed; fi
  [ "$rebooted" = no ] || [ "$persisted" = no ] || is_guarded || { say "$boot" >"$R/goal-boot"; } 2>/dev/null
  [ -z "$unwritable" ] || set -- partly # an earlier attempt could not have been recorded
  # A guarded change has not begun before the last part of the state is saved.
  if is_guarded; then [ "$1" != armed ] && [ -e "$R/leases-before" ] && undo || set -- armed; fi
  [ "$1" = armed ] || ! is_guarded || restore_saved_held
  [ "$1" = armed ] || is_guarded || find_others || {
    [ "$1" != switched ] || each_line "$R/revert" try_line
    fail 'the network cannot be read, because no process can be started'
  }
  [ "$1" = armed ] || borrow_links
  case $1 in
    armed) ;;
    switched | confirmed)
      [ ! -s "$R/persist" ] || (set +f && set -- "${R%-p[0-9]*}"-p*/forward "${R%-p[0-9]*}"-p*/revert && set -f && hide_ports "$@") 2>/dev/null
      run_lines "$R/revert" && ipv6_back && settled || level=2 ;;
    *) level=2 ;;
  esac
  [ "$level" = 1 ] || { second_level && { each_line "$R/revert" node_again || problem=$out; }; }
  [ "$level" = 1 ] || each_fact "$touched" own_address_first
  turn_on_kube_vips || complain "the manifest of kube-vip cannot be put back: rename \`/etc/kubernetes/manifests/.pointsman-off.*\`"
  [ "$1" = armed ] || ! is_guarded || finish_undo
  [ -z "$complaints" ] || problem="${problem:+$problem; }$complaints"
  [ "$1" = armed ] || wake_keepalived
  [ "$persisted" = no ] || { unpersist && persisted_is no; } || on_disk=${trouble:-what was written was not restored}
  [ "$1" = armed ] || daemon_back || problem="${problem:+$problem; }$trouble"
  [ "$1" = armed ] || [ -n "$problem" ] || end_as_saved
  wake_bird
  [ -z "$on_disk" ] || problem="${problem:-the live network is restored, but a reboot may reapply the change}; $on_disk"
  [ -z "$unwritable" ] || problem="${problem:+$problem; }the state directory cannot be written"
  # If no process can be started, nothing was restored: fail, so that the rollback timer retries.
  [ -z "$problem" ] || [ "$verb" != expire ] || [ "$(say yes | cat | cat | cat | cat | cat | cat | cat | cat)" = yes ] || fail "$problem"
  if [ -n "$problem" ]; then
    { printf %s "$first_note" >"$R/first-note"; } 2>/dev/null
    if is_guarded; then add_note "$problem"; else note "$problem"; fi
    plan_retry # first, because a timer without systemd ends as soon as it finds nothing to wait for
    become reverting failed
  else
    lost=$lost$(missing "$stay" "$present")
    [ -z "$lost" ] || add_note "settings of other software were lost with the change: $(say "$lost" | sed 's/^..//')"
    note_loaded
    { empty "$R/level.$level"; } 2>/dev/null
    become reverting reverted
    beside_down
    stop_retries
  fi
  await_login
  tend_boot_unit
  to_disk
  # The files are still the old ones. After `revert` the operator decides, who has just reached the host.
  if [ -n "$problem" ] && [ -e "$R/reboots" ] && [ "$rebooted" = no ] && [ "$verb" != revert ]; then
    turn=$(readlink "$R/retry") || turn=0
    ask_for_reboot "${turn%%:*}" >/dev/null 2>&1
  fi
  [ -z "$problem" ] || problem=$problem$retry_note
  [ -z "$problem" ]
}

