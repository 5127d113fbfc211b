# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- what netifd holds

# Prints the held state of the interfaces that its file has made (ubus.c, netifd_dump_status). Of an interface that is not static, only
# those servers and domains count that the file names, because the rest is leased.
held_by_netifd() {
  { uci -q show network | sed -n "s/^network\.\([^.]*\)\.dns[_a-z]*=/\1 /p" | tr -d "'"; part dump; ubus call network.interface dump; } |
    awk -F '"' -v OFS="$TAB" '
    /^\001/ { all = 1; next }
    !all { count = split($0, word, " "); for (i = 2; i <= count; i++) stated[word[1], word[i]]; next }
    /^\t\t\t"/ { key = $2; held[key] = NF > 3 ? $4 : $3; gsub(/^: |[[,]$/, "", held[key]) }
    /^\t\t\t\t"/ && key ~ /^dns-/ {
      if (held["proto"] == "static" || (held["interface"], $2) in stated) held[key] = held[key] (held[key] == "" ? "" : " ") $2
      else if (key == "dns-server") held["lease-DNS"] = "used"
    }
    /^\t\t\t\t"/ { inner = $2 }
    /^\t\t\t\t\t"/ && key == "inactive" && inner == "dns-server" { held["lease-DNS"] = "unused" }
    /^\t\t[}]/ {
      if (held["up"] != "true") delete held["up"]
      if (held["dynamic"] != "true") for (key in held) {
        if (key ~ /^(up|autostart|proto|device|uptime|dns-server|dns-search|lease-DNS)$/) print held["interface"], "netifd", key, held[key]
      }
      split("", held)
    }'
}
# Prints INTERFACE KEY for what the lines that the plan changes may do. netifd restarts an interface whose section or device has changed,
# and those on top of it (interface.c, interface_change_config). It is down, and has no servers, until it has its lease again.
stated_in_uci() {
  [ "$kind:$target" = "file:$NETIFD_FILE" ] || return 0
  { changed_lines "$(uci_options <"$R/old-$item")" "$(uci_options <"$text")" && part held && say "$held"; } | awk -F "$TAB" -v OFS="$TAB" '
    /^\001/ { all = 1; next }
    !all && $1 == "interface" { changed[$2]; if ($3 ~ /^(|proto|device|ifname|disabled|auto)$/) print $2, "*" }
    !all && $1 !~ /^(interface|route6?|rule6?)$/ { is_all = 1 }
    all && $3 == "device" { device[$1] = $4; if ($1 in changed) restarted[$4] }
    all && $3 == "proto" { proto[$1] = $4 }
    END {
      for (name in proto) {
        is_stated = is_all || name in changed || !(name in device)
        for (other in restarted) if (index(device[name], other) == 1) is_stated = 1
        if (is_stated) print name, "uptime"
        if (is_stated && proto[name] != "static") print name, "up\n" name, "dns-server\n" name, "dns-search"
      }
    }'
}
uci_options() { # TYPE NAME OPTION VALUE, and a line without an option for each section
  tr -d "\"'" | awk -v OFS="$TAB" '
    $1 == "config" { type = $2; name = $3; print type, name, "" }
    $1 == "option" || $1 == "list" { key = $2; $1 = $2 = ""; print type, name, key, $0 }'
}
# netifd can only load files. So it loads them once more, with the old DNS settings of differences $1 as uncommitted changes.
restore_netifd() {
  local name key old
  say "$1" | grep -qE "$TAB(dns-|lease-DNS)" || return 0
  [ ! -s "$UNCOMMITTED" ] || mv "$UNCOMMITTED" "$UNCOMMITTED.pointsman"
  say "$1" | while IFS=$TAB read -r name _ key _ old _; do
    case $key:$old in
      dns-server:*) key=dns ;;
      dns-search:*) key=dns_search ;;
      lease-DNS:used) key=peerdns old=1 ;;
      lease-DNS:unused) key=peerdns old=0 ;;
      *) continue ;;
    esac
    uci -q delete "network.$name.$key"
    [ "$old" = - ] || uci set "network.$name.$key=$old"
  done
  if [ "$state" = switching ]; then each_item lay_trial; fi
  ubus call network reload
  rm -f "$UNCOMMITTED"
  uncover_netifd_file
}

