# --- subcommands

switch() {
  lock "$R"
  open_record
  [ "$state" != switched ] || { as_switched || refuse "$trouble"; say "switched $ID" && say 'note already'; return; }
  [ "$state:$rebooted" = armed:no ] || refuse "record $ID is $state"
  timer_lives || refuse "the rollback timer of $ID is not running; nothing was changed"
  now
  [ "$up" -lt "$deadline" ] || refuse "the rollback timer of $ID has expired; nothing was changed"
  spare_from_networkd
  hide_ports "$R/forward" "$R/revert"
  ! is_guarded || { touched=$({ say "$touched" && own_links; } | sort -u) && save_state before && save_held && store touched "$touched"; } || refuse "$trouble; nothing was changed"
  save_view before && before=$facts # differences since `arm` are not part of the change
  become armed switching || refuse "record $ID is no longer armed"
  ! writes_early || to_disk
  watch_bird
  if out='the unit for the next boot cannot be written' && tend_boot_unit &&
    out='NetworkManager failed to restart' && borrow_links && run_lines "$R/forward" &&
    out='the manifest of kube-vip cannot be put back' && turn_on_kube_vips; then
    wake_keepalived
    # Save first: the daemon takes a while, and other software's additions meanwhile are not part of the change.
    trouble='the state directory cannot be written: no space, or read-only'
    save_view after && tell_daemon lay_trial && { ! is_guarded || activate; } && trouble=''
    wake_bird
    out=$trouble # discard warnings of the last command, such as systemctl's about a unit that changed on disk
  fi
  if [ -z "${out:-}" ]; then
    [ -z "$tried" ] || { say "$tried" >"$R/tried"; } 2>/dev/null
    become switching switched || fail 'the rollback timer has reverted the change'
    say "switched $ID"
    return
  fi
  why=$out
  [ -e "$R/loaded" ] || note "$why" # the answer may be lost
  save_view after
  become switching reverting || fail "$why; the rollback timer will revert the change"
  take_back switching || fail "$why; rollback failed: $problem"
  fail "$why; rolled back"
}
confirm() {
  lock "$R"
  open_record
  if is_retried && [ -z "$by" ]; then # whoever repairs the host at its console must not be disturbed
    stop_retries
    tend_boot_unit
    refuse "record $ID is failed, and its rollback is no longer tried again: run \`revert $ID\` or \`unlock\` once the host is repaired"
  fi
  if [ "$state" != confirmed ]; then
    [ "$state:$rebooted" = switched:no ] || refuse "record $ID is $state$([ "$rebooted" = no ] || say ': the host has rebooted')"
    now
    [ "$up" -lt "$deadline" ] || refuse "the rollback timer of $ID has expired: the host is rolling back"
    each_item unchanged || refuse "$trouble"
    as_switched || refuse "$trouble"
    keep_what_came || refuse "the state directory \`$S\` cannot be written: no space, or read-only"
    become switched confirmed || refuse 'the rollback timer has reverted the change'
    to_disk
    get "$R/timer" && stop_timer "$got"
  fi
  [ "$rebooted" = no ] || over || refuse "record $ID is confirmed, but the host rebooted before all files were written"
  persisted_of
  [ "$persisted" = yes ] || persist || fail "confirmed, but not written to disk: $trouble"
  tend_boot_unit || fail "confirmed, but not written to disk: \`$UNITS\` cannot be written"
  persisted_of
  say "confirmed $ID persisted $persisted"
  [ -z "$unchecked" ] || say "note unchecked$unchecked"
}
revert() { # [SECONDS for a new login]
  [ -d "$S/arming.$ID" ] && lock "$S" && (disarm "$ID")
  [ -d "$R" ] || recall_it
  state_of || refuse "no record \`$ID\` on this host"
  lock_by_force
  open_record
  end_trial_boot
  if [ -n "$1" ]; then guard_login "$1"; else forget_login; fi
  if [ "$state" = confirmed ] && [ -e "$R/recalled" ] && ! is_guarded; then accept_later_changes; fi
  while [ "$state" != reverted ]; do
    from=$state
    [ "$from" != confirmed ] || ! is_guarded || empty "$R/was-confirmed"
    [ "$from" = reverting ] || become "$from" reverting || { state_of; continue; }
    take_back "$from" || fail "$problem"
  done
  level=1
  [ ! -e "$R/level.2" ] || level=2
  say "reverted $ID level $level"
}
# A rollback has priority: it kills a hung holder, and continues without the lock if nothing can be written.
lock_by_force() {
  L=$R
  now
  begun=$up
  while :; do
    try_lock && { heard && return; }
    [ $? = 1 ] || { unwritable=1; return; }
    state_of
    case $verb:$state in expire:confirmed | expire:reverted) exit 0 ;; expire:failed) is_retried || exit 0 ;; esac
    case $work:$state in switch:switching) patience=0 ;; revert:* | expire:* | *:reverting) patience=60 ;; *) patience=5 ;; esac
    [ "$patience" != 60 ] || [ ! -e "$R/node" ] || patience=320 # it may wait for the start of a node
    [ "$patience" -lt 60 ] || ! is_guarded || patience=$((patience + 2 * $(time_limit)))
    now
    [ $((up - begun)) -lt "$patience" ] || at_whole || {
      kill_tree "$holder"
      [ ! -e "$R/lent.$holder" ] || each_line "$R/lent.$holder" add_back
      begun=$up
    }
    pause
  done
}
# Called by the rollback timer. An earlier `confirm` has already changed the state, and an extended deadline has its own timer.
expire() {
  wait_for_turn
  state_of || exit 0
  settle_boot
  now
  # A timer that fired slightly early would not fire again.
  while case $(($(cat "$R/deadline") - up)) in 1 | 2 | 3) ;; *) false ;; esac; do pause; now; done
  [ "$up" -ge "$(cat "$R/deadline")" ] || exit 0
  lock_by_force
  open_record
  [ "$up" -ge "$deadline" ] || exit 0
  [ ! -e "$R/outdated" ] || exit 0
  if is_retried && seconds_to_retry && [ "$left" -gt 0 ]; then fail 'another attempt has just failed'; fi
  while :; do
    from=$state
    case $from in armed | switching | switched | reverting) ;; *) is_retried || { apply_again; exit 0; } ;; esac
    [ "$from" = reverting ] || become "$from" reverting || { state_of; continue; }
    if [ ! -s "$R/note" ] || { [ "$from" != reverting ] && [ "$from" != failed ] && ! is_guarded; }; then note 'the rollback timer expired'; fi
    take_back "$from" && continue
    if [ -n "$unwritable" ]; then retry_unwritten; fi
    fail "$problem"
  done
}
watch() {
  cd /
  { say -1000 >/proc/self/oom_score_adj; } 2>/dev/null
  start_of $$
  ln -s "$$:$start" "${0%/*}/loop" 2>/dev/null || [ "$(readlink "${0%/*}/loop")" = "$$:$start" ] || exit 4
  while :; do
    if ! state_of && [ ! -d "$S/arming.$ID" ]; then state_of || exit 0; fi
    case $state in '' | armed | switching | switched | reverting) ;; *) awaits_login || is_retried || exit 0 ;; esac
    if [ -n "$state" ]; then
      now
      deadline_of
      [ "$up" -lt "$deadline" ] || /bin/sh "$R/program" expire "$ID" || sleep 5
    fi
    sleep 1
  done
}
extend() {
  open_record
  case $state in armed | switching | switched) ;; *) refuse "record $ID is $state" ;; esac
  restart_timer "$1" "pointsman-${ID}_$$" || refuse "$trouble; the old one still applies"
  state_of
  case $state in armed | switching | switched) ;; *) refuse "record $ID is $state" ;; esac
  say "extended $ID deadline $((up + $1)) boot $boot"
}
restart_timer() { # SECONDS UNIT
  local old=''
  now
  if ! timer_lives || [ "$timer" != loop ]; then
    old=$timer
    trouble=$(start_timer "$R" "$2" $((up + $1)) 2>&1) || { trouble="the new rollback timer failed to start: $trouble"; return 1; }
  fi
  store deadline $((up + $1)) || { trouble='the new deadline cannot be written'; return 1; }
  [ -z "$old" ] || stop_timer "$old"
}
# allow START [ACTIVATION]: replaces the time limits of a record, also of a released one.
allow() {
  for word; do case $word in '' | 0* | *[!0-9]* | ???????*) usage "expected seconds, found \`$word\`" ;; esac; done
  [ -d "$R" ] || R=$S/history/$ID
  [ -d "$R" ] || refuse "no record \`$ID\` on this host"
  for name in start ${2:+activation}; do
    { say "$1" >"$R/timeout.new" && mv -f "$R/timeout.new" "$R/$name-timeout"; } 2>/dev/null || refuse 'the new limit cannot be written'
    shift
  done
  say "allowed $ID"
}
# The subcommand that prints what `uninstall` would destroy: `rollback RECORD`, `snapshot FILE` and `edit FILE`.
kept() {
  local place name
  for place in records history; do
    for name in $(names "$S/$place" ''); do
      if [ -e "$S/$place/$name/state.confirmed" ]; then say "rollback $name"; fi
      if [ -e "$ETCD_SNAPSHOTS/$name.db" ]; then say "snapshot $ETCD_SNAPSHOTS/$name.db"; fi
    done
  done
  for name in $(names "$S/staged" by-hand.); do # its `revert` leaves only `finished`
    if names "$S/staged/by-hand.$name" '' | grep -qvx finished; then say "rollback ${name%%.*}"; fi
  done
  for name in $(names "$S/edits" ''); do say "edit $S/edits/$name"; done
}
# The files that keep a NixOS host on its new network until it reboots are part of that network, and stay.
uninstall() {
  lock "$S"
  claim=$(readlink "$S/claim" 2>/dev/null) && refuse_claimed "$claim"
  for other in $(names "$S" arming.); do (disarm "$other"); done
  for ID in $(names "$S/records" ''); do
    R=$S/records/$ID
    state_of || continue
    settle_boot
    over || refuse "record $ID is $state: revert or confirm it first"
    beside_down
  done
  [ -z "$(boot_duties)" ] || refuse 'an unfinished change needs its records to survive a reboot: resume it or roll it back first'
  for ID in $(names "$S/records" ''); do drop_record "$S/records/$ID"; done
  for ID in $(names "$S/history" ''); do drop_record "$S/history/$ID"; done
  rm -rf "$S/records" "$S/staged" "$S/history" "$S/runs" "$S/edits" "$S/gc" "$S/claims" "$S/pointsman-host"
  for suffix in $(names "$S" lock.); do rm -f "$S/lock.$suffix"; done
  rmdir "$S" 2>/dev/null
  say uninstalled
  ! drop_keeping || say note 'networkd was not reloaded; its next reload removes the addresses and routes of other software, unless its files set KeepConfiguration='
}
flush() {
  ip -o link show | while read -r _ link _; do
    link=${link%:}
    is_cni "${link%%@*}" && continue
    flush_neighbours ip neigh flush dev "${link%%@*}" >/dev/null || exit 1
  done && ip route flush cache >/dev/null 2>&1 || fail 'the caches cannot be flushed'
  flush_ipv6_routes
  say flushed
}

