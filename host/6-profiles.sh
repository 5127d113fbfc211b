# --- NetworkManager

# NetworkManager restores its in-memory profile at startup and after a long carrier loss. A keyfile in /run hides the one with its UUID in
# /etc. `Reapply` with flag 1 (since 1.42, not in nmcli) applies a profile without taking the link down or touching external settings.
PROFILES=/run/NetworkManager/system-connections
NM_CONF=/run/NetworkManager/conf.d/zz-pointsman.conf
NM_DEVICES=/run/NetworkManager/devices
NM_BUS=org.freedesktop.NetworkManager

profiles() { LC_ALL=C nmcli -t -e no -f "$1,FILENAME" connection show ${2:+"$2"} 2>/dev/null; } # lines VALUE:FILE
# Whether NetworkManager is running and gets profiles from the record's files, directly or through netplan.
has_profiles() {
  { uses networkmanager || { uses netplan && [ -n "$(names "$PROFILES" netplan-)" ]; }; } &&
    command -v nmcli >/dev/null && { [ -e "$NM_CONF" ] || systemctl is-active -q NetworkManager; }
}
can_reapply() {
  is_own_systemd && has_profiles || return 0
  version=$(nmcli -g VERSION general)
  case $version in 1.4[2-9]* | 1.[5-9][0-9]* | [2-9].*) return 0 ;; esac
  trouble="expected NetworkManager 1.42 or later, found \`$version\`: this version removes the addresses and routes of other software"
  return 1
}
uuid_of_target() { profiles UUID | while IFS=: read -r uuid file; do case $file in "$target" | "$place") say "$uuid" && break ;; esac; done; }
is_loaded() {
  is_own_systemd && has_profiles || return 0
  if [ "$was" = - ]; then
    grep -q '^uuid *=' "$text" || trouble="the new profile \`$target\` needs a \`uuid\`: generate one with \`uuidgen\`"
  elif [ -z "$(uuid_of_target)" ]; then
    trouble="NetworkManager has not loaded \`$target\`: it needs owner root, mode 0600, and no other file with its UUID"
  fi
  [ -z "$trouble" ]
}
# Without a `uuid` key, the UUID is derived from the file's path. Groups with the same name are merged.
lay_profile() {
  mkdir -p "$PROFILES"
  [ "$was" != - ] || { (umask 077 && cat "$new" >"$place"); return; }
  uuid=$(uuid_of_target)
  [ -n "$uuid" ] || { trouble="NetworkManager has not loaded \`$target\`"; return 1; }
  (umask 077 && { if [ "$kind" = file ]; then cat "$new"; else cat "$target" && printf '\n[connection]\nautoconnect=false'; fi &&
    printf '\n[connection]\nuuid=%s\n' "$uuid"; } >"$place")
}
reload_profiles() { without_saving nmcli connection reload; }
restart_manager() { without_saving systemctl restart NetworkManager; }
reapply() {
  trouble=$(reload_profiles 2>&1) || { trouble="NetworkManager failed to reload its files: $trouble"; return 1; }
  [ ! -e "$NM_CONF" ] || { hand_back_links; return; }
  if would_reset_ipv6 && can_adopt_all; then
    remember_profiles
    configure_manager '' # if this process is killed, the next one starts NetworkManager
    hand_back_links "$NM_DEVICES"
    return
  fi
  trouble=$(links_of_record | while IFS= read -r link; do
    device=$(nmcli -g GENERAL.DBUS-PATH device show "$link") &&
      why=$(busctl call "$NM_BUS" "$device" "$NM_BUS.Device" Reapply 'a{sa{sv}}tu' 0 0 1 2>&1) && continue
    say "NetworkManager failed to reapply the profile on \`$link\`: ${why:-device not found}"
    break
  done)
  [ -z "$trouble" ]
}
links_of_record() {
  local link file
  profiles DEVICE --active | while IFS=: read -r link file; do
    if is_of_record "$file"; then say "$link"; fi
  done
}
# After any change of a profile's IP settings, `Reapply` turns IPv6 off and on (nm-device.c, _dev_addrgenmode6_set).
# Every IPv6 address then repeats duplicate detection, and gateways get stray host routes. Adopting a link does neither.
would_reset_ipv6() {
  local link
  for link in $(links_of_record); do
    [ -z "$(ip -o -6 addr show dev "$link" scope global)" ] || return 0
  done
  return 1
}
# These connections end with NetworkManager, and the controller may depend on one.
can_adopt_all() { ! profiles TYPE --active | grep -qE '^(802-11-wireless|vpn|gsm|cdma|pppoe|adsl|bluetooth):'; }
is_of_record() { # file $1; other profiles may have unapplied edits
  case $1 in
    "$PROFILES"/netplan-*) uses netplan ;;
    "$PROFILES"/pointsman-*) ;;
    *) grep -qF "file$TAB$1$TAB" "$R/persist" ;;
  esac
}

