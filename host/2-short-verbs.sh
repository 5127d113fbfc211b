# --- subcommands that need only records and locks

status() {
  now
  [ -h "$S/claim" ] && claim=$(readlink "$S/claim" 2>/dev/null) || claim=-
  say 'host pointsman-host 2' && say "boot $boot" && say "uptime $up" && say "claim $claim"
  for ID in $(by_age n "$S/records"); do
    R=$S/records/$ID
    state_of || continue
    settle_boot
    persisted_of
    note='' left=-
    [ ! -s "$R/note" ] || note=$(plain "$(cat "$R/note" 2>/dev/null)")
    [ "$state" != reverted ] || [ ! -e "$R/has-loaded" ] || note="[loaded] $note"
    case $state in
      armed | switching | switched | reverting)
        L=$R at_work=''
        [ "$state" != reverting ] || ! held || at_work=1 persisted=no
        if timer_lives; then
          deadline_of && left=$((${deadline:-0} - up))
          [ "$state" != reverting ] || [ -n "$at_work" ] || note="[stalled] ${note:+$note; }the rollback was interrupted"
        elif [ -z "$at_work" ]; then
          note="${note:+$note; }the rollback timer is not running: revert manually"
          note="[no-timer] $note" # inside the note: earlier controllers reject any other line or field
        fi ;;
      confirmed)
        L=$R
        if [ "$persisted" != yes ] && held; then
          persisted=no
        elif ! over; then
          persisted=failed note=${note:-'not fully written to disk: confirm again, or revert'}
        fi ;;
      *)
        if is_retried && timer_lives; then
          seconds_to_retry
        elif awaits_login && timer_lives; then
          deadline_of && left=$((deadline - up))
        fi ;;
    esac
    ! at_whole || note='the boot configuration is being written, which may take minutes'
    say "record $ID $state rebooted $rebooted left $left persisted $persisted note${note:+ $note}"
  done
}
# Claims the host for run $ID and controller $by. $*: the controllers of the same run that it replaces, or `any`.
claim() {
  lock "$S/claims"
  last=$(readlink "$S/claims/last") || last=''
  case $last in
    "$ID@"*) case " $by $* " in '  '* | *" ${last#*@} "* | *' any '*) ;; *) refuse_taken_over "$last" ;; esac ;;
  esac
  # A symlink and its content are created atomically.
  ln -s "$ID" "$S/claim" 2>/dev/null || [ "$(readlink "$S/claim")" = "$ID" ] || {
    [ ! -h "$S/claim" ] || refuse_claimed "$(readlink "$S/claim")"
    refuse "the state directory \`$S\` cannot be written: no space, or read-only"
  }
  if [ -n "$by" ]; then
    remove "$S/claims/new"
    { ln -s "$ID@$by" "$S/claims/new" && mv -f "$S/claims/new" "$S/claims/last"; } 2>/dev/null || refuse "the state directory \`$S\` cannot be written"
  fi
  take_copy
  say "claimed $ID"
}
unclaim() {
  lock "$S/claims"
  claim=$(readlink "$S/claim" 2>/dev/null) || claim=$ID
  [ "$claim" = "$ID" ] || refuse_claimed "$claim"
  if [ -e "$S/trial-boot/state.switched" ] || [ -e "$S/trial-boot/state.reverting" ]; then
    refuse "the timer of a trial boot is running: resume run $ID, or roll it back"
  fi
  [ ! -d "$S/trial-boot" ] || rm -rf "$S/trial-boot"
  rm -f "$S/claim" || refuse "the state directory \`$S\` cannot be written"
  for suffix in $(names "$S/staged" "$ID-"); do rm -rf "$S/staged/$ID-$suffix"; done # sent, and never armed
  for suffix in $(names "$ETCD_SNAPSHOTS" "$ID-"); do # saved for a phase that never began
    [ -d "$S/records/$ID-${suffix%.db}" ] || [ -d "$S/history/$ID-${suffix%.db}" ] || rm -f "$ETCD_SNAPSHOTS/$ID-$suffix"
  done
  say "unclaimed $ID"
}
stage() { # NAME [SHA256], `all`, or `text` [SYSTEM]
  if [ "$1" = text ]; then shift && stage_text "$@"; return; fi
  [ "$1:$#" = all:1 ] || checked_name "$1"
  [ ! -d "$R" ] || { open_record && refuse "record $ID is $state"; }
  [ "$1" != all ] || { stage_all; return; }
  trouble=$({ [ -d "$S/staged/$ID" ] || mkdir -p "$S/staged/$ID" && cat >"$S/staged/$ID/$1.new" && mv -f "$S/staged/$ID/$1.new" "$S/staged/$ID/$1"; } 2>&1) ||
    { rm -f "$S/staged/$ID/$1.new" && refuse "cannot save the upload: $trouble"; }
  sum_of "$S/staged/$ID/$1"
  [ "${2:-$s}" = "$s" ] || { rm -f "$S/staged/$ID/$1" && refuse "the upload is corrupt: expected SHA-256 \`$2\`, found \`$s\`"; }
  say "staged $ID $1 $s"
}
# Reads lines of NAME and a text for `printf %b`, up to the line `end`. Only a complete upload can be armed.
stage_all() {
  upload=$S/staged/$ID.$$
  mkdir "$upload" 2>/dev/null && while IFS=$TAB read -r name text; do
    if [ "$name" = end ]; then
      { [ ! -e "$S/staged/$ID" ] || rm -rf "$S/staged/$ID"; } && mv "$upload" "$S/staged/$ID" && say "staged $ID all" && return
      break
    fi
    checked_name "$name"
    printf %b "$text" >"$upload/$name" || break
  done
  rm -rf "$upload"
  refuse 'the upload is incomplete, or cannot be saved'
}
checked_name() {
  case $1 in
    forward | revert | persist | keep | guarded | file-[1-9] | file-[1-9][0-9] | file-[1-9][0-9][0-9]) ;;
    *) usage "expected forward, revert, persist, keep, guarded or file-N, found \`$1\`" ;;
  esac
}
release() {
  lock "$S"
  [ -d "$R" ] || { [ ! -d "$S/history/$ID" ] || { say "released $ID" && return; }; refuse "no record \`$ID\` on this host"; }
  open_record
  over || refuse "record $ID is $state, $([ "$state" = confirmed ] && say 'but not fully written to disk' || say 'and not finished'): confirm or revert it"
  to_history
  say "released $ID"
}
to_history() {
  local other
  beside_down
  rm -f "$S/gc/$ID-new" "$S/gc/$ID-old" "$R/program" # its rollback timer has ended, and routers have little space
  [ ! -e "$S/history/$ID" ] || rm -rf "$S/history/$ID"
  mv "$R" "$S/history/$ID" || refuse "the state directory \`$S\` cannot be written"
  list "$S/history/*" && set -- $paths
  [ $# -le 20 ] || by_age nr "$S/history" | tail -n +21 | while IFS= read -r other; do drop_record "$S/history/$other"; done
}

