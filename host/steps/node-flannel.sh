# shellcheck shell=dash
# node-flannel UNIT [BACKEND]: ends flanneld, and waits until the kubelet has started it again. That needs no credentials, so a rollback timer
# can do it. A rollback skips this if flanneld has not started since the record was armed. Routes and tunnel stay meanwhile.
. lib/unit-step.sh
. lib/containers.sh

NET_CONF=/etc/kube-flannel/net-conf.json

check_step() {
  case $# in [12]) ;; *) reject_line ;; esac
  check_unit "$1"
  check_names "$@"
  [ -e "$R/subnet-file" ] || subnet_file >"$R/subnet-file"
}
run_step() { shift && node_flannel "$@"; }
node_flannel() {
  backend=${1:-} stale=$(subnet_file)
  [ "$state" != reverting ] || [ "$stale" != "$(cat "$R/subnet-file" 2>/dev/null)" ] || return 0
  [ -z "$backend" ] || patiently 120 has_backend || { say "the kubelet does not give flanneld a ConfigMap with the backend $backend"; return 1; }
  say ended >"$R/subnet-file" && to_disk || return
  stop_container flanneld ''
  patiently "$(start_seconds)" has_new_subnet_file || { say 'flanneld does not start again; see the log of its pod'; return 1; }
}
has_new_subnet_file() { [ "$(subnet_file)" != "$stale" ] && [ -n "$(find_container flanneld '')" ]; }
# The kubelet updates the files of a ConfigMap about once a minute.
has_backend() {
  for pid in $(find_container flanneld ''); do
    [ ! -f "/proc/$pid/root$NET_CONF" ] || grep -qF "\"$backend\"" "/proc/$pid/root$NET_CONF" || return
  done
}

start_step "$@"
