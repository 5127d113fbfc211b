# shellcheck shell=dash
# kube RUN UNIT WHAT WORDS...: a few fixed requests. The caller's arguments never become kubectl options. WHAT names a
# function `kube_WHAT`, here or in lib/.
. lib/admit.sh
. lib/deployers.sh
. lib/etcd-leader.sh
. lib/k3s-snapshot.sh
. lib/kubeadm.sh
. lib/kubectl.sh

kube() {
  open_unit "${3:-}" || usage "expected ${NODE_UNITS%,*} or ${NODE_UNITS##* }, found \`${3:-}\`"
  ID=${2%%@*} what=${4:-}
  shift $(($# < 4 ? $# : 4))
  case $what:$# in
    started:0 | proxy:0 | restart:1 | disconnect:1 | nodes:0 | pods:[01] | pods-on:[01] | evict:3 | cordon:1 | uncordon:1 | snapshot:1 | admit:* | deployers:1 | charts:0 | manifests:0) ;;
    *) usage 'expected started, proxy, restart START, disconnect ADDRESS, nodes, pods [NAMESPACE], pods-on [NODE], evict NAMESPACE POD UID, cordon NODE, uncordon NODE, admit [CIDR...], deployers RESOURCE, charts or manifests' ;;
  esac
  for word; do
    case $what in disconnect | admit) continue ;; esac
    case $word in '' | [.-]* | *[!a-z0-9.-]*) usage "expected a name of lower-case letters, digits, \`.\` and \`-\`, found \`$word\`" ;; esac
  done
  case $what in started | proxy | restart | disconnect | snapshot | manifests) ;; *) find_kubectl || { say absent && return; } ;; esac
  if [ "$what" = pods-on ]; then list_pods -A "--field-selector=spec.nodeName=${1:-}"; else "kube_$what" "$@"; fi
}
# Runs on the node itself. Prints the unit's invocation ID, which is empty if it is not running.
kube_started() {
  out=$(systemctl show -p InvocationID "$unit.service" 2>&1) || fail "$out"
  say "started ${out##*=}"
}
# Runs on the node itself. Prints the other end of each connection of kube-proxy, except those to its metrics and health ports.
kube_proxy() {
  out=$(ss -Htnp state established 2>&1) || fail "$out"
  say "$out" | awk '$5 ~ /"kube-proxy"/ && $3 !~ /:(10249|10256)$/ { print "peer", $4 }'
}
# Begins a restart if the unit still runs under invocation ID $1, so a repeated request does nothing. Prints the current ID.
kube_restart() {
  if [ "$(kube_started)" = "started $1" ] && systemctl is-active -q "$unit"; then
    open_node "$unit"
    heirs=$(members 2>/dev/null | sed -n 's,.* other voter https://\[*\([0-9a-f.:]*\)]*:[0-9].*,\1,p')
    # shellcheck disable=SC2086 # one word for each address
    out=$({ [ -z "$heirs" ] || etcd_hand_over $heirs; } && systemctl restart --no-block "$unit" 2>&1) || fail "$out"
  fi
  kube_started
}
# Resets the connections to this node's API server at address $1, and counts them. It needs a kernel with CONFIG_INET_DIAG_DESTROY.
kube_disconnect() {
  if say "$1" | grep -Evqx '[1-9][0-9]*(\.[0-9]+){3}|[23f][0-9a-f]{3}(:[0-9a-f]{0,4}){2,7}' || [ "$1" != "${1%"$NL"*}" ]; then
    usage "expected an address, found \`$1\`"
  fi
  open_node "$unit"
  port=$({ say 6443 && manifest_flag kube-apiserver secure-port && stated https-listen-port https-listen-port; } | grep -Ex '[1-9][0-9]*' | tail -n 1)
  say "closed $(ss -HKtn state established src "$(with_port "$1" "$port")" 2>/dev/null | grep -c .)"
}
kube_nodes() {
  limit=4 at=.metadata.annotations
  kube_list node ".metadata.name .status.conditions[?(@.type==\"Ready\")].status
    .status.addresses[?(@.type==\"InternalIP\")].address .status.addresses[?(@.type==\"ExternalIP\")].address
    $at.$brand\\.io/internal-ip $at.flannel\\.alpha\\.coreos\\.com/public-ip $at.etcd\\.$brand\\.cattle\\.io/node-address
    .metadata.labels.node-role\\.kubernetes\\.io/control-plane .spec.unschedulable $at.pointsman/cordoned-by $at.$brand\\.io/node-args
    $at.flannel\\.alpha\\.coreos\\.com/backend-type $at.flannel\\.alpha\\.coreos\\.com/public-ipv6 $at.projectcalico\\.org/IPv4Address" nodes
  kube_list lease '.metadata.name .spec.renewTime' leases.coordination.k8s.io -n kube-node-lease
  kube_list endpoints '.endpoints[*].addresses[*]' endpointslices.discovery.k8s.io -n default -l kubernetes.io/service-name=kubernetes
}
kube_pods() {
  if [ $# = 0 ]; then list_pods -A; else list_pods -n "$1"; fi
}
# The words choose the pods. Those that are not scheduled yet have an empty `spec.nodeName`.
list_pods() {
  local at from
  at='.metadata.ownerReferences[?(@.controller==true)]' from='env[*].valueFrom.fieldRef.fieldPath'
  kube_list pod ".metadata.namespace .metadata.name .metadata.uid .spec.nodeName .status.phase .status.conditions[?(@.type==\"Ready\")].status
    .metadata.deletionTimestamp .spec.hostNetwork .status.podIPs[*].ip $at.kind $at.uid .metadata.annotations.kubernetes\\.io/config\\.mirror
    .metadata.labels.k8s-app .metadata.labels.svccontroller\\.$brand\\.cattle\\.io/svcname .spec.volumes[?(@.emptyDir)].name
    .spec.containers[*].$from .spec.initContainers[*].$from
    .spec.terminationGracePeriodSeconds .status.startTime .status.conditions[?(@.type==\"Ready\")].lastTransitionTime
    $AGENT_LABELS" pods "$@"
}
# Evicts by UID, so that a repeated request does not hit a new pod with the same name.
kube_evict() {
  ask_api create --raw "/api/v1/namespaces/$1/pods/$2/eviction" -f - <<END && say evicted && return
{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"namespace":"$1","name":"$2"},"deleteOptions":{"preconditions":{"uid":"$3"}}}
END
  case $out in
    *'(TooManyRequests)'*) say later ;;
    *'(NotFound)'* | *'(Conflict)'*UID*) say gone ;;
    *) api_failed ;;
  esac
}
# The cordon and its annotation change in one request. Only the run in the annotation may remove them.
kube_cordon() {
  ask_api patch node "$1" --type=merge -p '{"metadata":{"annotations":{"pointsman/cordoned-by":"'"$ID"'"}},"spec":{"unschedulable":true}}' || api_failed
  say cordoned
}
kube_uncordon() {
  at='"path":"/metadata/annotations/pointsman~1cordoned-by"'
  ask_api patch node "$1" --type=json \
    -p '[{"op":"test",'"$at"',"value":"'"$ID"'"},{"op":"remove",'"$at"'},{"op":"add","path":"/spec/unschedulable","value":false}]' || api_failed
  say uncordoned
}

kube "$@"