# Compares the file with the running interfaces, as `unloaded` prints it. netifd shows no more of what it has read.
unloaded_by_netifd() {
  local held name proto device section
  held=$(held_by_netifd)
  for name in $(say "$held" | awk -F "$TAB" '$3 == "up" { print $1 }'); do
    proto=$(held_value "$name" proto) device=$(held_value "$name" device)
    case $(uci -q get "network.$name"):$(uci -q get "network.$name.disabled") in
      :* | *:1 | *:true | *:on | *:yes)
        compare_option "$name" disabled 0 1
        continue ;;
    esac
    # netifd runs a protocol that it does not know as `none`.
    [ "$proto" = none ] || compare_option "$name" proto "$proto" "$(uci -q get "network.$name.proto")"
    if say "$held" | grep -q "^$name${TAB}netifd${TAB}dns-server$TAB"; then
      compare_option "$name" dns "$(ipv4_words "$(held_value "$name" dns-server)")" "$(ipv4_words "$(uci -q get "network.$name.dns")")"
    fi
    case $(held_value "$name" lease-DNS):$(uci -q get "network.$name.peerdns") in
      used:0) compare_option "$name" peerdns 1 0 ;;
      unused:1 | unused:) compare_option "$name" peerdns 0 1 ;;
    esac
    if [ "$proto" = dhcp ]; then compare_hostname "$name" "$device"; fi
  done
  for name in $(uci -q show network | sed -n 's/^network\.\([a-zA-Z0-9_]*\)=interface$/\1/p'); do
    proto=$(uci -q get "network.$name.proto")
    case $(held_value "$name" autostart):$proto:$(uci -q get "network.$name.disabled") in
      :dhcp: | :dhcp:0) compare_option "$name" "new interface" - "$proto" ;;
    esac
  done
  for section in $(uci -q show network | sed -n 's/\.macaddr=.*//p'); do
    [ "$(uci -q get "$section")" = device ] || continue
    device=$(uci -q get "$section.name") || continue
    # netifd sets it only on a device that is in use.
    ip -o link show dev "$device" | grep -q '[<,]UP[,>]' || continue
    name=$(uci -q get "$section.macaddr" | tr A-F a-f | grep -E '^([0-9a-f]{2}:){5}[0-9a-f]{2}$') || continue
    compare_option "$device" macaddr "$(cat "/sys/class/net/$device/address")" "$name"
  done
}
held_value() { say "$held" | awk -F "$TAB" -v name="$1" -v key="$2" '$1 == name && $3 == key { print $4 }'; }
ipv4_words() { say "$1" | tr ' ' '\n' | grep -E '^[0-9.]+$' | sort -u | tr '\n' ' ' | sed 's/ $//'; } # IPv6 has many notations
compare_option() { [ "$3" = "$4" ] || say "unloaded${TAB}uci$TAB$NETIFD_FILE$TAB$1$TAB$2$TAB${4:--}"; } # NAME OPTION HELD STATED
# The DHCP client gets its options as arguments (OpenWrt's /lib/netifd/proto/dhcp.sh).
compare_hostname() { # INTERFACE DEVICE
  local stated pid words
  stated=$(uci -q get "network.$1.hostname") && [ "$stated" != '*' ] || return 0
  for pid in $(pidof udhcpc); do
    words=$(tr '\0' '\n' <"/proc/$pid/cmdline")
    if within "$2" "$words"; then compare_option "$1" hostname "$(say "$words" | sed -n 's/^hostname://p')" "$stated"; fi
  done
}
# A reload would stop such an interface. Its DHCP client and its place in the firewall could not be restored.
are_interfaces_stated() {
  is_own_network && is_openwrt || return 0
  trouble=$(unloaded_by_netifd 2>/dev/null | awk -F "$TAB" '
    $5 == "disabled" { print "netifd runs the interface `" $4 "`, which `" $3 "` disables or lacks, so a reload would stop it"; exit }
    $5 == "proto" { print "netifd runs the interface `" $4 "` with another protocol than `" $3 "` has, so a reload would stop it"; exit }')
  [ -z "$trouble" ]
}
