# --- arming

checked_line() {
  if is_step "$1"; then checked_step "$@"; return; fi
  case $1:$# in
    node-files:2) case $2 in new | old) services=no && empty "$R/node"; return ;; esac ;;
    lease-renew:*) checked_lease_line "$@"; return ;;
    lease-gateway:3) link=$2 && find_script_client; return ;;
    address-wait:3) case $3 in *[!0-9a-f:.]*) ;; *:*) return 0 ;; esac ;;
    cutover-begin:1) return 0 ;;
    cutover-end:*) case $* in */*) ;; *) return 0 ;; esac ;;
    repeat-at-boot:1) services=no && empty "$R/repeats"; return ;;
    own-address-first:2) say "$2" >"$R/own-address-first"; return ;;
    reboot-if-stuck:1) empty "$R/reboots"; return ;;
    start-timeout:2)
      case $2 in 0* | *[!0-9]* | ??????*) trouble="line $n: expected seconds from 1 to 99999, found \`$2\`"; return 1 ;; esac
      say "$2" >"$R/start-timeout"
      return ;;
    ip-batch:*)
      services=no trouble="line $n: expected \`ip\` commands with plain arguments, each followed by \`;\`, found \`$*\`"
      case " $* " in *[!A-Za-z0-9\ \;:./_@+-]* | *[!\ ]\;* | *\;[!\ ]*) return 1 ;; *' ; ') ;; *) return 1 ;; esac
      each_of_batch checked_line "$@" && trouble=''
      return ;;
  esac
  case $*:${4:-} in "ip -6 addr"*:?* | "ip -6 route "*:?* | "ip -6 rule "*:?* | "ip -6 neigh"*:?*) shift 2 && set -- ip "$@" ;; esac
  case $1:${2:-}:${3:-} in
    ip:addr:?* | ip:address:?* | ip:link:?* | ip:route:?* | ip:rule:?* | ip:neigh:?* | ip:neighbour:?*) services=no ;;
    bridge:fdb:?* | bridge:vlan:?* | bridge:link:?*) services=no && say without-local >"$R/bridges" ;;
    sysctl:-w:net[./]*=*)
      services=no
      sysctl_path "${3%%=*}" || { link=${3#net.ipv[46].conf.}; [ "$link" != "$3" ] && grep -q "^ip${TAB}link${TAB}add$TAB" "$R/forward" "$R/revert"; } ||
        { trouble="line $n: there is no sysctl \`${3%%=*}\`"; return 1; } ;;
    service-stop:[A-Za-z0-9]*: | service-start:[A-Za-z0-9]*:)
      case $2 in *[!A-Za-z0-9:_.@-]*) trouble="line $n: \`$2\` is not a unit name"; return 1 ;; esac
      command -v systemctl >/dev/null || { trouble="line $n: services need systemd, but systemctl was not found"; return 1; }
      ! systemctl is-active -q "$2" || within "$2" "$(cat "$R/units")" || say "$2" >>"$R/units"
      return 0 ;;
    *) trouble="line $n: expected \`ip\`, \`bridge\`, \`sysctl\`, \`service-stop\` or \`service-start\` with arguments, found \`$*\`"; return 1 ;;
  esac
  command -v "$1" >/dev/null || [ "$1" = sysctl ] || { trouble="line $n: there is no program \`$1\`"; return 1; }
  if needs_iproute2 "$*" && ! has_iproute2; then
    trouble="line $n: the \`ip\` of busybox cannot run \`$*\`: install iproute2 (on OpenWrt: ip-full)"
    return 1
  fi
  case $1:$2:${4:-} in ip:link:dev | ip:link:link | ip:link:name | ip:link:type) ;; ip:link:?*) say "$4" >>"$R/links" ;; esac
  case $1:$2:${3:-}:${6:-}:${8:-} in
    ip:link:set:type:fdb_flush) ;;
    ip:link:set:type:?* | ip:link:set:txqueuelen:* | ip:link:set:group:* | ip:link:set:alias:* | ip:link:set:promisc:* | ip:link:set:allmulticast:*)
      has_iproute2 || { trouble="line $n: busybox's \`ip\` cannot set options of an interface: install iproute2 (\`ip-full\`)"; return 1; }
      say "$5$TAB${8:-$6}" >>"$R/options" ;;
  esac
  last='' has_dev='' has_via='' first=$1:$2
  shift 3
  for word; do
    case $last in dev) has_dev=1 ;; via) has_via=1 ;; address) [ "$first" != ip:link ] || empty "$R/macs" ;; esac
    case $last in dev | master | name | link) say "$word" >>"$R/links" ;; esac
    case $word in 0.0.0.0/0 | ::/0) say default ;; *) say "${word%/32}" ;; esac >>"$R/words"
    last=$word
  done
  # Only the kernel knows which link such a gateway is on.
  [ "$first:$has_dev:$has_via" != ip:route::1 ] || ip -o link show | while read -r _ link _; do link=${link%:} && say "${link%%@*}"; done >>"$R/links"
}
# Whether command $1 has a word that busybox rejects (networking/libiproute).
needs_iproute2() {
  local word words
  case $1 in
    'ip neigh'*) words='replace add proxy' ;;
    'ip link '*) words='fdb_flush vxlan' ;;
    'ip addr'*) words='preferred_lft metric' ;;
    'ip route '*) words='nexthop initcwnd initrwnd' ;;
    'ip rule '*) words='not oif ipproto sport dport uidrange l3mdev' ;;
    *) return 1 ;;
  esac
  for word in $words; do
    case "$1 " in *" $word "*) return 0 ;; esac
  done
  return 1
}
# A bridge whose last port has left has an address of zeros, which no command can give it again (net/bridge/br_stp_if.c).
touches_blank_mac() {
  local link
  while IFS= read -r link; do
    case $(ip -o link show dev "$link" 2>/dev/null) in *'link/ether 00:00:00:00:00:00'*) return 0 ;; esac
  done <"$R/touched"
  return 1
}
is_path() {
  case $target in [!/]* | *\\* | *//* | */../* | */./* | */.. | */. | */) trouble="\`$target\` is not the path of a file"; return 1 ;; esac
  [ "$(plain "$target")" = "$target" ] || { trouble="\`$target\` is not the path of a file"; return 1; }
}
# systemd reads /etc/sysctl.conf only through a link in sysctl.d, which Debian 13 no longer has.
is_read_at_boot() {
  local conf
  if [ "$kind:$target" != file:/etc/sysctl.conf ] || ! is_own_systemd; then return 0; fi
  list '/etc/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf /lib/sysctl.d/*.conf'
  for conf in $paths; do
    if [ "$(readlink -f "$conf")" = "$target" ]; then return 0; fi
  done
  trouble="this host does not read \`$target\` at boot: use a file in /etc/sysctl.d,"
  trouble="$trouble or run \`ln -s ../sysctl.conf /etc/sysctl.d/99-sysctl.conf\` there"
  return 1
}
checked_item() {
  case $kind in
    file*)
      is_path && grants_nothing && is_read_at_boot || return
      case $kind:$was in file:- | file-delete:[0-9a-f]* | file:[0-9a-f]*) ;; *) trouble="persist line $n is not an item"; return 1 ;; esac
      [ "$kind" = file-delete ] || { [ "${text%/*}" = "$R" ] && [ -f "$text" ]; } || { trouble="the new content of \`$target\` was not uploaded"; return 1; }
      with_secrets && is_not_hidden && beside_up ;;
    nixos-system)
      is_system "$target" || return
      readlink -f "$PROFILE" >"$R/old-system" && readlink "$PROFILE" | sed -n 's/^system-\([0-9][0-9]*\)-link$/\1/p' >"$R/generation" && [ -s "$R/generation" ] ||
        { trouble="\`$PROFILE\` has no generation to roll back to"; return 1; }
      has_room || return
      mkdir -p "$S/gc"
      trouble=$(nix-store --realise "$target" --add-root "$S/gc/$ID-new" --indirect 2>&1 >/dev/null &&
        nix-store --realise "$(cat "$R/old-system")" --add-root "$S/gc/$ID-old" --indirect 2>&1 >/dev/null) || return ;;
    guarded) is_guarded || { trouble='the guarded change was not uploaded'; return 1; } ;;
    check)
      is_checking_tool "$target" || { trouble="there is no check \`$target\`"; return 1; }
      if [ "$target" = ifupdown2 ] && ifquery --help 2>/dev/null | grep -q -e --check; then
        failing >"$R/failing"
        list_stanzas >"$R/stanzas"
      fi
      can_reapply && unchanged ;;
    *) trouble="persist line $n: expected \`file\`, \`file-delete\`, \`nixos-system\` or \`check\`, found \`$kind\`"; return 1 ;;
  esac
}
disarm() { # cleans up after an incomplete `arm`
  R=$S/arming.$1
  [ -d "$R" ] || return 0
  ID=$1
  get "$R/timer" 2>/dev/null && stop_timer "$got"
  [ ! -e "$R/persist" ] || beside_down
  rm -rf "$R" "$S/gc/$ID-new" "$S/gc/$ID-old"
}
give_up() { rm -rf "$S/staged/$ID"; refuse "$@"; } # final: a retry must upload everything again
begin_arming() {
  local other
  lock "$S"
  for other in $(names "$S" arming.); do (disarm "$other"); done
  command -v sha256sum >/dev/null || give_up 'sha256sum is missing: it is needed to detect changed files'
  command -v awk >/dev/null || give_up 'awk is missing: it is needed to save the network state'
  keep_scripts
}
# The subcommand: would `arm` accept what is staged? It prepares the record in the same way, and then discards it.
armable() {
  local accepted=yes why
  begin_arming
  seconds=1
  R=$S/arming.$ID
  mv "$S/staged/$ID" "$R" 2>/dev/null || refuse "nothing was uploaded for $ID"
  prepare 2>/dev/null || accepted=no
  why=${trouble#line *: } # the lines of all phases are staged together
  disarm "$ID"
  if [ "$accepted" = no ]; then refuse "${why:-the state directory \`$S\` cannot be written: no space, or read-only}"; fi
  say "armable $ID"
}
arm() {
  begin_arming
  R=$S/records/$ID
  if state_of; then
    settle_boot
    case $state in armed | switching | switched) give_up 'already armed' ;; *) give_up "record $ID is $state" ;; esac
  fi
  claim=$(readlink "$S/claim" 2>/dev/null) && case $ID in "$claim"-*) ;; *) rm -rf "$S/staged/$ID"; refuse_claimed "$claim" ;; esac
  [ -f "$S/staged/$ID/forward" ] && [ -f "$S/staged/$ID/revert" ] || refuse "nothing was uploaded for $ID: expected at least \`forward\` and \`revert\`"
  R=$S/arming.$ID
  mv "$S/staged/$ID" "$R" 2>/dev/null || refuse "the state directory \`$S\` cannot be written"
  prepare 2>/dev/null || { why=$trouble && disarm "$ID" && refuse "${why:-the state directory \`$S\` cannot be written: no space, or read-only}; nothing was changed"; }
  deadline_of
  trouble=$(start_timer "$R" "pointsman-$ID" "$deadline" 2>&1) || { disarm "$ID" && refuse "the rollback timer failed to start: $trouble; nothing was changed"; }
  mv "$R" "$S/records/$ID" || { disarm "$ID" && refuse 'the record cannot be written; nothing was changed'; }
  R=$S/records/$ID
  timer_lives || { disarm_record && refuse 'the rollback timer is not running; nothing was changed'; }
  to_disk
  say "armed $ID deadline $deadline boot $boot"
}
disarm_record() { mv "$R" "$S/arming.$ID" && disarm "$ID"; }
prepare() {
  trouble='' services=yes
  for file in persist keep units words links own-only pod-routes signed-routes persisted.no; do printf '' >>"$R/$file" || return; done
  cp "$0" "$R/program" && same_text "$0" "$R/program" || return
  last=0
  list "$S/[rh]*/*/serial" # of records and history
  for file in $paths; do get "$file" && [ "$got" -gt "$last" ] && last=$got; done
  say $((last + 1)) >"$R/serial" || return
  say "$boot" >"$R/boot" && now && say $((up + seconds)) >"$R/deadline" || return
  each_line "$R/forward" checked_line && each_line "$R/revert" checked_line || return
  [ ! -s "$R/persist" ] || services=no
  say "$services" >"$R/services" || return
  trouble=$(new=$R/forward && for other in $(names "$S/records" ''); do rival "$other" "$new"; done)
  if [ "$verb" = armable ]; then trouble=''; fi # pre-flight names unfinished records by itself
  [ -z "$trouble" ] || return
  ! is_guarded || prepare_guarded || return
  sort -u "$R/links" | while IFS= read -r link; do is_cni "$link" || say "$link"; done >"$R/touched"
  ! is_guarded || say lo >>"$R/touched"
  if [ -e "$R/macs" ] && touches_blank_mac; then rm -f "$R/macs"; fi
  scope_of
  fixed_neighbours >"$R/neighbours" || return
  while IFS= read -r link; do ipv6_settings "$link"; done <"$R/touched" >"$R/ipv6" || return
  each_item checked_item || return
  if [ "$verb" = armable ]; then return 0; fi
  for tries in 1 2 3 4 5; do # the network of a busy host may change while it is read
    trouble='the network changed while it was read'
    view >"$R/before" && before=$facts && read_view && [ "$facts" = "$before" ] && trouble='' && break
  done
  [ -z "$trouble" ] || return
  empty "$R/state.armed"
}
# Reports a conflict with an active record of the same kind. Services are stopped in separate records while the network changes,
# and those conflict only over the same unit. $2: the commands of the new record.
rival() {
  ID=$1 R=$S/records/$1
  state_of || return
  settle_boot
  [ "$services" = no ] || [ ! -s "${2:-}" ] || grep -qxFf "$2" "$R/forward" || return 0
  ! over && [ "$(cat "$R/services")" = "$services" ] && say "record $ID is $state: revert or confirm it first"
}

