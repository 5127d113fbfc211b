# shellcheck shell=dash
# Makes sure that etcd can do without this member, and hands its leadership to another.
. 1-waits.sh
. lib/etcd.sh

etcd_hand_over() { # ADDRESS...
  patiently 20 is_spare || { say 'cannot restart this etcd member: the others have no quorum without it; fix them first'; return 1; }
  leads || return 0
  for address; do
    heir=$(members 2>/dev/null | grep ' other voter ' | grep -F "https://$(with_port "$address" 2380)") || continue
    objection=$(etcd_ask Maintenance/MoveLeader "8 $(say "${heir%% *}" | tr . ' ')")
    leads || return 0
  done
  [ "${state:-}" = reverting ] || { say "cannot transfer the leadership to another etcd member${objection:+: $objection}"; return 1; }
}
leads() { metrics | grep -qx 'etcd_server_is_leader 1'; }
# A member without a leader does not help the quorum. An inactive peer whose port answers may be cut off only by the change.
is_spare() {
  # shellcheck disable=SC2046 # two numbers
  set -- $(member_state)
  [ "${1:-0}" = 1 ] || return 0
  others=$(members 2>/dev/null | grep ' other voter ')
  needed=$((($(say "$others" | grep -c .) + 1) / 2 + 1))
  [ -z "$others" ] || [ "$2" -ge "$needed" ] || [ "$(say "$others" | answers | grep -c .)" -ge "$needed" ]
}
# Prints a line for each of the members on standard input that answers at a peer URL.
answers() {
  local urls url
  while read -r _ _ _ urls _; do
    for url in $(say "$urls" | tr , ' '); do
      curl -q -s -m 2 --noproxy '*' -o /dev/null "$url" </dev/null
      case $? in 6 | 7 | 28) ;; *) say yes && break ;; esac # DNS failure, no connection, timeout; other errors come from TLS
    done
  done
}
