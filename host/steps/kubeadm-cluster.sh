# shellcheck shell=dash
# kubeadm-cluster FROM TO...: replaces the servers' addresses in the ConfigMaps that kube-proxy and joining nodes read.
. lib/kubeadm-step.sh
. lib/renumber.sh

check_step() { check_pairs "$@"; }
run_step() { open_kubeadm "$@"; kubeadm_cluster "$@"; }
kubeadm_cluster() {
  [ "$state" != reverting ] || [ -e "$R/cluster" ] || return 0
  [ "$state" = reverting ] || patiently $(($(start_seconds) / 3)) endpoint_answers ||
    { say "the API does not answer at its new address: ${said##*"$NL"}"; return 1; }
  empty "$R/cluster" && to_disk || return
  patiently $(($(start_seconds) / 3)) update_cluster || { say "cannot update the ConfigMaps: ${said##*"$NL"}"; return 1; }
  # A large cluster takes longer, which is harmless: a node keeps its rules, and an address stays while it has connections.
  own_api --request-timeout 0 -n kube-system rollout status --timeout "$(($(start_seconds) / 2))s" daemonset/kube-proxy >/dev/null 2>&1 || :
}
endpoint_answers() { said=$(kubectl --kubeconfig "$KUBE/admin.conf" --request-timeout 3s get --raw /readyz 2>&1); }
update_cluster() {
  for map in kube-system/kubeadm-config kube-public/cluster-info kube-system/kube-proxy; do
    said=$(own_api -n "${map%/*}" get configmap "${map#*/}" --ignore-not-found -o yaml 2>&1 >"$R/map") || return
    if ! { note_listed "$map" <"$R/map" && text=$(renumber "$map" <"$R/map"); }; then
      continue
    fi
    [ "${map#*/}" != kube-proxy ] || { empty "$R/proxies" && to_disk; } || return
    said=$(say "$text" | own_api replace --validate=false -f - 2>&1) || return
  done
  [ ! -e "$R/proxies" ] || said=$(own_api -n kube-system rollout restart daemonset/kube-proxy 2>&1) || case $said in *'(NotFound)'*) ;; *) return 1 ;; esac
  rm -f "$R/proxies" "$R/map"
}

start_step "$@"
