# shellcheck shell=dash
# node UNIT: prints the state that the gates check.
. lib/etcd.sh

node() {
  { [ $# = 1 ] && open_node "$1"; } || usage "expected a unit of k3s, RKE2 or kubeadm, found \`$*\`"
  say "unit $(systemctl is-active "$unit" 2>/dev/null)"
  node_ips | sed 's/^/node-ip /'
  case $unit in *-agent) return 0 ;; esac
  command -v curl >/dev/null || { say trouble 'curl is not installed' && return; }
  member_state | sed 's/^/etcd /'
  members 2>&1 | sed -e 's/^curl: /trouble &/' -e 's/^[0-9.]* /member /' | grep -e '^trouble ' -e '^member '
  complaints 6 | sed 's/^/said /'
}

shift && node "$@"
