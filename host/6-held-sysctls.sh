# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- sysctls around a reload

# Daemons and their hooks write sysctls whenever they configure a link, many of them whatever their files say. The step's own commands
# have run by then, so every sysctl gets its value back. That says nothing about the files, and fails nothing.

# Prints PATH:VALUE for every network sysctl of the host and of links $1, except secrets and the old names that the kernel warns of.
# The options of bridges, their ports and bonds count too, with their paths in /sys: a daemon that starts writes them again.
own_sysctls() (
  cd /proc/sys/net 2>/dev/null || return 0
  links=$1 options=''
  set +f && set -- *
  for link in all default lo $links; do set -- "$@" */conf/"$link" */neigh/"$link"; done
  set -f
  files=$(find "$@" '(' -name conf -o -name neigh ')' ! -path '*/*/*' -prune -o -type f \
    ! -name '*_key' ! -name stable_secret ! -name base_reachable_time ! -name retrans_time -print 2>/dev/null)
  for link in $links; do
    for file in /sys/class/net/"$link"/bridge /sys/class/net/"$link"/brport /sys/class/net/"$link"/bonding; do
      [ ! -d "$file" ] || options="$options $file/"
    done
  done
  # shellcheck disable=SC2086 # the paths have no spaces
  [ -z "$options" ] || options=$(find $options -maxdepth 1 -type f -perm -600 ! -name '*slave' ! -name slaves)
  # shellcheck disable=SC2086 # the paths have no spaces
  grep -sH '' /dev/null $files $options
  return 0
)
# Prints what the kernel adds or drops when some of them are written: link-local and temporary addresses, and the routes of the first.
made_addresses() {
  { ip -o -6 addr show && ip -6 route show fe80::/64; } 2>/dev/null | awk '
    $3 == "inet6" && / temporary / { print "temporary:" $2, $4 }
    $3 == "inet6" && / scope link / { print "address:" $2, $4 (/ noprefixroute / ? " noprefixroute" : "") }
    $1 == "fe80::/64" { sub(/ linkdown/, ""); print "route:" $3, $0 }'
}
# Sets held_sysctls, for links $1, and without_ipv6. What an earlier reload has changed, and was not restored, is still to be restored.
hold_sysctls() {
  if [ "${rebooted:-no}" != no ] || [ ! -e "$R/held-sysctls" ] || ! held_sysctls=$(cat "$R/held-sysctls" 2>/dev/null); then
    held_sysctls=$(own_sysctls "$(say "$1" | sort -u)"; made_addresses)
    store held-sysctls "$held_sysctls"
  fi
  without_ipv6=''
  case $daemon:$held_sysctls in networkd:*/disable_ipv6:1* | nixos:*/disable_ipv6:1*)
    without_ipv6=$(say "$held_sysctls" | sed -n 's,^ipv6/conf/\(.*\)/disable_ipv6:1$,\1,p' | grep -vxE 'all|default') ;;
  esac
}
# networkd turns IPv6 on (networkd-sysctl.c, link_update_ipv6_sysctl). This turns it off again before a new address has passed duplicate
# detection, so no port is ever open over IPv6. It waits until networkd is idle, or an address that it is adding would fail the link.
keep_ipv6_off() {
  local link
  for link in ${without_ipv6:-}; do
    if get "/proc/sys/net/ipv6/conf/$link/disable_ipv6" && [ "$got" = 0 ] && is_asleep "$(systemctl show -p MainPID --value systemd-networkd)"; then
      say 1 >"/proc/sys/net/ipv6/conf/$link/disable_ipv6"
    fi
  done
} 2>/dev/null
# Puts $held_sysctls back, and sets present and is_reset if there was something to do.
undo_sysctls() {
  local changed given='' keys
  changed=$(reset_sysctls "$held_sysctls")
  if [ -n "$changed" ]; then
    given=$(of_new_roles "$changed")
    [ -z "$given" ] || [ "$state" != switching ] || store given-sysctls "$given"
    changed=$(missing "$changed" "$given")
  fi
  if [ -n "$changed" ]; then
    is_reset=yes
    # Keys that set other keys go first. Some are accepted only after another.
    for keys in '/(ip_forward|all/|default/)' . .; do
      write_sysctls "$(reset_sysctls "$(missing "$held_sysctls" "$given")" | grep -E "$keys")"
    done
    drop_made_addresses "$changed"
    present=$(daemon_view)
  fi
  if [ "$daemon" = networkmanager ] || has_profiles; then restore_link_locals; fi
  rm -f "$R/held-sysctls" 2>/dev/null
}
# Prints the lines of $1 whose sysctl has another value now. A counter cannot be written.
reset_sysctls() {
  {
    # shellcheck disable=SC2046 # the paths have no spaces
    cd /proc/sys/net && grep -sH '' /dev/null $(say "$1" | awk -F : '$1 ~ /\// && !seen[$1]++ { print $1 }')
    part old && say "$1"
  } 2>/dev/null | awk -F : '
    /^\001/ { all = 1; next }
    !all { present[$1] = $0; next }
    $1 ~ /\// && $1 !~ /_count$/ && $1 in present && present[$1] != $0'
}
write_sysctls() {
  local row
  say "$1" | while IFS= read -r row; do
    case $row in
      /*) say "${row#*:}" >"${row%%:*}" || set_option "${row%%:*}" "${row#*:}" ;;
      ?*) say "${row#*:}" >"/proc/sys/net/${row%%:*}" ;;
    esac
  done
} 2>/dev/null
# In a container, /sys is read-only. `ip` has the same name for most options.
set_option() { # PATH VALUE
  local link="${1%/*/*}" type=bridge
  case $1 in */brport/*) type=bridge_slave ;; */bonding/*) type=bond ;; esac
  ip link set dev "${link##*/}" type "$type" "${1##*/}" "${2%% *}" </dev/null
}
# Prints the lines of $1 that belong to the change, because a boot gives the same: those of a link that it brings up for the daemon, and
# IPv6 and the options of one that joins or leaves a bridge or bond.
of_new_roles() {
  list "$S/[rh]*/${ID%-p[0-9]*}-p[0-9]*/forward"
  {
    part old && cat "$R/old-managed"
    part new && daemon_links
    # shellcheck disable=SC2086 # the paths have no spaces
    part raised && cat "$R/forward" $paths | grep -E "^ip${TAB}link$TAB(add|.*${TAB}up($TAB|\$))" | tr "$TAB" '\n'
    part stated && stated_by_run
    part changed && say "$1"
  } 2>/dev/null |
    awk -F "[/:$TAB]" -v daemon="$daemon" '
    /^\001/ { part = substr($0, 2); next }
    part != "changed" { if (part != "stated" || $2 == "*") has[part, $1]; next }
    $1 == "" { if (("stated", $5) in has) print; next }
    $2 !~ /^(conf|neigh)$/ || daemon ~ /^n(etworkd|ixos)$/ && $4 == "disable_ipv6" { next }
    ("raised", $3) in has && ("new", $3) in has && !(("old", $3) in has) { print; next }
    ("stated", $3) in has && $1 == "ipv6" && (daemon !~ /^n(etworkd|ixos)$/ || $4 == "addr_gen_mode")'
}
# After a rollback, those links have their old roles again.
take_given_sysctls() {
  [ "$rebooted" != no ] || [ ! -s "$R/given-sysctls" ] || write_sysctls "$(cat "$R/given-sysctls")"
}
# The kernel makes an address as soon as these are written, and keeps it when they get their old value. $1 has the lines that were reset.
drop_made_addresses() {
  local link address
  for link in $(say "$1" | sed -nE 's,^ipv6/conf/(.*)/(addr_gen_mode|use_tempaddr):.*,\1,p' | sort -u); do
    missing "$(made_addresses | grep -F -e "address:$link " -e "temporary:$link ")" "$held_sysctls" | while read -r _ address _; do
      ip -6 addr del "$address" dev "$link"
    done
  done
} 2>/dev/null
# NetworkManager turns IPv6 off and on, and then takes the link-local address for one that someone else has removed.
restore_link_locals() {
  local stated link words
  stated=$(stated_by_run)
  missing "$(say "$held_sysctls" | grep -E '^(address|route):')" "$(made_addresses)" | while read -r link words; do
    if within "${link#*:}$TAB*" "$stated" || ! within "${link#*:}" "$(own_managed)"; then continue; fi
    # shellcheck disable=SC2086 # a list of words
    case $link in
      address:*) ip -6 addr add $words dev "${link#*:}" ;;
      route:*) ip -6 route append $words ;;
    esac
  done
} 2>/dev/null

