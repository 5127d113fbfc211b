# shellcheck shell=dash
# trial-boot RUN ACTION: `save`s the initramfs, `start`s a boot under a timer of SECONDS, `confirm`s or `revert`s it. Each action may be
# repeated, and ends by printing the state; see 8-trial-boot.sh. The timer runs its own copy of the program, which has this script.
. 0-start.sh
. 1-locks.sh
. 2-records.sh
. 6-boot.sh
. 6-comments.sh
. 6-restore.sh
. 7-retry.sh
. 8-trial-boot.sh
. lib/boot-facts.sh
. lib/initramfs.sh

trial_boot() { # save | start SECONDS | confirm | revert | expire SECONDS | attempt PAUSE
  case $1:${2:--} in
    save:- | confirm:- | revert:-) ;;
    start:*[!0-9]* | expire:*[!0-9]* | attempt:*[!0-9]*) usage "expected seconds, found \`${2:-}\`" ;;
    start:* | attempt:*) ;;
    expire:*) sleep "$2" && expire_trial && return ;;
    *) usage "expected save, start SECONDS, confirm or revert, found \`$*\`" ;;
  esac
  open_trial "$1"
  if [ "$1" = attempt ] && [ -e "$R/outdated" ]; then exit 0; fi
  case $1:$state:$rebooted in
    save:armed:*) save_initramfs || refuse "\`$S\` or /boot has no space for a copy of the initramfs" ;;
    start:armed:*) start_trial "$2" ;;
    start:switched:no) reboot_now 0 ;;
    confirm:switched:no) refuse 'the host has not booted from the new files yet' ;;
    confirm:switched:yes) keep_trial ;;
    confirm:failed:* | confirm:reverted:no) if [ -z "$by" ]; then empty "$R/outdated"; fi ;; # at the console, this ends the attempts
    revert:switched:no) call_off_trial ;;
    revert:switched:yes | attempt:switched:yes | revert:reverting:* | attempt:reverting:* | attempt:failed:*) boot_old_files "${2:-0}" ;;
    revert:reverted:no | attempt:reverted:no) reboot_now "${2:-0}" ;;
  esac
  if [ "$1:$state" = attempt:failed ]; then fail "$(cat "$R/note")"; fi
  say "trial-boot $state rebooted $rebooted"
  if [ "$state" = failed ]; then say "note $(cat "$R/note")"; fi
  if [ "$1:$state:$rebooted" = start:switched:yes ]; then print_boot_differences; fi
}
# The timer goes on until the host has its old files and is shutting down, or the trial is given up. Each attempt is a process of its own,
# so that the lock is free in between.
expire_trial() {
  local seconds=2
  until [ ! -e "$0" ] || /bin/sh "$0" trial-boot "$ID" attempt "$seconds"; do
    sleep "$seconds"
    seconds=$(next_pause "$seconds")
  done
}
open_trial() { # ACTION; sets R, state and rebooted
  R=$S/trial-boot
  if [ "$(cat "$R/run" 2>/dev/null)" != "$ID" ]; then
    case $1 in save | start) ;; *) say 'trial-boot armed rebooted no' && exit ;; esac
    [ "$(readlink "$S/claim")" = "$ID" ] || refuse "run $ID has not claimed this host"
    [ "$(init_system)" = systemd ] || refuse 'a trial boot needs systemd'
    can_restore_at_boot || refuse "$trouble"
    rm -rf "$R"
    { mkdir "$R" && empty "$R/state.armed" && store boot "$boot" && store run "$ID"; } 2>/dev/null ||
      refuse "the state directory \`$S\` cannot be written: no space, or read-only"
  fi
  lock "$R"
  state_of
  rebooted=yes
  if [ "$state" = armed ] || [ "$(cat "$R/boot")" = "$boot" ]; then rebooted=no; fi
}

# Standard input lists the addresses that move between hosts.
start_trial() { # SECONDS
  if ! { cat >"$R/keep" && cp "$0" "$R/program" && store cards "$(list_cards)" && store facts "$(boot_facts)" &&
    store boot "$boot" && trial_unit "$1" | install_unit "$TRIAL_UNIT" sysinit && become armed switched; } 2>/dev/null; then
    drop_unit "$TRIAL_UNIT" sysinit
    refuse "the timer for the boot cannot be written to \`$S\` and \`$UNITS\`"
  fi
  (reboot_now 0) && return
  call_off_trial
  exit 3
}
# It needs nothing but the state directory, so it also runs if the boot waits for the network or ends in emergency mode.
trial_unit() { # SECONDS
  printf '%s\n' '[Unit]' 'Description=Boot from the old network files unless Pointsman confirms this boot' \
    DefaultDependencies=no IgnoreOnIsolate=yes After=systemd-remount-fs.service "RequiresMountsFor=$S" \
    '[Service]' Restart=on-failure OOMScoreAdjust=-1000 "Environment=POINTSMAN_STATE=$S" \
    "ExecStart=$UNIT_SHELL $R/program trial-boot $ID expire $1"
}
reboot_now() { # PAUSE, as for `ask_for_reboot`
  if is_going_down; then return 0; fi
  to_disk
  if trouble=$(ask_for_reboot "$1" 2>&1) || is_stopping; then store asked "$boot" || :; else
    refuse "the host does not reboot: $trouble"
  fi
}
# A host that is shutting down must keep its timer.
call_off_trial() {
  if is_going_down; then return 0; fi
  become switched armed && drop_unit "$TRIAL_UNIT" sysinit
}

boot_old_files() { # PAUSE
  complaints=''
  become "$state" reverting
  to_disk
  restore_run_files
  restore_initramfs
  if [ -n "$complaints" ]; then
    note "$complaints"
    become reverting failed
  else
    store boot "$boot" && rebooted=no && become reverting reverted
  fi
  drop_unit "$TRIAL_UNIT" sysinit
  if [ "$state" = reverted ]; then reboot_now "$1"; fi
}
# Adds to complaints. The records stay confirmed, so that the controller rolls the whole run back.
restore_run_files() {
  local run="$ID" ID R
  list "$S/[rh]*/$run-p*/serial"
  for ID in $(serials | sort -nr | sed 's/.* //'); do
    R=$S/records/$ID
    [ -d "$R" ] || R=$S/history/$ID
    [ -e "$R/state.confirmed" ] || continue
    if is_guarded; then each_file try_restore_file; else each_item restore_item; fi
    store old-files-since "$boot" || complain "the state directory \`$S\` cannot be written"
  done
}
# Like `restore_file`: an edit since then may be what locks the operator out.
restore_item() {
  case $kind in file*) ;; *) return 0 ;; esac
  unedited || keep_edit
  [ "$s" = "$was" ] || old_back || complain "${trouble:-\`$target\` was not restored}"
}

read_caller "$2" && shift 2 && trial_boot "$@"
