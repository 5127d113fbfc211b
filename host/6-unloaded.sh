# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- files that the network daemon has not loaded

# The subcommand. It changes nothing, and prints a line for each setting that a reload would load: `unloaded`, the tool, the file that has
# it or `-`, the link or `-`, its name and its value, with tabs between them. It leaves addresses, routes, rules, MTUs and the links
# themselves to the controller, which knows which of them the plan loads. The tool `device` stands for the reverse: a setting that
# NetworkManager has on a device, and not in its profile. The name `refused` stands for a setting that the kernel would refuse.
unloaded() {
  local scratch="$S/scratch.$$"
  if [ -n "${POINTSMAN_SCRATCH:-}" ] && ! is_own_network; then
    try_networkd
    return 0
  fi
  is_own_network || return 0
  if is_openwrt; then unloaded_by_netifd; fi
  if is_own_systemd; then
    unloaded_by_netplan
    unloaded_by_networkd
    unloaded_profiles
  fi
  rm -rf "$scratch"
  return 0
} 2>/dev/null
report_held() { # TOOL FILE DIFFERENCES
  say "$3" | FILE=$2 awk -F "$TAB" -v OFS="$TAB" -v tool="$1" '
    $2 == "profile" { sub(/^[^ ]* /, "", $4) }
    NF { print "unloaded", tool, ENVIRON["FILE"], $1, $2 == "neighbour" ? "neighbour " $3 : $3, $4 }'
}

