# shellcheck shell=dash
# shellcheck disable=SC2034 # the scripts that use this file read these variables
# The NixOS system that a command names: a path in the store, or `old`.
. 6-nixos.sh
. lib/unit-step.sh

system_of() { system=$1 && [ "$1" != old ] || system=$(cat "$R/old-system"); }
check_system() { # UNIT SYSTEM|old
  [ $# = 2 ] || reject_line
  check_k3s_unit "$1"
  if [ "$2" = old ]; then readlink -f "$PROFILE" >"$R/old-system"; else is_system "$2" || reject "$trouble"; fi
}
