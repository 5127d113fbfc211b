# shellcheck shell=dash
# node-unit UNIT SYSTEM|old: uses only that unit of a system. Activating all of it would change the network out of the proved order.
. 6-files.sh
. lib/nixos-system.sh

check_step() {
  check_system "$@"
  [ "$2" = old ] || [ -e "$2/etc/systemd/system/$unit.service" ] || reject "\`$2\` has no unit \`$unit\`"
}
run_step() { open_unit "$1" && node_unit "$2"; }
node_unit() {
  system_of "$1"
  unsettle && (umask 022 && generate_units pointsman-node "$system/etc/systemd/system" "$unit.service") && systemctl daemon-reload
}

start_step "$@"
