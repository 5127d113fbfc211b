# shellcheck shell=dash
# Programs that the kubelet runs on the host's network, and starts again if they end.
. 0-start.sh
. 1-waits.sh

# Ends program $1 on the host's network, if an argument contains $2. The API server closes its port at once, and then waits a minute for
# its watches. None of these programs loses data if it is killed.
# shellcheck disable=SC2046 # one word for each process
stop_container() { end_processes $(find_container "$@"); }
end_processes() { # PID...
  pids=$*
  [ -z "$pids" ] || { kill "$@"; patiently 4 have_ended || kill -9 "$@"; }
}
find_container() {
  (set +f && grep -lsx "$(printf %.15s "$1")" /proc/[0-9]*/comm) | while IFS=/ read -r _ _ pid _; do
    [ "$(readlink "/proc/$pid/ns/net")" != "$(readlink /proc/self/ns/net)" ] || ! grep -qsF "$2" "/proc/$pid/cmdline" || say "$pid"
  done
}
have_ended() { for pid in $pids; do [ ! -e "/proc/$pid/exe" ] || return; done; }
# flannel writes this file anew at each start.
subnet_file() { stat -c '%i %y' /run/flannel/subnet.env 2>/dev/null || say none; }
