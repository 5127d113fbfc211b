# shellcheck shell=dash
# Sets the MTU of running pods.
. lib/step.sh

check_mtu() {
  case $1 in *[!0-9]*) reject "\`$1\` is not an MTU" ;; esac
  command -v nsenter >/dev/null || reject "\`nsenter\` is needed to set the MTU of pods"
}
resize_pods() { # MTU BRIDGE [LINK...]
  local mtu="$1" link room
  shift
  pod_ports "$1" | while read -r port peer kind place; do
    resize_pod "$port" "$peer" "$kind" "$place" "$mtu" || ! ip link show dev "$port" >/dev/null 2>&1 || { say "cannot set the MTU of the pod on $port"; exit 1; }
  done || return
  # A bridge follows its ports, but only until its own MTU is set once (net/bridge/br_if.c, br_mtu_auto_adjust).
  for link; do
    if is_ipv6_tunnel "$link"; then room=$((mtu - 20)); else room=$mtu; fi # its outer header is larger
    case $(ip -o link show dev "$link" 2>/dev/null) in '' | *" mtu $room "*) ;; *) ip link set dev "$link" mtu "$room" || return ;; esac
  done
}
pod_ports() { # of bridge $1: PORT PEER-INDEX link-netns|link-netnsid NAMESPACE
  ip -o link show master "$1" type veth 2>/dev/null | sed -n 's/^[0-9]*: \([^@]*\)@if\([0-9]*\): .* \(link-netns[id]* [^ \\]*\).*/\1 \2 \3/p'
}
# containerd and CRI-O name their namespaces. Docker's are found by a process in them.
resize_pod() { # the words of `pod_ports`, and the MTU
  local space inner
  case $3 in
    link-netns) space=/run/netns/$4 ;;
    *) space=/proc/$(lsns -n -t net -o NETNSID,PID | awk -v id="$4" '$1 == id { print $2; exit }')/ns/net ;;
  esac
  inner=$(nsenter --net="$space" ip -o link show | sed -n "s/^$2: \([^@]*\)@.*/\1/p")
  nsenter --net="$space" ip link set dev "$inner" mtu "$5" && ip link set dev "$1" mtu "$5"
}
