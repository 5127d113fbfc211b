# shellcheck shell=dash
# shellcheck disable=SC2154 # the other parts of the program set the record's variables

# --- the ports of guests. A reload takes them out of their bridge, because no network file lists them.

# Sets guests to rows of PORT, BRIDGE, FLAGS and VLANS, if the command that is about to run may reload the network.
# An undo also gets the ports that the activation has left without a bridge.
save_guests() {
  local detached
  guests=''
  case $command_kind in activate | undo) ;; *) return 0 ;; esac
  is_network_tool "$tool" || [ "$tool" = command ] || return 0
  if [ -s "$R/guests" ] && [ "$rebooted" = no ]; then
    guests=$(cat "$R/guests")
    detached=$(detached_guests)
  fi
  guests=$(guest_ports; printf %s "${detached:-}")
  store guests "$guests"
}
# A guest's port is a tap or a veth in one of the host's own bridges, unless the change itself names it.
guest_ports() {
  local named port bridge flags
  named=$({ texts_of '/(network|netplan|NetworkManager)(/|$)'; grep "${TAB}command$TAB" "$R/guarded"; } |
    sed 's/#.*//' | grep -oE '[A-Za-z0-9._-]+')
  bridge_ports | while IFS=$TAB read -r port bridge flags; do
    if within "$bridge" "$touched" && ! within "$port" "$named"; then
      say "$port$TAB$bridge$TAB$flags$TAB$(vlans_of "$port")"
    fi
  done
}
# busybox shows no kinds, so there the usual names decide. In a container, the host's own NICs are veths too.
bridge_ports() {
  { ip -d -o link show || ip -o link show; } 2>/dev/null | awk -v OFS="$TAB" '
    { port = $2; sub(/[@:].*/, "", port); bridge = ""; flags = "-" }
    port !~ /'"$GUEST_PORTS"'/ && !(/ (tun|veth) .*bridge_slave / && port !~ /^(eth|en)/) { next }
    / (bond|vrf)_slave / { next }
    {
      for (i = 3; i < NF; i++) {
        if ($i == "master") bridge = $(i + 1)
        if (($i " " $(i + 1)) ~ /^((isolated|hairpin|guard|root_block) on|(learning|flood) off)$/)
          flags = flags " " $i " " $(i + 1)
      }
      if (bridge != "") print port, bridge, flags
    }'
}
vlans_of() { # of port $1: the words of each `bridge vlan add`, with commas between them
  bridge -compressvlans vlan show dev "$1" 2>/dev/null | awk -v port="$1" '
    $1 == port { $1 = ""; $0 = $0 }
    $1 ~ /^[0-9]/ { printf "%s%s%s,", $1, (/PVID/ ? " pvid" : ""), (/Untagged/ ? " untagged" : "") }'
}
# Prints the rows of guests whose port exists and is in no bridge. A guest that has stopped has no port.
detached_guests() {
  { ip -o link show && part guests && say "$guests"; } | awk '
    /^\001/ { listed = 1; next }
    !listed { sub(/[@:].*/, "", $2); if (!/ master /) free[$2]; next }
    $1 in free'
}
guests_back() {
  local port bridge flags vlans vlan
  detached_guests | while IFS=$TAB read -r port bridge flags vlans; do
    ip link set dev "$port" master "$bridge" || continue
    # shellcheck disable=SC2086 # these are lists of words
    if [ "$flags" != - ]; then bridge link set dev "$port" ${flags#-}; fi
    if [ -n "$vlans" ] && [ "$vlans" != "$(vlans_of "$port")" ]; then
      bridge vlan del dev "$port" vid "$(vlans_of "$port" | sed 's/[ ,].*//')"
      # shellcheck disable=SC2086 # these are lists of words
      say "${vlans%,}" | tr , '\n' | while read -r vlan; do bridge vlan add dev "$port" vid $vlan; done
    fi
    ip link set dev "$port" up
  done >/dev/null 2>&1
}
guests_remain() {
  local lost
  if [ -z "$guests" ]; then return 0; fi
  lost=$(detached_guests | head -n 1)
  if [ -z "$lost" ]; then return 0; fi
  trouble="the change took the guest's port \`${lost%%"$TAB"*}\` out of its bridge \`$(say "$lost" | cut -f 2)\`"
  trouble="$trouble: stop or move that guest first"
  return 1
}
