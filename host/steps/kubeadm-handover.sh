# shellcheck shell=dash
# kubeadm-handover: stops kube-vip until the record's commands have run. On SIGTERM it releases its Leases, so the
# others need not wait for them to expire (pkg/election/election.go). A rollback never fails here.
. 4-commands.sh
. 4-virtual-addresses.sh
. 6-boot.sh
. 6-guarded.sh
. 6-restore.sh
. lib/kubeadm-step.sh
. lib/containers.sh

# The kubelet ignores a manifest whose name starts with a dot, and stops its pod.
TURNED_OFF=.pointsman-off.
# A watch through the former holder is silent. Its client pings after 30 s, and gives up 15 s later (apimachinery, pkg/util/net/http.go).
RECONNECT_TIME=47

check_step() {
  [ $# = 0 ] || reject_line
  mark_node
}
run_step() {
  read -r boot </proc/sys/kernel/random/boot_id
  scope_of
  open_kubeadm "$@"
  kubeadm_handover
}
kubeadm_handover() {
  if [ "$state" = reverting ] && [ ! -e "$R/handed-over" ]; then return 0; fi
  # One without the control plane reaches the API through the virtual IP, so it goes first (pkg/manager/manager.go).
  if turn_off_kube_vips without && turn_off_kube_vips with && empty "$R/handed-over" 2>/dev/null; then return 0; fi
  [ "$state" = reverting ]
}
turn_off_kube_vips() { # with|without the control plane
  local manifest role
  names "$KUBE/manifests" '' | while IFS= read -r manifest; do
    manifest=$KUBE/manifests/$manifest
    if is_set_in "$manifest" cp_enable; then
      role=with
    elif is_set_in "$manifest" svc_enable; then
      role=without
    else
      continue
    fi
    if [ "$role" = "$1" ]; then turn_off_kube_vip "$manifest" </dev/null || exit; fi
  done
}
# If the API does not answer, no Lease is known, and none is waited for. The functions that it calls read `held`.
turn_off_kube_vip() { # MANIFEST
  local held longest off="${1%/*}/$TURNED_OFF${1##*/}"
  held=$(list_leases | grep -E "^$(lease_pattern "$1") .* self\$")
  if [ -n "$held" ] && ! patiently 20 has_other_kube_vip; then
    say 'cannot hand over the virtual addresses: kube-vip is ready on no other server; fix it there first'
    return 1
  fi
  # The others look every 1 to 2.2 retry periods, and take a Lease that was not released once it expires (client-go, leaderelection.go).
  longest=$(($(variable_in "$1" vip_leaseduration 15) + 5 * $(variable_in "$1" vip_retryperiod 2)))
  empty "$R/kube-vip-off" && to_disk && tend_boot_unit && mv "$1" "$off" || return
  if [ -n "$held" ] && ! patiently "$longest" is_handed_over && ! is_handed_over except-unused; then
    say "no other server has taken kube-vip's Lease \`${held%% *}\` within $longest s; see its logs there"
    return 1
  fi
  # shellcheck disable=SC2046 # one word for each process
  end_processes $(kube_vips_of "$off")
  patiently 2 have_ended # SIGKILL takes a moment
  delete_left_addresses "$off" || return
  if is_set_in "$off" cp_enable; then await_reconnection "$off"; fi
}
# Until kube-proxy has reconnected, it would not learn that this API server stops, and would keep sending the pods' calls here. The Lease
# tells how long ago the address has moved, also if an earlier attempt or a failure has moved it.
await_reconnection() { # MANIFEST
  local age
  age=$(list_leases | grep -E "^([^ ]*/)?$(variable_in "$1" vip_leasename plndr-cp-lock) " | awk '$NF == "other" && NF == 4 { print $3; exit }')
  if [ -z "$age" ] && [ -z "$held" ]; then return 0; fi
  if [ "${age:-0}" -lt "$RECONNECT_TIME" ]; then sleep $((RECONNECT_TIME - ${age:-0})); fi
}
# variable_in MANIFEST NAME DEFAULT: the value of an environment variable, in any style of YAML.
variable_in() {
  sed 's/#.*//' "$1" 2>/dev/null | tr -s "\"'{},: \t\r\n" ' ' | sed -n "s|.* name $2 value \([A-Za-z0-9./-]*\).*|\1|p" | grep . || say "$3"
}
is_set_in() { variable_in "$1" "$2" false | grep -qix -e 1 -e t -e true; }
# Prints an extended regular expression for the NAMESPACE/NAME of the manifest's Leases (cmd/kube-vip.go, pkg/lease/lease.go).
lease_pattern() {
  local api='' services=''
  if is_set_in "$1" cp_enable; then api=$(variable_in "$1" vip_leasename plndr-cp-lock); fi
  if is_set_in "$1" svc_enable; then services="$(variable_in "$1" svc_leasename plndr-svcs-lock)|kubevip-[^ ]*"; fi
  say "([^ ]*/)?($api${api:+${services:+|}}$services)"
}
# Prints each Lease as NAMESPACE/NAME RENEWED [AGE] self|other|nobody. kube-vip goes by the name of its node, or else of its host. AGE is
# the seconds from its acquisition to its last renewal, which are both by the holder's clock (client-go, leaderelection.go).
list_leases() {
  own_api --request-timeout 3s get leases.coordination.k8s.io -A --field-selector 'metadata.namespace!=kube-node-lease' \
    -o 'jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name}|{.spec.renewTime}|{.spec.holderIdentity}|{.spec.acquireTime}{"\n"}{end}' 2>/dev/null |
    awk -F '|' -v node="$node_name" -v host="$(uname -n)" '
      function seconds(time,  at) { # a year that begins in March ends with its leap day
        split(time, at, /[-T:.Z]/)
        if (at[2] + 0 < 3) { at[1]--; at[2] += 12 }
        return ((365 * at[1] + int(at[1] / 4) + int(30.6 * (at[2] + 1)) + at[3]) * 24 + at[4]) * 3600 + at[5] * 60 + at[6]
      }
      { age = $4 == "" ? "" : sprintf("%.0f", seconds($2) - seconds($4)) }
      { print $1, $2, (age ~ /^-/ ? 0 : age), ($3 == "" ? "nobody" : $3 == node || tolower($3) == tolower(host) ? "self" : "other") }'
}
# A Lease that was neither renewed nor released in all that time is unused: a kube-vip that was killed has left it behind.
is_handed_over() { # [except-unused]
  local leases awaited="$held"
  leases=$(list_leases)
  if [ $# != 0 ]; then awaited=$(missing "$held" "$leases"); fi
  [ -z "$(missing "$(say "$awaited" | cut -d ' ' -f 1)" "$(say "$leases" | sed -n 's/ .* other$//p')")" ]
}
# A static pod's name ends with that of its node, unlike that of kube-vip's cloud provider.
has_other_kube_vip() {
  own_api --request-timeout 3s -n kube-system get pods \
    -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.nodeName} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}' 2>/dev/null |
    awk -v node="$node_name" '$1 ~ "kube-?vip.*-" $2 "$" && $2 != node && $3 == "True" { found = 1 } END { exit !found }'
}
# Prints the IDs of the processes that run with a manifest's role and Lease. Another manifest or a DaemonSet may run kube-vip too.
kube_vips_of() { # MANIFEST
  local process name
  for process in $(processes_named kube-vip); do
    for name in cp_enable svc_enable vip_leasename; do
      [ "$(environment_of "$process" | sed -n "s/^$name=//p")" = "$(variable_in "$1" "$name" '')" ] || continue 2
    done
    say "${process##*/}"
  done
}
environment_of() { tr '\0' '\n' 2>/dev/null <"$1/environ"; }
# kube-vip may end without deleting its addresses: with `vip_preserve_on_leadership_loss`, with `lb_enable` (kube-vip/kube-vip#824), in
# release 1.0.4 (#1413), or if it is killed. The next holder has them by now.
delete_left_addresses() { # MANIFEST
  local wanted link address
  for wanted in $(kube_vip_addresses "$1"); do
    ip -o addr show to "$wanted" 2>/dev/null | while read -r _ link _ address _; do
      # kube-proxy puts a Service's address on a link of its own, and a Service may have that of a node.
      if is_cni "$link" && [ "$link" != lo ] || ! in_keep "$address"; then continue; fi
      addr_del "$address" dev "$link" || exit
    done || { say "cannot delete $wanted, which kube-vip has left behind"; return 1; }
  done
}
# Those of the Services count only if no other kube-vip here may hold them.
kube_vip_addresses() { # MANIFEST
  local word process
  if is_set_in "$1" cp_enable; then
    for word in $(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s '{} \t\r\n' ' ' | grep -oE 'name: ?(vip_)?address[, ]+value: ?[^ ]+' | sed 's/.*value: *//; s/,/ /g'); do
      if are_addresses "$word"; then say "$word"; else resolve "$word"; fi
    done
  fi
  is_set_in "$1" svc_enable || return 0
  for process in $(processes_named kube-vip); do
    if environment_of "$process" | grep -qixE 'svc_enable=(1|t|true)'; then return 0; fi
  done
  own_api --request-timeout 3s get services -A -o 'jsonpath={.items[*].status.loadBalancer.ingress[*].ip}' 2>/dev/null
}
# Puts back what `kubeadm-handover` has turned off. A manifest that was written meanwhile stays, and the record keeps the old one.
end_step() {
  local folder="$KUBE/manifests" manifest
  names "$folder" "$TURNED_OFF" | while IFS= read -r manifest; do
    if [ -e "$folder/$manifest" ]; then
      mv -f "$folder/$TURNED_OFF$manifest" "$R/replaced-$manifest" || exit
    else
      mv "$folder/$TURNED_OFF$manifest" "$folder/$manifest" || exit
    fi
  done || return
  write_out "$folder"
  rm -f "$R/kube-vip-off" 2>/dev/null || :
}

start_step "$@"
