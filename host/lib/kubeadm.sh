# shellcheck shell=dash
# shellcheck disable=SC2034 # the scripts that use this file read these variables
# A node of kubeadm. Its API server listens on all addresses. While a server has the old and the new one, also in its certificate, its
# clients can move in any order.
. lib/addresses.sh
. lib/node.sh

KUBE=/etc/kubernetes
KUBELET_FLAGS=/var/lib/kubelet/kubeadm-flags.env
open_kubeadm() {
  open_node kubelet
  PATH=$PATH:/usr/local/bin:/opt/bin # sudo may have left them out
  pairs=$* api_port=$(manifest_flag kube-apiserver secure-port)
  node_name=$({ flag hostname-override hostname-override && uname -n; } | head -n 1 | tr '[:upper:]' '[:lower:]')
}
has_manifest() { [ -f "$KUBE/manifests/$1.yaml" ]; }
manifest_flag() { sed -n "s/^ *- [\"']*--$2=\([^\"'[:space:]]*\).*/\1/p" "$KUBE/manifests/$1.yaml" 2>/dev/null | tail -n 1; }
# Asks this server itself, because admin.conf may name one that is down.
own_api() { kubectl --kubeconfig "$KUBE/admin.conf" --server "https://$(own_endpoint)" --tls-server-name kubernetes --request-timeout 10s "$@"; }
own_endpoint() { # a move may have changed it
  local bound
  bound=$(manifest_flag kube-apiserver bind-address)
  case $bound in '' | 0.0.0.0 | ::) bound=127.0.0.1 ;; esac
  with_port "$bound" "${api_port:-6443}"
}
# Whether the API server is ready, with a certificate for the address $served.
served=''
is_serving() { said=$(own_api --tls-server-name "$served" --request-timeout 3s get --raw /readyz 2>&1) || { sleep 1; return 1; }; }
leaves() { say apiserver && { ! has_manifest etcd || say etcd/server etcd/peer; }; }
api_name() { api_hosts | grep -v : | grep -m 1 '[A-Za-z]'; }
api_hosts() { cat "$KUBE/admin.conf" "$KUBE/kubelet.conf" 2>/dev/null | sed -n 's,^ *server: *"*https://,,p' | sed '/^\[/!s/[^A-Za-z0-9.-].*//; s/^\[//; s/].*//'; }
resolve() { # some DNS servers never answer for IPv6, and the timeout would lose the IPv4 addresses too
  case $pairs in *:*) database=ahosts ;; *) database=ahostsv4 ;; esac
  [ -z "$1" ] || timeout 5 getent "$database" "$1" | awk '!seen[$1]++ { print $1 }'
}
