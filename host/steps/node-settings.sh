# shellcheck shell=dash
# node-settings UNIT [[vxlan|host-gw] NODE-IP[,NODE-IP] [TLS-SAN...]]: writes our only drop-in, or removes it if there are no values.
# `node-ip` is omitted if it is set elsewhere, because it would be appended to a flag. It is also omitted if it could hide an IPv6 address
# that k3s detected; then only the address order decides.
. lib/unit-step.sh
. lib/addresses.sh
. lib/node.sh

check_step() {
  local late
  [ $# != 0 ] || reject_line
  check_k3s_unit "$1"
  open_node "$1"
  if [ $# -gt 2 ] && late=$(late_names | grep -m 1 .); then
    reject "\`tls-san\` in $late would replace the names of $settings; rename that file, or write \`tls-san+\` there"
  fi
  check_names "$@"
}
run_step() { open_node "$1" && shift && node_settings "$@"; }
node_settings() {
  local backend=''
  case ${1:-} in vxlan | host-gw) backend=$1 && shift ;; esac
  unsettle || return
  # The rollback timer of a record runs the program that armed it, and an earlier one knows only its own name for the file.
  [ ! -f "$R/program" ] || grep -q -F "${settings##*/}" "$R/program" || { named=$settings && settings=$older && older=$named; }
  if [ $# = 0 ]; then
    rm -f "$settings" "$older" && { [ ! -d "$config.d" ] || write_out "$config.d"; }
    return
  fi
  own=$(node_ips)
  if [ -n "$own" ] && ! agrees_with "$own" "$1"; then
    say "the configuration of $unit has \`node-ip\` $own, expected $1"
    return 1
  fi
  mkdir -p "$config.d" && {
    say '# Written by Pointsman while this node changes, and removed at the end.'
    [ -z "$backend" ] || say "flannel-backend: $backend"
    case $1 in *:*) ;; *) [ -n "$own$(ip -6 route show default 2>/dev/null)" ] || say "node-ip: $1" ;; esac
    shift
    [ $# = 0 ] || { say 'tls-san+:' && printf '  - %s\n' "$@" | sed 's/[^ ]*:.*/"&"/'; }
  } >"$settings.new" && write_out "$settings.new" && mv -f "$settings.new" "$settings" && rm -f "$older" &&
    write_out "$config.d"
}
# Whether the lines $1 have each of the addresses $2, and at most one of each family.
agrees_with() {
  ! say "$2" | tr , '\n' | address_bytes | grep -q -v -x -F "$(say "$1" | address_bytes)" &&
    [ "$(say "$1" | grep -c :)" -le 1 ] && [ "$(say "$1" | grep -c -v :)" -le 1 ]
}
# The drop-ins that k3s reads after ours, and whose `tls-san` replaces ours.
late_names() {
  drop_ins | awk -v ours="${settings##*/}" '$0 > ours' | while IFS= read -r file; do
    ! grep -q -E "^([^#]*[{,])?[[:space:]]*[\"']?tls-san[\"']?[[:space:]]*:" "$config.d/$file" || say "$config.d/$file"
  done
}

start_step "$@"
