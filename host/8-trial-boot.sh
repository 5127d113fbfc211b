# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # the other parts of the program set and read these variables

# --- a trial boot from the files that a run has written. requests/trial-boot.sh runs it, and a rollback needs only this

# A host has one trial at a time, in a directory with the states of a record:
#   armed      only the initramfs of before the run is saved
#   switched   the next boot starts the timer, or this one has
#   confirmed  the new files stay
#   reverting, reverted, failed   the files of before the run are being put back, are back, or could not be
TRIAL_UNIT=pointsman-trial-boot.service

# logind may delay a shutdown, as for a kubelet that stops its pods. Until then, systemd says that it is running.
is_going_down() { [ "$(cat "$R/asked" 2>/dev/null)" = "$boot" ] || is_stopping; }
keep_trial() {
  become switched confirmed || refuse "the state directory \`$S\` cannot be written: no space, or read-only"
  to_disk
  drop_unit "$TRIAL_UNIT" sysinit
  systemctl --no-block stop "$TRIAL_UNIT" 2>/dev/null
}
# A rollback that reaches the host needs no second boot.
end_trial_boot() {
  local R="$S/trial-boot" state
  [ -e "$R/run" ] && [ "$(cat "$R/run")" = "${ID%-p[0-9]*}" ] || return 0
  if [ ! -e "$R/state.switched" ]; then
    if [ ! -e "$R/state.armed" ]; then empty "$R/outdated" 2>/dev/null; fi
  elif ! is_going_down; then
    keep_trial
  fi
}
has_booted_old_files() { [ -e "$R/old-files-since" ] && [ "$(cat "$R/old-files-since")" != "$boot" ]; }
