# shellcheck shell=dash
# Kubernetes, through the kubectl of a server: its kubeconfig is root's.
. 0-start.sh
. lib/distribution.sh

# Finds the client for the unit's own cluster, ignoring the environment. If a kubeconfig exists, a missing client is an error.
find_kubectl() {
  unset KUBECONFIG
  PATH=$PATH:/usr/local/bin:/opt/bin # sudo may have left them out
  client=kubectl
  if [ "$brand" = k3s ]; then
    client=k3s
  elif [ -n "$bin_dir" ]; then
    client=$bin_dir/kubectl
    [ -x "$client" ] || [ ! -e "$kubeconfig" ] || client=kubectl # another data-dir
  fi
  command -v "$client" >/dev/null && return
  [ ! -e "$kubeconfig" ] || fail "\`$kubeconfig\` exists, but \`$client\` was not found"
  return 1
}
limit=10 # seconds for a request
ask_api() { # sets out, with warnings and errors
  set -- --request-timeout="${limit}s" "$@"
  if [ "$brand" = k3s ]; then set -- kubectl "$@"; else set -- --kubeconfig "$kubeconfig" "$@"; fi
  out=$("$client" "$@" 2>&1)
}
api_failed() { fail "kubectl: ${out##*"$NL"}"; }
# One line for each object: the word $1, then the fields $2 with TABs between them. The rest are words of `kubectl get`.
kube_list() {
  row=$1
  for field in $2; do row="$row{\"\\t\"}{$field}"; done
  kind=$1
  shift 2
  ask_api get "$@" -o "jsonpath={range .items[*]}$row{\"\\n\"}{end}" || api_failed
  say "$out" | sed -n "/^$kind$TAB/p"
}