# netplan's daemon reads generated files. They are generated once more, elsewhere, and compared with those in use.
unloaded_by_netplan() {
  local generator folder file used tried
  used=$({ grep -rhs '^NETWORK_FILE=.*/10-netplan-' "$NETWORKD_STATE/links"; active_profiles; } |
    sed -n 's/^NETWORK_FILE=//p; s/^[^:]*:\(.*\/netplan-\)/\1/p')
  [ -n "$used" ] || return 0
  [ -n "$(find -L /etc/netplan /run/netplan /lib/netplan -name '*.yaml' -newer "${used%%"$NL"*}")" ] || return 0
  for folder in etc run lib; do
    mkdir -p "$scratch/$folder" || return 0
    if [ -d "/$folder/netplan" ]; then cp -pRL "/$folder/netplan" "$scratch/$folder/" || return 0; fi
  done
  # The command would also make systemd run all generators, and so replace the files in use (netplan_cli/cli/commands/generate.py).
  for generator in /usr/libexec/netplan/generate /lib/netplan/generate; do [ ! -x "$generator" ] || break; done
  "$generator" --root-dir "$scratch" >/dev/null || return 0
  say "$used" | sort -u | while IFS= read -r file; do
    if [ -e "$file" ] && [ -e "$scratch$file" ]; then compare_generated "$file" "$scratch$file"; fi
  done
  for file in $(say "$used" | grep '[.]network$'); do
    [ ! -e "$file" ] || [ ! -e "$scratch$file" ] || cmp -s "$file" "$scratch$file" ||
      { try_second_networkd "$(daemon=networkd daemon_links)" "$scratch$N" && break; }
  done
}
compare_generated() { # OLD NEW
  awk -v OFS="$TAB" '
    /^\[/ { section = $0; next }
    !/^[A-Za-z].*=/ || section ~ /^\[(Match|Route|RoutingPolicyRule|Address|BridgeVLAN|bond|bridge|vlan)\]/ { next }
    { key = $0; sub(/=.*/, "", key); value = substr($0, length(key) + 2) }
    key ~ /^(Address|Gateway|MTUBytes|Bridge|Bond|VLAN|VRF|VXLAN|ConfigureWithoutCarrier|LinkLocalAddressing)$/ { next }
    key ~ /^(uuid|mtu|master|slave-type|method|gateway|(address|route|routing-rule)[0-9].*)$/ { next }
    { side = FILENAME == ARGV[1]; values[side, section " " key] = values[side, section " " key] " " value; keys[section " " key] }
    END {
      for (key in keys) {
        if (values[0, key] == values[1, key]) continue
        value = tolower(key) ~ /key|psk|pass|pin|secret/ ? "(secret)" : substr(values[0, key], 2)
        print "unloaded", "netplan", "-", "-", key, value == "" ? "-" : value
      }
    }' "$1" "$2" | sort
}

# networkd keeps no copy of what it has read, only the times of the files (networkd-network.c, network_reload). So if one is newer than
# its start, a second networkd loads them in namespaces of its own, where no packet can leave. What it sets there must be set here too.
unloaded_by_networkd() {
  local started=/run/systemd/units/invocation:systemd-networkd.service newer
  [ -h "$started" ] || return 0
  mkdir -p "$scratch" && touch -h -r "$started" "$scratch" || return 0
  newer=$(find -L /etc/systemd/network "$N" -type f ! -name '*pointsman*' -newer "$scratch")
  # The trial would repeat the reload of an earlier run, except that a reload may pass over a `.netdev` file.
  case $newer in
    '') return 0 ;;
    *.netdev*) ;;
    *) if is_as_reloaded; then return 0; fi ;;
  esac
  compare_with_second_networkd
}
# Reports those of the links $1 that networkd would give up, and sets tried to the state of the rest. Files in directory $2 replace the
# generated ones.
try_second_networkd() {
  local link
  tried=$(for link in $1; do describe_link "$link"; done | POINTSMAN_SCRATCH=1 POINTSMAN_GENERATED=$2 unshare -n -m /bin/sh "$0" unloaded)
  case $NL$tried in *"${NL}refused$TAB"*) ;; *) return 0 ;; esac
  for link in $(say "$tried" | sed -n "s/^refused$TAB//p"); do
    is_failed "$link" || say "unloaded${TAB}networkd$TAB$(real_file_of "$link")$TAB$link${TAB}refused$TAB-"
  done
  tried=$(say "$tried" | grep -v "^refused$TAB")
  return 0
}
compare_with_second_networkd() {
  local daemon=networkd links link live tried
  links=$(daemon_links)
  try_second_networkd "$links" ''
  live=$(
    held_by_kernel "$links" networkd
    # Only those are compared that the files have set.
    case $tried in *"${TAB}sysctl$TAB"*) sysctls_of_files "$links" ;; esac
    held_by_networkd "$links"
  )
  # Without an index, the links count as the same.
  live=$(say "$live" | grep -v "${TAB}link${TAB}index$TAB")
  tried=$(held_differences "$live" "$tried")
  [ -n "$tried" ] || return 0
  tried=$(of_files "$tried" "$live")
  for link in all $links; do
    report_held networkd "$(real_file_of "$link")" "$(say "$tried" | awk -F "$TAB" -v link="$link" '$1 == link')"
  done
}
# Prints held state of the kind `sysctl`, with the link `all` for the host.
# Routers set some sysctls, and networkd writes others at each start, whatever its files say (networkd-sysctl.c, link_set_sysctl).
sysctls_of_files() ( # of links $1
  cd /proc/sys/net || return 0
  for link in all $1; do set -- "$@" "ipv4/conf/$link" "ipv6/conf/$link"; done
  shift
  grep -rs '' "$@" | awk -F '[/:]' -v OFS="$TAB" '
    $4 !~ /^(mtu|hop_limit|stable_secret|accept_ra|use_tempaddr|promote_secondaries|proxy_ndp|disable_ipv6|addr_gen_mode|mc_forwarding)$/ {
      print $3, "sysctl", $1 "/" $4, $5
    }'
)
describe_link() { # prints LINK KIND MAC FILE
  local kind=veth file mac=''
  file=$(real_file_of "$1")
  [ "$file" != - ] || return 0
  if [ -d "/sys/class/net/$1/bridge" ]; then kind=bridge; elif is_virtual "$1"; then kind=netdev; fi
  read -r mac <"/sys/class/net/$1/address"
  say "$1 $kind ${mac:--} ${file##*/}"
}
real_file_of() { # link $1
  local name folder
  name=$(network_file_of "$1") && name=$(real_name_of "${name##*/}")
  for folder in /etc/systemd/network "$N" /usr/lib/systemd/network; do
    if [ -n "$name" ] && [ -e "$folder/$name" ]; then
      say "$folder/$name"
      return 0
    fi
  done
  say -
}
# In the new namespaces: copies the links on standard input, and prints the held state that networkd gives them. With /sys read-only, it
# does not wait for udev. It cannot reach the bus, and so neither resolved nor hostnamed.
try_networkd() {
  local links='' link kind mac file count=0 blank program pid
  umask 022
  mount -t tmpfs tmpfs "$NETWORKD_STATE" && mount -t sysfs -o ro sysfs /sys || return
  [ ! -d /run/dbus ] || mount -t tmpfs tmpfs /run/dbus || return
  mkdir -p "$N" "$NETWORKD_STATE/network" && cp -pR "$N/." "$NETWORKD_STATE/network/" || return
  mount --bind "$NETWORKD_STATE/network" "$N" || return
  [ -z "${POINTSMAN_GENERATED:-}" ] || cp -pR "$POINTSMAN_GENERATED/." "$N/" || return
  printf '[Match]\nName=pointsman*\n[Link]\nUnmanaged=yes\n' >"$N/00-0pointsman.network"
  # Nobody answers here, so networkd is spared the wait for duplicates, leases and routers, and can report when it is done.
  for link in all default; do say 0 >"/proc/sys/net/ipv6/conf/$link/accept_dad"; done
  while read -r link kind mac file; do
    count=$((count + 1))
    case $kind in
      veth) ip link add name "$link" type veth peer name "pointsman$count" && ip link set dev "pointsman$count" up ;;
      bridge) ip link add name "$link" type bridge ;;
    esac
    ip link set dev "$link" address "$mac" up || ip link set dev "$link" up
    links=$links$link$NL
    mkdir -p "$N/$file.d"
    # A copy has neither the driver nor the path of the real link.
    [ -s "$N/$file.d/zz-pointsman-match.conf" ] ||
      printf '%s\n' '[Network]' DHCP=no IPv6AcceptRA=no '[Match]' Name= MACAddress= PermanentMACAddress= Driver= Path= Type= Kind= Property= \
        >"$N/$file.d/zz-pointsman-match.conf"
    say "Name=$link" >>"$N/$file.d/zz-pointsman-match.conf"
  done
  blank=$(held_by_kernel "$links" networkd && sysctls_of_files "$links")
  for program in /usr/lib/systemd/systemd-networkd /lib/systemd/systemd-networkd; do [ ! -x "$program" ] || break; done
  SYSTEMD_LOG_TARGET=null timeout 15 "$program" >/dev/null </dev/null &
  pid=$!
  until_tried "$pid" "$links"
  # Of the kernel's settings, only those count that networkd has changed.
  { say "$blank" && part tried && held_by_kernel "$links" networkd && sysctls_of_files "$links"; } | awk -F "$TAB" '
    /^\001/ { all = 1; next }
    !all { blank[$1, $2, $3] = $4; next }
    $2 == "neighbour" || ($1, $2, $3) in blank && blank[$1, $2, $3] != $4'
  held_by_networkd "$links" ''
  for link in $links; do
    # A copy has no hardware, so it refuses these sections whatever they say.
    if is_failed "$link" && ! network_texts "$(network_file_of "$link")" | grep -qE '^\[(SR-IOV|CAN|IPoIB|.*MultiQueueing)\]'; then
      say "refused$TAB$link"
    fi
  done
  kill "$pid"
  wait "$pid"
}
# networkd gives up a link if the kernel refuses one of its settings, and no rollback helps while the line stays in its file.
is_failed() { # link $1
  local index
  read -r index <"/sys/class/net/$1/ifindex" && get "$NETWORKD_STATE/links/$index" && within ADMIN_STATE=failed "$got"
}
# Waits until networkd, the child of process $1, has configured the links $2. One that never gets so far, as a bridge without ports, has its
# static settings once networkd stays idle.
until_tried() {
  local idle=0 child states
  while [ "$idle" -lt 12 ] && get "/proc/$1/stat" && [ "${got#*') Z'}" = "$got" ]; do
    pause
    read -r child _ <"/proc/$1/task/$1/children"
    if is_asleep "${child:-$1}" && are_configured "$2"; then return; fi
    states=$(grep -rhs '^ADMIN_STATE=' "$NETWORKD_STATE/links")
    if ! is_asleep "${child:-$1}"; then states=pending; fi
    case $states in
      '' | *pending* | *initialized*) idle=0 ;;
      *configuring*) idle=$((idle + 1)) ;;
      *) idle=$((idle + 4)) ;;
    esac
  done
}

