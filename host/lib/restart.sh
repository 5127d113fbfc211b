# shellcheck shell=dash
# The restart of a node's unit, for k3s, RKE2 and the kubelet, in proved and in guarded steps.
. 0-start.sh
. 1-waits.sh
. lib/containers.sh

# restart_unit SECONDS STARTS [SUBNET-FILE]: fails unless $unit is ready within that time and so many starts, and sets active to its state.
# With the present `subnet_file`, flannel must have started too.
restart_unit() {
  local allowed="$2" stale="${3:-}" first main starts=''
  active=''
  first=$(systemctl show -p InvocationID --value "$unit") main=$(systemctl show -p MainPID --value "$unit")
  systemctl reset-failed "$unit" 2>/dev/null # a unit that has failed too often refuses to start
  systemctl restart --no-block "$unit" || return
  # etcd may hang after a leadership transfer, and loses no data if it is killed.
  patiently 40 has_begun || [ "$main" = 0 ] || kill -9 "$main"
  patiently "$1" has_come_up && [ "$active" = active ]
}
# k3s may be ready before flannel has read the link. flannel then rewrites its subnet file (k3s, pkg/agent/flannel/flannel.go).
has_come_up() {
  has_ended_start || return
  [ "$active" != active ] || [ -z "$stale" ] || [ "$(subnet_file)" != "$stale" ] || { active='without flannel' && return 1; }
}
has_begun() { start=$(systemctl show -p InvocationID --value "$unit") && [ "$start" != "$first" ]; }
has_ended_start() { # successfully, or with the failure of the last allowed one
  active=$(systemctl is-active "$unit")
  has_begun || { active=deactivating && return 1; }
  within "$start" "$starts" || starts=$starts$start$NL
  case $active in active | failed) return 0 ;; esac
  # shellcheck disable=SC2086 # one word for each start
  set -- $starts
  [ $# -gt "$allowed" ] && ! awaits_node
}
# k3s exits while its Node has an address that the host lacks, until a cloud controller updates it (k3s-io/k3s#12844).
awaits_node() { journalctl -q --no-pager -o cat -u "$unit" --since -90s 2>/dev/null | grep -q 'failed to find interface with specified node ip'; }
