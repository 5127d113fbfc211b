# --- records

# A snapshot of etcd is named after its record, and goes with it, because it holds every Secret of the cluster.
ETCD_SNAPSHOTS=/var/backups/etcd
drop_record() { rm -rf "${1:?}" && rm -f "$ETCD_SNAPSHOTS/${1##*/}.db"; } # directory $1
state_of() { # sets state; scans twice, because the state may change during a scan
  for state in armed switching switched confirmed reverting reverted failed armed switching switched confirmed reverting reverted failed; do
    [ ! -e "$R/state.$state" ] || return 0
  done
  state=''
  return 1
}
become() { # $1 -> $2; fails if another process changed the state
  mv -f "$R/state.$1" "$R/state.$2" 2>/dev/null && { state=$2; return; }
  [ -n "$unwritable" ]
}
persisted_of() { for persisted in no failed yes; do [ ! -e "$R/persisted.$persisted" ] || return 0; done; }
persisted_is() { persisted_of; [ "$persisted" = "$1" ] || mv -f "$R/persisted.$persisted" "$R/persisted.$1"; }
# Syncs each file of record $R. Syncing only the directory saves the names, and leaves new files empty after a power cut (fsync(2)).
to_disk() {
  local file paths
  list "$R/*"
  set --
  for file in $paths; do
    if [ ! -h "$file" ]; then set -- "$@" "$file"; fi
  done
  write_out "$@" "$R" "${R%/*}"
}
# Sets got to saved facts. An earlier version saved a word that `ip` rejects, and mistook all neighbours that busybox lists for proxy entries.
get_saved() {
  got=$(cat "$R/$1") || return
  case $got in *'[detached]'* | *"proxy${TAB}proxy"*) ;; *) return 0 ;; esac
  got=$(sed -e "s/$TAB\[detached\]//" -e "$(has_iproute2 || say "s/proxy${TAB}proxy\$/-${TAB}proxy/")" "$R/$1")
}
saved() { get_saved "$1" && { [ -z "$got" ] || say "$got"; }; }
open_record() { # opens record $ID, allowing for a reboot
  R=$S/records/$ID
  state_of || refuse "no record \`$ID\` on this host"
  settle_boot
  deadline_of
  scope_of
  before='' && get_saved before && before=$got
}
deadline_of() { get "$R/deadline"; deadline=$got; }
scope_of() { get "$R/keep"; keep=$got; get "$R/touched"; touched=$got; }
# A rebooted host was configured from its files. If none was written, it is back in its old state.
settle_boot() {
  rebooted=no
  get "$R/boot"
  [ "$got" != "$boot" ] || return 0
  rebooted=yes
  persisted_of
  case $state:$persisted in
    confirmed:* | reverted:* | *:yes | *:failed) return ;;
  esac
  [ "$state" = armed ] || { ! writes_early && (each_item is_unsaved); } || return 0
  become "$state" reverted && note "rebooted before confirmation and came up with its old config files" && beside_down || :
}
writes_early() { [ -e "$R/node" ] || is_guarded; } # whether the change reaches the disk, or etcd, before it is confirmed
# Someone else may make NetworkManager save a profile during a trial, and so put that on disk; see 6-saved-profiles.sh.
is_unsaved() { case $kind:$target in file*:/etc/netplan/90-NM-*.yaml) sum_of "$target" && [ "$s" = "$was" ] ;; esac; }
awaits_login() { [ -e "$R/login" ] && get "$R/login" && [ "$got" = "$boot" ]; } # see 8-login.sh
is_retried() { [ "$state" = failed ] && [ -h "$R/retry" ]; } # see 7-retry.sh
seconds_to_retry() { # sets left
  local turn
  turn=$(readlink "$R/retry") || return
  turn=${turn#*:} left=0
  now
  if [ "${turn#*:}" = "$boot" ]; then left=$((${turn%%:*} - up)); fi
}
over() { # nothing is left to do in the record
  ! awaits_login || return 1
  persisted_of
  case $state:$persisted in
    reverted:* | confirmed:yes) ;;
    confirmed:no) [ ! -s "$R/persist" ] ;;
    *) return 1 ;;
  esac
}
# Lists the records in directory $2 in arming order, for which file times are too coarse. $1: n for oldest first, nr for newest first. The
# number comes first, because OpenWrt's sort accepts `-k` but ignores it.
by_age() {
  list "$2/*/serial"
  case $paths in *' '*) serials | sort "-$1" | sed 's/.* //' ;; ?*) [ ! -s "$paths" ] || { got=${paths%/*} && say "${got##*/}"; } ;; esac
}
serials() { for file in $paths; do get "$file" 2>/dev/null && [ -n "$got" ] && file=${file%/*} && say "$got ${file##*/}"; done; }
timer_lives() {
  get "$R/timer"
  timer=$got
  case $timer in
    loop) held_by=$(readlink "$R/loop") && alive "${held_by%:*}" "${held_by#*:}" ;;
    *) systemctl is-active -q "$timer.timer" || systemctl is-active -q "$timer.service" ;;
  esac
}
# Starts the rollback timer of directory $1 as unit $2, to fire at an uptime of $3 seconds. It is outside the caller's cgroup and session.
start_timer() {
  kind=${POINTSMAN_TIMER:-loop}
  [ -n "${POINTSMAN_TIMER:-}" ] || [ ! -d /run/systemd/system ] || kind=systemd
  if [ "$kind" = systemd ]; then
    # The name is taken if an earlier `arm` was killed.
    start_timer_unit "$2" "$3" 2>/dev/null || { systemctl stop "$2.timer" 2>/dev/null; start_timer_unit "$2" "$3"; } || return
    { [ "$verb" = arm ] || systemctl is-active -q "$2.timer"; } && # `arm` asks once its record is in place
      say "$2" >"$1/timer.new" && mv -f "$1/timer.new" "$1/timer"
    return
  fi
  rm -f "$1/loop"
  set -- "$1" "$1/program" watch "$ID" "$3"
  folder=$1
  shift
  if command -v setsid >/dev/null; then
    POINTSMAN_STATE=$S setsid /bin/sh "$@" </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
  elif command -v start-stop-daemon >/dev/null; then
    # Without a PID file, even a nonexistent one, it refuses to start a second /bin/sh.
    POINTSMAN_STATE=$S start-stop-daemon -S -b -p "$folder/none" -x /bin/sh -- "$@" </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
  else
    say "systemd, setsid or start-stop-daemon is needed to run it in the background"
    return 1
  fi
  tries=0
  while [ ! -h "$folder/loop" ] && [ "$tries" -lt 50 ]; do tries=$((tries + 1)); pause; done
  [ -h "$folder/loop" ] && say loop >"$folder/timer"
}
start_timer_unit() { # UNIT UPTIME
  read -r up _ </proc/uptime
  left=$((($2 - ${up%.*}) * 1000 - (1${up#*.} - 100) * 10)) # it fires after its deadline, never before
  [ "$left" -gt 0 ] || left=1
  # The timer survives `isolate` and a soft reboot, and retries if no process can be started. systemd restarts `--on-active` on each
  # `daemon-reload` and pauses it during suspend, so the time of day also triggers it, up to two seconds early. `expire` checks the
  # deadline only against /proc/uptime.
  systemd-run --quiet --unit="$1" --on-active="${left}ms" --on-calendar="@$(($(date +%s) + $2 - ${up%.*} - 1))" \
    --timer-property=AccuracySec=100ms --collect --slice=-.slice \
    --timer-property=DefaultDependencies=no --timer-property=IgnoreOnIsolate=yes -p DefaultDependencies=no -p IgnoreOnIsolate=yes \
    -p Restart=on-failure -p RestartSec=1s -p StartLimitIntervalSec=0 -p OOMScoreAdjust=-1000 \
    --setenv=POINTSMAN_STATE="$S" --setenv=PATH="$PATH" -- $UNIT_SHELL "$S/records/$ID/program" expire "$ID" >/dev/null
}
# A loop exits by itself within a second after its record is finished.
stop_timer() { case ${1:-loop} in loop) ;; *) systemctl stop "$1.timer" 2>/dev/null || : ;; esac; }

# --- the files that a record writes

is_guarded() { [ -e "$R/guarded" ]; }
persists() { get "$R/persist" && case $NL$got$NL in *"$NL$1"*) ;; *) return 1 ;; esac; } # whether an item starts with $1
uses() { persists "check$TAB$1$NL"; }
# Calls $1 with each item's number, path, old SHA-256 and new content. `node-files` writes the `early` items.
each_item() {
  act=$1 item=0 trouble=''
  each_line "$R/persist" one_item
}
one_item() {
  item=$((item + 1)) kind=$1 target=${2:-} was=${3:--} text=$R/${4:-none} early=${5:-} new='' old=''
  case $kind in file*) new=${target%/*}/.pointsman-$ID-$item.new old=${target%/*}/.pointsman-$ID-$item.old ;; esac
  "$act"
}
each_file() { act=$1 && each_line "$R/guarded" one_file; } # like each_item
one_file() { # file|file-delete NUMBER PATH SHA256|-|any MODE|private|- OWNER|- [file-N]
  case $1 in file*) ;; *) return 0 ;; esac
  kind=$1 item=g$2 target=$3 was=$4 mode=$5 owner=$6 text=$R/${7:-none} early=''
  new=${target%/*}/.pointsman-$ID-$item.new old=${target%/*}/.pointsman-$ID-$item.old
  [ ! -e "$R/was-$item" ] || read -r was <"$R/was-$item"
  "$act"
}
beside_down() { each_item drop_beside && { ! is_guarded || each_file drop_beside; } && drop_directories; }
drop_beside() { [ -z "$new" ] || rm -f "$new" "$old" 2>/dev/null || :; }
drop_directories() { [ ! -e "$R/directories" ] || sort -r "$R/directories" | while IFS= read -r made; do rmdir "$made" 2>/dev/null || :; done; }