# --- in a guarded step

# Runs the activation. The reload of a network tool may change a sysctl only if a changed line can have asked for that.
run_keeping_sysctls() {
  local daemon=other held_sysctls without_ipv6 managed present at_rest
  if ! is_network_tool "$tool" || [ "$tool" = nixos ] || ! is_own_network || may_set_sysctls; then
    run_command
    return
  fi
  if [ "$tool" = networkmanager ]; then daemon=networkmanager
  elif [ -d "$NETWORKD_STATE/links" ] && is_running systemd-networkd; then daemon=networkd; fi
  managed=$(daemon_links 2>/dev/null)
  store old-managed "$managed"
  hold_sysctls "$touched"
  run_command || return
  [ "$daemon" = other ] || until_calm
  undo_sysctls
  return 0
}
# Whether a file changes in more than DNS, NTP, and IPv4 addresses, leases and routes.
may_set_sysctls() { ! each_file keeps_other_lines; }
# The order counts, because the same line may stand under several interfaces.
keeps_other_lines() { [ "$(other_lines "$R/old-$item")" = "$(other_lines "$text")" ]; }
# Prints the lines of file $1 that have another key than those. A part of an IPv6 address looks like one. An item of a YAML list has the
# key of its list.
other_lines() {
  [ ! -f "$1" ] || awk '
    function is_other(key) {
      return key !~ /^(dns.*|domains|search|nameservers|ntp|dhcp4?|address(es|[0-9]*)|ipaddr|netmask|gateway4?|route(s|[0-9]*)|to|via|destination|target|metric|table)$/
    }
    { $0 = tolower($0); sub(/(^|[ \t])[#;].*/, ""); sub(/[ \t\r]+$/, "") }
    /^\[/ { section = $0 }
    !NF || section == "[ipv4]" && /^method=(auto|manual)$/ { next }
    $1 ~ /^[^=:]+:$/ { list = substr($1, 1, length($1) - 1) }
    /^[ \t]*(\[[a-z0-9]*\]|- [^:]*)$/ { if (list != "" && is_other(list)) print; next }
    $1 == "option" && $2 == "interface" { next } # of a route
    !/[=:]/ { if (is_other($1 ~ /^(option|list|config)$/ ? $2 : $1)) print; next }
    $1 !~ /^-$|[=:]/ && $2 !~ /^=/ { print; next }
    {
      for (rest = $0; match(rest, /[a-z0-9_-]*[ \t]*[=:]/); rest = substr(rest, RSTART + RLENGTH)) {
        key = substr(rest, RSTART, RLENGTH - 1); gsub(/[ \t]/, "", key)
        if (is_other(key)) { print; next }
      }
    }' "$1"
}
