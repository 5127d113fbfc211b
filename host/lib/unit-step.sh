# shellcheck shell=dash
# Checks for a command whose first argument is the unit of a node.
. lib/step.sh
. lib/distribution.sh

check_unit() {
  mark_node
  open_unit "$1" || reject_unit
  [ "$(systemctl show -p LoadState --value "$unit" 2>/dev/null)" = loaded ] || reject "systemd has no unit \`$unit\`"
}
check_k3s_unit() {
  check_unit "$1"
  [ -n "$env_prefix" ] || reject_unit
}
reject_unit() { reject "expected a unit of k3s or RKE2, found \`$unit\`"; }
check_names() {
  local word
  for word; do
    case :$word in *[!A-Za-z0-9.:,-]* | *:-*) reject "\`$word\` is neither an address nor a name" ;; esac
  done
}
