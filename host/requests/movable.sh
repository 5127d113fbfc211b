# shellcheck shell=dash
# movable FROM TO [FROM TO...]: refuses if `kubeadm-move` with these addresses could not work. Changes nothing.
. lib/renumber.sh

movable() {
  if ! { [ $# -gt 0 ] && [ $(($# % 2)) = 0 ] && are_addresses "$@"; }; then
    usage "expected pairs of addresses, found \`$*\`"
  fi
  open_kubeadm "$@"
  [ -f "$KUBE/kubelet.conf" ] || refuse "$KUBE/kubelet.conf is missing, and only kubeadm's default paths are supported"
  ! say "$node_name" | renumber >/dev/null || refuse "the node's name is its address, and Kubernetes cannot rename a node"
  # shellcheck disable=SC2094 # `renumber` takes only the name of its input
  ! resolve "$(api_name)" | renumber >/dev/null || renumber /etc/hosts </etc/hosts >/dev/null ||
    refuse "DNS resolves \`$(api_name)\` to a server that moves: list that name in /etc/hosts on all nodes during the change"
  second=$(for word; do [ "$(family_of "$word")" = "$(family_of "$1")" ] || printf '%s ' "$word"; done)
  ! { api_addresses; cat "$KUBE/manifests/etcd.yaml" "$KUBE/manifests/kube-apiserver.yaml" 2>/dev/null; } | (pairs=$second && renumber >/dev/null) ||
    refuse "the API or etcd uses ${second%% *}, but in the cluster's second family only the kubelet's address can move"
  [ -z "$second" ] || return 0 # only the kubelet restarts
  [ $# != 2 ] || has_manifest kube-apiserver || return 0 # where only workers move, `reset-connections` follows
  for server in $(api_addresses); do
    say "$server" | renumber >/dev/null || is_on_other_link "$1" "$2" || ! stays_behind "$server" "$1" "$2" ||
      refuse "its API server at $server stays in the old subnet, so the node would never stop using $1: move both, or use a runbook with --manual-kubeadm"
  done
  has_manifest kube-apiserver || return 0
  command -v kubectl >/dev/null || refuse 'kubectl is not installed'
  case $(manifest_flag kube-apiserver bind-address) in '' | 0.0.0.0 | ::) ;; *) refuse "the API server must listen on all addresses: remove its \`--bind-address\`" ;; esac
  command -v openssl >/dev/null || refuse 'openssl is not installed'
  [ "$1" = "$2" ] || has_manifest etcd || [ -z "$(ss -Hltn 'sport = :2380')" ] || refuse 'its etcd member is not a static pod of kubeadm'
  for leaf in $(leaves); do
    leaf=$KUBE/pki/$leaf
    for file in "$leaf.crt" "$leaf.key" "${leaf%/*}/ca.key"; do [ -f "$file" ] || refuse "its certificates cannot be signed without $file"; done
  done
}
api_addresses() { api_hosts | grep -e : -e '^[0-9.]*$'; resolve "$(api_name)"; }
stays_behind() { # whether address $1 is in the subnet that the node leaves when it goes from $2 to $3
  bits=$(ip -o "$(family_of "$2")" addr show | awk -v own="$2/" 'index($4, own) == 1 { print substr($4, length(own) + 1); exit }')
  printf '%s\n' "$@" | address_bytes | awk -v bits="${bits:-0}" '
    { network[NR] = $1 ":" }
    { for (bit = 0; bit < bits; bit++) { at = 2 + int(bit / 8); network[NR] = network[NR] ($at >= 128); $at = $at * 2 % 256 } }
    END { exit network[1] != network[2] || network[3] == network[2] }'
}

shift && movable "$@"
