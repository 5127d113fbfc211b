# shellcheck shell=dash
# node-restart UNIT: returns when the unit is ready, which for a server means that it has joined a cluster with quorum. A rollback skips the
# restart if the change never reached the unit.
# With LINK MTU LINK MTU...: the first link has that MTU until flannel has read it. The others are set afterwards, even on failure.
. lib/unit-step.sh
. lib/restart-step.sh

check_step() {
  local word
  case $# in 1 | [579] | ?[13579]) ;; *) reject_line ;; esac
  check_k3s_unit "$1"
  for word; do
    case $word in -*) check_names "$word" ;; esac
  done
}
run_step() { open_unit "$1" && shift && node_restart "$@"; }
node_restart() {
  restarted=0
  [ "$state" = reverting ] && [ ! -e "$R/unsettled" ] || restart_node "$@" || restarted=1
  while [ $# -gt 2 ]; do shift 2 && ip link set dev "$1" mtu "$2" || return; done
  return "$restarted"
}

start_step "$@"
