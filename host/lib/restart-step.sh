# shellcheck shell=dash
# A restart as a part of a staged command.
. lib/step.sh
. lib/node.sh
. lib/restart.sh

restart_node() { # [LINK MTU]
  local subnet='' complaint
  unsettle || return
  [ $# = 0 ] || { ip link set dev "$1" mtu "$2" && subnet=$(subnet_file); } || return
  if ! restart_unit "$(start_seconds)" 4 "$subnet"; then
    [ -n "$active" ] || return 1 # systemctl has said why
    complaint=$(complaints 60 | tail -n 1)
    say "$unit is not ready after its restart, but $active${complaint:+: $complaint}; see \`journalctl -u $unit\`, or raise \`--restart-timeout\`"
    return 1
  fi
  [ "$state" != reverting ] || rm -f "$R/unsettled"
}
