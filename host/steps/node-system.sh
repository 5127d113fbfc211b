# shellcheck shell=dash
# node-system UNIT SYSTEM|old: activates a system without making it the boot default. The unit cannot start while this process does so:
# the activation would wait for it without a limit, and start it during a full stop.
. lib/nixos-system.sh

check_step() { check_system "$@"; }
run_step() { open_unit "$1" && node_system "$2"; }
node_system() {
  local failed_before
  [ "$state" != reverting ] || [ -e "$R/unsettled" ] || return 0
  system_of "$1"
  hold=/run/systemd/system/$unit.service.d/zz-pointsman.conf
  unsettle && (umask 022 && mkdir -p "${hold%/*}" && printf '[Unit]\nConditionPathExists=!/proc/%s\n' $$ >"$hold") && systemctl daemon-reload || return
  failed_before=$(failed_units)
  said=$(umask 022 && timeout $(($(start_seconds) + 60)) "$system/bin/switch-to-configuration" test 2>&1)
  code=$?
  rm -f "$hold" && systemctl daemon-reload || return
  if [ "$code" = 4 ] && [ -n "$failed_before" ] && [ "$(readlink -f /run/current-system)" = "$system" ]; then
    # The program exits 4 if any unit has failed, even one that failed long before.
    if [ -z "$(missing "$(failed_units)" "$failed_before")" ]; then return 0; fi
  fi
  # A rollback goes on to start the node if the old system is active, even though another unit has failed.
  [ "$code" = 0 ] || [ "$state:$(readlink -f /run/current-system)" = "reverting:$system" ] ||
    { say "switch-to-configuration exited with $code: $(say "$said" | tail -n 3)"; return 1; }
}
failed_units() { systemctl list-units --state=failed,auto-restart --plain --no-legend | cut -d ' ' -f 1; }

start_step "$@"
