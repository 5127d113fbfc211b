# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # the other parts of the program set and read these variables

# --- a rollback that has failed is tried again

# The timer makes the attempts: `expire` fails, systemd or the loop starts it again, and it waits for its turn. That turn is in the
# symbolic link `retry`, as PAUSE:UPTIME:BOOT, because a link needs no free block and a full disk is a likely cause.

# Notes the next attempt at record $R, and sets retry_note.
#
# The rollback of a finished run is not repeated. It may cost the login, and only a controller can test that (see 8-login.sh).
plan_retry() {
  local seconds=10 turn
  if [ -e "$R/login-by" ] || [ -e "$R/recalled" ] || [ -e "$R/outdated" ]; then
    stop_retries
    return
  fi
  if [ "$verb" = revert ]; then remove "$R/reboots"; fi # whoever has just reached the host decides that
  if turn=$(readlink "$R/retry"); then seconds=$(next_pause "${turn%%:*}"); fi
  now
  ln -sf "$seconds:$((up + seconds)):$boot" "$R/retry" 2>/dev/null || return
  if [ "$verb" != expire ]; then
    # If no new timer starts, the old one makes the first attempt, at its deadline.
    renew_program 2>/dev/null && restart_timer "$seconds" "pointsman-${ID}_$$_retry" || return
  fi
  retry_note="; the host tries again in $seconds s"
}
stop_retries() {
  remove "$R/retry" 2>/dev/null
  get "$R/timer" 2>/dev/null && stop_timer "$got"
}
# Holds no lock, so that `revert`, `confirm` and `unlock` need not wait.
wait_for_turn() {
  while state_of && is_retried && seconds_to_retry && [ "$left" -gt 0 ]; do sleep 1; done
}
# A state directory that cannot be written holds neither a lock nor a turn, so the process keeps the pause itself.
retry_unwritten() {
  local seconds="${POINTSMAN_PAUSE:-10}"
  sleep "$seconds"
  POINTSMAN_PAUSE=$(next_pause "$seconds") exec /bin/sh "$0" expire "$ID"
}
# A record leads back to the state after the earlier phases of its run. Once $R is rolled back, the later ones must not go there.
# An attempt that is under way ends first.
outdate_later_retries() {
  local own file
  list "$S/records/${ID%-p[0-9]*}-p[0-9]*/retry"
  [ -n "$paths" ] && get "$R/serial" || return 0
  own=$got
  for file in $paths; do
    if get "${file%/*}/serial" && [ "$got" -gt "$own" ]; then
      (R=${file%/*} && empty "$R/outdated"; lock_by_force; stop_retries)
    fi
  done 2>/dev/null
}
# systemd would start a waiting attempt again and again if its program were gone.
end_retries() {
  is_retried || return 0
  stop_retries
  if [ "$got" != loop ]; then systemctl stop "$got.service" 2>/dev/null; fi
}

# Asks for a reboot after so many seconds of pause. Since systemd 257 a shutdown lock stops root too, and a desktop holds one for good.
# A package manager gets a minute or two to finish.
ask_for_reboot() { # SECONDS
  if ! command -v systemctl >/dev/null; then
    reboot
  elif [ "$1" -lt 60 ]; then
    systemctl --no-block reboot
  else
    systemctl --no-block --ignore-inhibitors reboot
  fi
}
