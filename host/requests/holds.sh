# shellcheck shell=dash
# holds ADDRESS: prints `held` if a link has the address.
. lib/addresses.sh

holds() {
  case $* in '' | *[!0-9a-f.:]*) usage "expected an address, found \`$*\`" ;; esac
  out=$(ip "$(family_of "$1")" -o addr show to "$1" 2>&1) || refuse "$out"
  [ -z "$out" ] || say held
}

shift && holds "$@"
