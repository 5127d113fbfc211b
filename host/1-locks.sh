# --- processes and locks

# Sets start and parent for a live process. PIDs are reused, but a PID with its start time is unique.
start_of() {
  { read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 1
  case $stat in *') '*) ;; *) return 1 ;; esac
  set -- ${stat##*') '}
  parent=$2 start=${20}
  [ "$1" != Z ]
}
alive() { start_of "$1" && [ "$start" = "$2" ]; }

# Kills a process and its descendants, and waits until it is gone. Parents are stopped first, so that they cannot fork.
kill_tree() {
  kill -STOP "$1" 2>/dev/null
  for p in $(names /proc ''); do
    case $p in *[!0-9]*) continue ;; esac
    if start_of "$p" && [ "$parent" = "$1" ]; then kill_tree "$p"; fi
  done
  kill -9 "$1" 2>/dev/null
  tries=0
  while start_of "$1" && [ "$tries" -lt 20 ]; do tries=$((tries + 1)); pause; done
}
end_after() { # SECONDS PID START
  now
  end=$((up + $1))
  while alive "$2" "$3"; do now && if [ "$up" -gt "$end" ]; then kill_tree "$2"; else sleep 1; fi; done
}

# The lock of directory $L is its highest lock.N, a symlink to the holder's PID:START:BOOT:COMMAND. A symlink is created atomically and
# needs no free block on a full disk. The lock is released when its holder dies. The highest one is never removed, so N only grows.
held() {
  top=0
  list "$L/lock.*"
  for lock_path in $paths; do [ "${lock_path##*.}" -le "$top" ] || top=${lock_path##*.}; done
  [ -n "$paths" ] || { holder='' && return 1; }
  holder=$(readlink "$L/lock.$top" 2>/dev/null) || return 1
  IFS=:
  set -- $holder
  IFS=$SPACES
  holder=$1 work=$4
  [ "$3" = "$boot" ] && alive "$1" "$2"
}
try_lock() { # 1: another process holds it; 2: it cannot be written
  if held && ! overtakes; then [ "$holder" = $$ ]; return; fi
  mine=$((top + 1))
  start_of $$
  if ! ln -s "$$:$start:$boot:$verb" "$L/lock.$mine" 2>/dev/null; then
    [ -h "$L/lock.$mine" ] || return 2
    held # find the winner: the previous holder is dead, and its PID may have been reused
    return 1
  fi
  list "$L/lock.*"
  for lock_path in $paths; do # with a stale listing, we may have recreated an old number
    [ "${lock_path##*.}" -le "$mine" ] || { rm -f "$L/lock.$mine"; held; return 1; }
  done
  for lock_path in $paths; do [ "${lock_path##*.}" -ge "$mine" ] || rm -f "$lock_path"; done
}
lock() { # in directory $1, within 5 s
  L=$1
  [ -d "$L" ] || [ "$L" != "$R" ] || refuse "no record \`$ID\` on this host"
  now
  until=$((up + 5))
  while :; do
    try_lock && { heard && return; }
    [ $? = 1 ] || refuse "the state directory \`$S\` cannot be written: no space, or read-only"
    now
    [ "$up" -lt "$until" ] || at_whole || { reason busy; refuse "busy: process $holder is working on this change; try again, or use \`revert\`, which does not wait"; }
    pause
  done
}
# Some work must not be interrupted: a half-written boot loader may not boot. The symlink `whole` names the worker, which is never killed. A
# rollback takes over its lock, restores the kernel state at once, and waits for it before restoring files. The worker then sees that it has
# lost the lock, and stops.
at_whole() {
  [ -h "$R/whole" ] && worker=$(readlink "$R/whole" 2>/dev/null) && [ "${worker#*:*:}" = "$boot" ] || return
  worker=${worker%:*}
  alive "${worker%:*}" "${worker#*:}" && [ "${worker%:*}" != $$ ]
}
overtakes() { [ "$verb:$work" = revert:confirm ] && at_whole && [ "${worker%:*}" = "$holder" ]; }
whole() {
  while at_whole; do pause; done
  start_of $$
  rm -f "$R/whole" 2>/dev/null
  ln -s "$$:$start:$boot" "$R/whole" 2>/dev/null || [ -n "$unwritable" ] || { trouble="the state directory \`$S\` cannot be written"; return 1; }
  trouble=$("$@" 2>&1)
  code=$?
  rm -f "$R/whole" 2>/dev/null
  [ -n "$unwritable" ] || { held && [ "$holder" = $$ ]; } || fail 'a rollback is in progress'
  return "$code"
}
# Such work must outlive the caller's session, controller and timeout. The command for record $1 therefore runs in its own unit or session,
# and the caller only waits for the answer. The same goes for files and daemons, which a slow disk or a busy host can delay, and
# for every rollback. A short one only gets a session, so that it does not depend on systemd.
apart() {
  local is_long=''
  [ -z "${POINTSMAN_APART:-}" ] || return 0
  if is_openwrt || takes_long; then # on a router, any command may outlast a request
    is_long=1
  elif [ "$verb" != revert ]; then
    return 0
  fi
  POINTSMAN_APART=1 POINTSMAN_STATE=$S
  export POINTSMAN_APART POINTSMAN_STATE
  set -- "$0" "$verb" "$@"
  if [ -n "$is_long" ] && has_systemd; then
    # A shutdown waits for it too, because SIGCONT does not kill.
    set -- systemd-run --quiet --collect --pipe --wait --unit="pointsman-$ID-$verb-$$" -p KillSignal=SIGCONT -p TimeoutStopSec=15min \
      -p IgnoreOnIsolate=yes --setenv=POINTSMAN_APART=1 --setenv=POINTSMAN_STATE="$S" --setenv=PATH="$PATH" -- $UNIT_SHELL "$@"
  elif command -v setsid >/dev/null; then
    set -- setsid /bin/sh "$@"
  else
    set -- /bin/sh "$@"
  fi
  out=$({ "$@" </dev/null 2>/dev/null; say $?; } &) # orphaned: without setsid, ending a request kills its process tree
  code=${out##*"$NL"}
  [ "$code" != 1 ] || return 0 # no command exits 1, so it never started
  say "${out%"$NL"*}"
  exit "$code"
}
takes_long() {
  ! is_guarded && [ ! -e "$S/history/$ID/guarded" ] || return 0
  [ -s "$R/persist" ] || [ -s "$S/history/$ID/persist" ] || return
  has_systemd || grep -qs "^nixos-system$TAB" "$R/persist" "$S/history/$ID/persist" || return
  [ "$verb" != switch ] || { [ -e "$R/state.armed" ] && has_systemd && may_restart_daemon; } || return
  [ "$verb" != revert ] || [ ! -e "$S/records/$ID/persisted.no" ]
}
may_restart_daemon() { is_own_network && { persists "nixos-system$TAB" || uses_daemon; }; }
# A run has one controller at a time: the last one to claim the host. `claims/last` records it as RUN@CONTROLLER, even after the host is
# released, so a controller that was suspended meanwhile is rejected. The check is repeated under the lock, so that no claim falls between
# check and action. An operator at the console names no controller and is always accepted. So is any caller if no claim is recorded, as
# after the state directory was lost.
heard() {
  case $verb:$by in claim:* | *:) return ;; esac
  last=$(readlink "$S/claims/last") || return 0
  [ "${last#*@}" = "$by" ] || refuse_taken_over "$last"
}
read_caller() { # NAME[@CONTROLLER]; sets boot, ID and by
  read -r boot </proc/sys/kernel/random/boot_id
  ID=$1 by=''
  case $ID in ?*@?*) by=${ID#*@} ID=${ID%%@*} ;; esac
}
refuse_taken_over() { reason taken-over "$1"; refuse "taken over by $1"; }
refuse_claimed() { reason claimed "$1"; refuse "claimed by $1"; }

