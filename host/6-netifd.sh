
# --- OpenWrt's netifd

# A reload restarts each interface whose addresses or gateway differ from what netifd read last, even if the kernel has the new ones already.
# A bridge that loses its last user is deleted (netifd, device.c, device_release), and the kernel drops all routes of a link that loses its
# last IPv4 address (net/ipv4/fib_frontend.c, fib_inetaddr_event). So for the time of the reload each link gets one more user and this address.
SPARE_ADDRESS=127.0.77.1/32
NETIFD_FILE=/etc/config/network
UNCOMMITTED=/tmp/.uci/network

# netifd has no directory for trial files, so the new text is mounted over the old one while it reads. A reboot clears that too.
cover_netifd_file() {
  [ "$kind" = file ] && [ -e "$target" ] || return 0
  if ! trouble=$(mount -o bind "$new" "$target" 2>&1); then
    trouble="the new \`$target\` cannot be tried before it is written: $trouble"
    return 1
  fi
}
uncover_netifd_file() {
  if grep -qs "/[.]pointsman-[^ ]* $NETIFD_FILE " /proc/self/mountinfo; then umount -l "$NETIFD_FILE"; fi
  if [ -e "$UNCOMMITTED.pointsman" ]; then cat "$UNCOMMITTED.pointsman" >>"$UNCOMMITTED" && rm -f "$UNCOMMITTED.pointsman"; fi
}
reload_netifd() {
  had=$(view with_virtual) static=$(static_links) leased=$(leased_interfaces)
  each_static hold_link
  drop_new_vlans
  # netifd also reads what `uci set` has not committed.
  [ ! -s "$UNCOMMITTED" ] || mv "$UNCOMMITTED" "$UNCOMMITTED.pointsman"
  trouble=$(ubus call network reload 2>&1)
  reloaded=$?
  uncover_netifd_file
  # netifd adds the routes of a lease again by itself, and they would be there twice.
  [ -z "$leased" ] || patiently 5 are_leases_back
  # Other settings of a bridge, such as its MTU, still make netifd create it again.
  dropped=$(missing "$had" "$(view with_virtual)")
  ! has_process keepalived || dropped=$(missing "$dropped" "$(moved "$dropped")")
  each_fact "$dropped" add_back
  pause # hotplug scripts run after the answer
  each_static release_link
  # netifd answers `remove` at once. It acts 100 ms later, and then takes down a link that has no other user.
  patiently 5 holds_no_link
  each_static drop_spare_address
  return "$reloaded"
}
leased_interfaces() { held_by_netifd | awk -F "$TAB" '$3 == "proto" && $4 == "dhcp" { dhcp[$1] } $3 == "up" && $1 in dhcp { print $1 }'; }
are_leases_back() { [ -z "$(missing "$leased" "$(held_by_netifd | awk -F "$TAB" '$3 == "up" { print $1 }')")" ]; }
# netifd never brings up a VLAN of a `device` section that it has not created itself (vlandev.c, vlandev_set_up).
drop_new_vlans() {
  for section in $(uci -q show network | sed -n "s/\.type='8021[a-z]*'\$//p"); do
    link=$(uci -q get "$section.name") || continue
    known=$(ubus call network.device status) || return 0
    case $known in *"$NL$TAB\"$link\": {"*) ;; *) ip link del dev "$link" ;; esac
  done >/dev/null 2>&1
}
# Only links that netifd has brought up: it would reset any other link that it is given (system-linux.c, system_if_clear_state).
static_links() {
  ubus call network.interface dump 2>/dev/null | awk -F '"' '
    $2 == "interface" { link = "" }
    $2 == "l3_device" && $4 ~ /^[A-Za-z0-9._-]+$/ { link = $4 }
    $2 == "proto" && $4 == "static" && link != "" && link != "lo" && !seen[link]++ { print link }'
}
each_static() { count=0 && for link in $static; do count=$((count + 1)) && "$1" "$link" "pointsman$count"; done >/dev/null 2>&1; }
hold_link() {
  ip addr add "$SPARE_ADDRESS" dev "$1" || ip link show dev "$1" || return 0 # netifd must let go of a deleted link, and of its ports
  ubus call network add_dynamic "{\"name\":\"$2\",\"proto\":\"none\",\"device\":\"$1\"}"
}
release_link() { ubus call "network.interface.$2" remove; } # `down` removes it too, but is never answered
holds_no_link() { ! ubus call network.interface dump 2>/dev/null | grep -q '"interface": "pointsman[0-9]*"'; }
drop_spare_address() { ip addr del "$SPARE_ADDRESS" dev "$1"; }