# `Reapply` cannot add a link or change its master, and activating a profile takes its link down. So NetworkManager manages no link while
# such commands run. Afterwards it is started as if the new profiles had been active: it then adopts the links as they are.
borrow_links() {
  local idle sysctls
  ! is_guarded && is_own_systemd && has_profiles && changes_profiles || return 0
  remember_profiles
  # When it stops, it resets the IPv6 settings of the links that have no active profile.
  idle=$(nmcli -t -e no -f STATE,DEVICE device 2>/dev/null | sed -nE 's/^(disconnected|unavailable)://p')
  sysctls=$(own_sysctls "$idle" | grep '^ipv6/conf/')
  start_manager "[main]${NL}dns=none${NL}systemd-resolved=false${NL}[keyfile]${NL}unmanaged-devices=*" || return
  write_sysctls "$(reset_sysctls "$sysctls")"
}
remember_profiles() {
  { LC_ALL=C nmcli -t -e no -f STATE,DEVICE,CON-UUID device | sed -n 's/^connected://p' >>"$R/profiles"; } 2>/dev/null
  [ -d "$R/devices" ] || cp -r "$NM_DEVICES" "$R/devices" 2>/dev/null
}
changes_profiles() {
  grep -qE "^file-delete$TAB.*/system-connections/|/system-connections/[^$TAB]*$TAB-$TAB" "$R/persist" ||
    (set +f && cat "${R%-p[0-9]*}"-p*/forward) 2>/dev/null | tr "$TAB" ' ' | grep -vE "$PLANNED_POD_LINKS" |
    grep -qE '^bridge vlan |^ip link (add|del|set .* (nomaster|master|type|address))'
}
configure_manager() { mkdir -p "${NM_CONF%/*}" && say "$1" >"$NM_CONF"; }
start_manager() { # with the settings $1
  configure_manager "$1"
  systemctl reset-failed NetworkManager # it may have been started often in the last seconds
  trouble=$(restart_manager 2>&1) || { trouble="NetworkManager failed to start: $trouble"; return 1; }
}
# Prints LINK:UUID. A link keeps the profile that it had, or else gets the one that would activate on it.
pair_profiles() {
  {
    profiles UUID | cut -d : -f 1 | grep -sFf - "$R/profiles"
    profiles AUTOCONNECT,AUTOCONNECT-PRIORITY,UUID | sed -n '/^yes:-999:/d; s/^yes://p' | sort -rn | while IFS=: read -r _ uuid _; do
      say "$(nmcli -g connection.interface-name connection show "$uuid"):$uuid"
    done
  } | awk -F : '$1 != "" && !seen[$1]++'
}
# With `keep-configuration=no`, it takes the UUID in a link's state file on trust; nm-manager.c, get_existing_connection.
hand_back_links() { # $1 replaces the saved state files, which have the links' default metrics
  local states="${1:-$R/devices}" metrics
  pairs=$(pair_profiles)
  systemctl stop NetworkManager
  adopted=$(say "$pairs" | while IFS=: read -r link uuid; do
    index=$(ip -o link show dev "$link" 2>/dev/null) && index=${index%%:*} || continue
    metrics=$(grep -s '^route-metric' "$states/$index")
    printf '[device]\nmanaged=true\nconnection-uuid=%s\n%s\n' "$uuid" "$metrics" >"$NM_DEVICES/$index"
    printf 'interface-name:=%s;' "$link"
  done)
  start_manager "[device-pointsman]${NL}match-device=$adopted${NL}keep-configuration=no" || return
  nm-online -qs -t 5 # a spare NIC may wait much longer for a lease
  rm -f "$NM_CONF"
  nmcli general reload conf || :
}
# Earlier phases are still in effect, so the addresses that they have removed must not come back with the old profiles.
hand_back_early() {
  [ -e "$NM_CONF" ] || return 0
  had=$(static_addresses)
  hand_back_links && until_calm
  missing "$(static_addresses)" "$had" | while read -r link address; do ip addr del "$address" dev "$link"; done
}
static_addresses() { ip -o addr show permanent scope global | awk '$4 !~ /\/(32|128)$/ { print $2, $4 }'; }
