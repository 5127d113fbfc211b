# shellcheck shell=dash
# node-pods UNIT MTU LINK...: gives the pods on the first link, a bridge, this MTU, and then the links themselves. The CNI sets a pod's MTU
# only when it creates the pod, and flannel leaves that of an existing tunnel.
. lib/unit-step.sh
. lib/pods.sh

check_step() {
  case $# in [345]) ;; *) reject_line ;; esac
  check_unit "$1"
  check_mtu "$2"
  check_names "$@"
}
run_step() { shift && node_pods "$@"; }
node_pods() {
  mtu=$1 subnet=/run/flannel/subnet.env
  shift
  # flannel writes this file only when it starts. The wait is for pods that are being created from the old one.
  [ ! -f "$subnet" ] || grep -qx "FLANNEL_MTU=$mtu" "$subnet" || { sed -i "s/^FLANNEL_MTU=.*/FLANNEL_MTU=$mtu/" "$subnet" && sleep 2; } || return
  resize_pods "$mtu" "$@"
}

start_step "$@"
