# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- Calico's BIRD

# BIRD 1.6 forgets a subnet when one of its primary addresses goes, even if another stays (nest/rt-dev.c, nest/iface.c). It then sends
# the other nodes' pods to the default gateway, until it starts again.
list_birds() {
  processes_named 'bird6*' | while IFS= read -r process; do
    ! tr '\0' ' ' <"$process/cmdline" | grep -q /run/calico/ || say "${process##*/}"
  done 2>/dev/null
}
# Prints LINK:NETWORK and the address, for each one that is not secondary.
list_primaries() { ip -o addr show | awk "$NETWORK_BITS"' / scope global / && !/ (secondary|temporary) / { print $2 ":" network_bits($4), $4 }'; }
# Sets primaries, which stays empty on a host without that BIRD.
watch_bird() {
  primaries=''
  if has_process 'bird6*' && [ -n "$(list_birds)" ]; then primaries=$(list_primaries); fi
}
# Restarts it if it has lost a subnet since the last call. Its pod starts it again at once. SIGTERM would make its peers drop its routes.
wake_bird() {
  [ -n "${primaries:-}" ] || return 0
  local earlier="$primaries" pid
  primaries=$(list_primaries)
  printf '%s\n' "$primaries" - "$earlier" | awk '
    $0 == "-" { is_earlier = 1 }
    !is_earlier { subnets[$1]; addresses[$0] }
    is_earlier && $1 in subnets && !($0 in addresses) { is_lost = 1 }
    END { exit !is_lost }' || return 0
  for pid in $(list_birds); do kill -9 "$pid" 2>/dev/null || :; done
}
