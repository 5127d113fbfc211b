# shellcheck shell=dash
# address-probe WORD...: runs the staged command of that name at once, for runbooks. Refuses if an address has an owner.
. lib/address-owners.sh

probe_by_hand() {
  local word taken
  for word; do is_owner_probe "$word" || usage "expected LINK,ADDRESS,ADDRESS,ADDRESS,ADDRESS, found \`$word\`"; done
  taken=$(address_probe "$@") || refuse "$taken"
}

shift && probe_by_hand "$@"
