# shellcheck shell=dash
# connections ADDRESS: TCP connections that would hang without it, as LOCAL REMOTE PROGRAM. Omits logins to this host, and
# those of a controller that runs on it, which has POINTSMAN_LOGIN in the environment of each `ssh` and its proxy command.
. lib/addresses.sh

connections() {
  local held near far users name pid
  case $* in '' | *[!0-9a-f.:]*) usage "expected an address, found \`$*\`" ;; esac
  command -v ss >/dev/null || refuse 'ss is not installed'
  # The former holder of a virtual address lists its dead connections until they time out.
  held=$(ip "$(family_of "$1")" -o addr show to "$1" 2>&1)
  [ -n "$held" ] || return 0
  ss -Htnp state established src "$(with_port "$1" '*')" | while read -r _ _ near far users; do
    name=${users#*\"} pid=${users#*pid=}
    name=${name%%\"*}
    case $name in sshd* | dropbear*) continue ;; esac
    grep -qs POINTSMAN_LOGIN= "/proc/${pid%%,*}/environ" || say "connection $near $far ${name:--}"
  done | head -n 20
}

shift && connections "$@"
