# shellcheck shell=dash
# kubeadm-move FROM TO [FROM TO...]: replaces this node's address (which may stay), those of the servers and its own of the other family
# in its files, and restarts their readers. `rewritten` lists the files until then, so that a rollback finishes whatever was interrupted.
. lib/kubeadm-step.sh
. lib/renumber.sh
. lib/restart-step.sh

check_step() { check_pairs "$@"; }
run_step() { open_kubeadm "$@"; kubeadm_move "$@"; }
kubeadm_move() {
  [ "$state" != reverting ] || [ -e "$R/unsettled" ] || return 0
  outdated=$(outdated_files "$1" "$2")
  [ "$1" != "$2" ] || [ -n "$outdated" ] || [ -e "$R/rewritten" ] || return 0
  [ "$state" = reverting ] || [ "$1" = "$2" ] || [ -n "$(node_ips)" ] || empty "$R/detects"
  say "$outdated" >>"$R/rewritten" && unsettle && to_disk && systemctl stop kubelet || return
  # The kubelet would stop all at once. But the API server needs etcd to take itself out of the Service `kubernetes`.
  for reader in kube-controller-manager kube-scheduler kube-apiserver etcd; do
    if [ "$1" != "$2" ] || grep -q "${reader#kube-}\." "$R/rewritten"; then stop_container "$reader" "$KUBE/"; fi
  done
  rewrite_files "$1" "$2" "$outdated" || { systemctl start kubelet; return 1; }
  ! grep -qx /etc/hosts "$R/rewritten" || stop_container kube-proxy /var/lib/kube-proxy/ # a container gets a copy at its start
  served=$2
  # shellcheck disable=SC2119 # no link gets another MTU
  systemctl daemon-reload && restart_node && empty "$R/unsettled" || return # until the API server is back too
  ! has_manifest kube-apiserver || patiently "$(start_seconds)" is_serving || { say "the API server is not ready at $2: ${said##*"$NL"}"; return 1; }
  [ "$state" != reverting ] || rm -f "$R/unsettled"
  rm -f "$R/rewritten"
}

start_step "$@"
