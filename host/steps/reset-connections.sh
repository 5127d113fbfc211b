# shellcheck shell=dash
# reset-connections ADDRESS: aborts the TCP connections of a removed address, so that programs reconnect at once. Logins stay, because one
# may be running this. Without CONFIG_INET_DIAG_DESTROY they time out, which takes too long for a node to stay ready, so its own programs
# restart.
. lib/step.sh
. lib/addresses.sh
. lib/containers.sh

check_step() {
  if [ $# != 1 ] || ! are_addresses "$1"; then reject_line; fi
}
run_step() { reset_connections "$1"; }
reset_connections() {
  ss -Htnp state established src "$1" | awk '$5 !~ /"(sshd|dropbear)/ { print $3, $4 }' |
    while read -r near far; do ss -Kt src "$near" dst "$far"; done >/dev/null 2>&1
  hanging=$(ss -Htnp state established src "$1") || hanging='"kube-proxy" "kubelet"'
  case $hanging in *'"kube-proxy"'*) stop_container kube-proxy /var/lib/kube-proxy/ ;; esac
  case $hanging in *'"kubelet"'*) systemctl restart --no-block kubelet ;; esac
}

start_step "$@"
