# shellcheck shell=dash
# etcd-hand-over UNIT ADDRESS...: if this member leads, transfers leadership to the first of these members that accepts. Stopping a leader
# would block writes during the election. A failed transfer does not block a rollback. The command fails while the quorum needs this member,
# even for the rollback timer.
. lib/unit-step.sh
. lib/etcd-leader.sh

check_step() {
  [ $# != 0 ] || reject_line
  check_unit "$1"
  check_names "$@"
}
run_step() {
  [ "$state" != reverting ] || [ -e "$R/unsettled" ] || return 0
  open_node "$1" && shift && etcd_hand_over "$@"
}

start_step "$@"
