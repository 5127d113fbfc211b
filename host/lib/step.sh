# shellcheck shell=dash
# What the script of a staged command builds on. The script defines `check_step` and `run_step`, which take the command's arguments.
# `arm` calls the first, and `switch` and a rollback call the second. Either prints why it fails.
. 0-start.sh
. 1-waits.sh
. 2-records.sh
. 6-node.sh

start_step() { # FUNCTION RECORD-DIRECTORY RECORD STATE COMMAND...
  local action="$1"
  R=$2 ID=$3 state=$4
  shift 4
  command_line=$*
  shift
  "$action" "$@"
}
reject() {
  say "$*"
  exit 1
}
reject_line() { reject "\`$command_line\` is not a node command"; }
# The command reaches the disk or the cluster before its confirmation, so a reboot does not undo it.
mark_node() { empty "$R/node" || exit; }
# Prints how long a start may take. A rollback waits longer: the change may have failed only because that was too short.
start_seconds() {
  set -- "$(cat "$R/start-timeout" 2>/dev/null || say 180)"
  if [ "$state" = reverting ]; then say $(($1 < 90 ? 180 : 2 * $1)); else say "$1"; fi
}
