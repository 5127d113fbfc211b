# shellcheck shell=dash
# etcd-certified UNIT ADDRESS...: checks that this member's peer certificate covers these addresses. In DER, an address SAN is the tag 0x87,
# its length and its bytes (RFC 5280, 4.2.1.6).
. lib/unit-step.sh
. lib/addresses.sh
. lib/node.sh

check_step() {
  [ $# != 0 ] || reject_line
  check_unit "$1"
  check_names "$@"
}
run_step() { open_node "$1" && shift && etcd_certified "$@"; }
etcd_certified() {
  der=" $(sed -n -e '/END CERT/q' -e '/^[^-]/p' "$tls/peer-server-client.crt" | base64 -d | od -An -v -tu1 | tr -s ' \n' '  ') "
  for address; do
    case $der in *" 135 $(say "$address" | address_bytes) "*) ;; *) say "\`$tls/peer-server-client.crt\` is not valid for \`$address\`"; return 1 ;; esac
  done
}

start_step "$@"
