# shellcheck shell=dash
# The restart of a node's unit, for k3s, RKE2 and the kubelet.
. lib/step.sh
. lib/node.sh
. lib/containers.sh

restart_unit() {
  unsettle || return
  stale=''
  [ $# = 0 ] || { ip link set dev "$1" mtu "$2" && stale=$(subnet_file); } || return
  first=$(systemctl show -p InvocationID --value "$unit") main=$(systemctl show -p MainPID --value "$unit") starts=''
  systemctl reset-failed "$unit" 2>/dev/null
  systemctl restart --no-block "$unit" || return
  # etcd may hang after a leadership transfer, and loses no data if it is killed.
  patiently 40 has_begun || [ "$main" = 0 ] || kill -9 "$main"
  if ! patiently "$(start_seconds)" has_come_up || [ "$active" != active ]; then
    complaint=$(complaints 60 | tail -n 1)
    say "$unit is not ready after its restart, but $active${complaint:+: $complaint}; see \`journalctl -u $unit\`, or raise \`--restart-timeout\`"
    return 1
  fi
  [ "$state" != reverting ] || rm -f "$R/unsettled"
}
# k3s may be ready before flannel has read the link. flannel then rewrites its subnet file (k3s, pkg/agent/flannel/flannel.go).
has_come_up() {
  has_ended_start || return
  [ "$active" != active ] || [ -z "$stale" ] || [ "$(subnet_file)" != "$stale" ] || { active='without flannel' && return 1; }
}
has_begun() { start=$(systemctl show -p InvocationID --value "$unit") && [ "$start" != "$first" ]; }
has_ended_start() { # successfully, or with the fourth failure
  active=$(systemctl is-active "$unit")
  has_begun || { active=deactivating && return 1; }
  within "$start" "$starts" || starts=$starts$start$NL
  case $active:$starts in active:* | failed:*) ;; *"$NL"*"$NL"*"$NL"*"$NL"*"$NL") ! awaits_node ;; *) return 1 ;; esac
}
# k3s exits while its Node has an address that the host lacks, until a cloud controller updates it (k3s-io/k3s#12844).
awaits_node() { journalctl -q --no-pager -o cat -u "$unit" --since -90s 2>/dev/null | grep -q 'failed to find interface with specified node ip'; }
