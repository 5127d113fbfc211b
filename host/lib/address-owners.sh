# shellcheck shell=dash
# Names the machines that already have the addresses which this host is to take.
. lib/arp.sh

# Probes all words at once.
address_probe() {
  local word taken
  # shellcheck disable=SC2086 # the word is split at its commas
  taken=$(for word; do (IFS=, && set -- $word && IFS=$SPACES && name_owner "$@") & done; wait)
  [ -z "$taken" ] || { say "$taken"; return 1; }
}
is_owner_probe() { case $1 in *,*,*,*,*) checked_probe "$1" ;; *) return 1 ;; esac; }
# LINK ADDRESS, three unused addresses, and the MAC addresses that may answer. One that answers for two of the three is a proxy.
name_owner() {
  local owner waiver=", or add \`--accept address-in-use:$2\`"
  [ "$verb" != address-probe ] || waiver=''
  for _ in 1 2 3 4 5; do
    if ip -o link show dev "$1" | grep -q NO-CARRIER; then sleep 1; fi
  done
  owner=$(ask_arp "$1" "$2" 2>/dev/null)
  if [ "$owner" = unsent ]; then
    say "no ARP probe for $2 could be sent on \`$1\`. Install \`arping\`${waiver:+, or add \`--accept unprobed-address:$2\`}"
    return
  fi
  case " $* none " in *" $owner "*) return ;; esac
  # After a cutover this host has the address already, so its other NICs on the segment answer for it.
  if [ -n "$(ip -o addr show to "$2")" ] && ip -o link show | grep -q "link/ether $owner "; then return; fi
  [ "$(who_has "$1,$3" "$1,$4" "$1,$5" | grep -c " $owner")" -ge 2 ] ||
    say "$2 is in use: $owner answers ARP for it on \`$1\`. Choose another address$waiver"
}
