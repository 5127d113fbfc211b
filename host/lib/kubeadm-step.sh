# shellcheck shell=dash
# Checks for the commands of kubeadm, which take only addresses.
. lib/step.sh
. lib/kubeadm.sh

check_addresses() {
  are_addresses "$@" || reject_line
  mark_node
}
check_pairs() {
  if [ $# = 0 ] || [ $(($# % 2)) != 0 ]; then reject_line; fi
  check_addresses "$@"
}
