# shellcheck shell=dash
# address-probe LINK,ADDRESS,UNUSED,UNUSED,UNUSED[,MAC...]...: fails if a machine with another MAC address answers ARP for an address,
# unless it also answers for two of the unused ones. It is for links that only its own step sets up.
. lib/step.sh
. lib/address-owners.sh

check_step() {
  local word
  for word; do
    is_owner_probe "$word" || reject "expected words such as LINK,ADDRESS,ADDRESS,ADDRESS,ADDRESS, found \`$command_line\`"
  done
}
run_step() { address_probe "$@"; }

start_step "$@"