active_profiles() { if [ -d "$NM_DEVICES" ] && systemctl is-active -q NetworkManager; then profiles DEVICE --active; fi; } # LINK:FILE
# Only NetworkManager can say what a keyfile means. So it loads a copy that never activates, and that is compared with the device.
unloaded_profiles() {
  local copy="$PROFILES/pointsman-copy-$$.nmconnection" link file path stated applied changed of_file
  active_profiles | while IFS=: read -r link file; do
    case $file in /etc/* | "$PROFILES"/netplan-*) ;; *) continue ;; esac
    mkdir -p "$PROFILES" && read -r stated </proc/sys/kernel/random/uuid
    { cat "$file" && printf '\n[connection]\nid=pointsman-copy\nuuid=%s\nautoconnect=false\n' "$stated"; } >"$copy" &&
      nmcli connection load "$copy" >/dev/null
    path=$(profiles DBUS-PATH | sed -n "s,:$copy\$,,p")
    stated=$(profile_settings "$path" | without_modelled "$link")
    rm -f "$copy"
    nmcli connection load "$copy" >/dev/null
    applied=$(applied_settings "$link" | without_modelled "$link")
    changed=$(held_differences "$applied" "$stated")
    [ -n "$changed" ] || continue
    of_file=$(of_files "$changed" "$(marks_of_profiles)")
    report_held networkmanager "$file" "$of_file"
    # What the file and the profile agree on, the device has from elsewhere. It is reported with the value of the device.
    report_held device "$file" "$(missing "$changed" "$of_file" | awk -F "$TAB" -v OFS="$TAB" 'NF { print $1, $2, $3, $5 }')"
  done
}
