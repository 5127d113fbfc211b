# shellcheck shell=dash
# kubeadm-snapshot: saves etcd's data. Only etcd's image has etcdctl, and it can write only to the data directory.
. lib/kubeadm-step.sh
. lib/etcd.sh

check_step() {
  [ $# = 0 ] || reject_line
  mark_node
}
run_step() { open_kubeadm "$@"; kubeadm_snapshot "$@"; }
kubeadm_snapshot() {
  data=$(manifest_flag etcd data-dir) && mkdir -p "$ETCD_SNAPSHOTS" || return
  has_room_for_snapshot "$data" || { say "too little space for a snapshot of etcd in $data and $ETCD_SNAPSHOTS"; return 1; }
  said=$(own_api --request-timeout "$(start_seconds)s" -n kube-system exec "etcd-$node_name" -- \
    etcdctl --endpoints "https://$(etcd_host):2379" --cacert "$authority" --cert "$client.crt" --key "$client.key" snapshot save "$data/pointsman.db" 2>&1) ||
    { say "cannot save a snapshot of etcd: ${said##*"$NL"}"; return 1; }
  mv -f "$data/pointsman.db" "$ETCD_SNAPSHOTS/.pointsman" && mv -f "$ETCD_SNAPSHOTS/.pointsman" "$ETCD_SNAPSHOTS/$ID.db"
}

start_step "$@"
