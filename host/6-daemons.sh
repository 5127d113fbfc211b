# --- the network daemon

# A daemon keeps its last configuration in memory. networkd reapplies it when the carrier returns, at startup and on a package upgrade. So
# the daemon is updated right after the kernel, from trial files in /run, which a reboot clears. That happens under the rollback timer and
# before the gate. Confirmation writes the same texts to the real files, and reloads nothing.
N=/run/systemd/network
NETWORKD_CONF=/run/systemd/networkd.conf.d/zz-pointsman.conf

# Sets daemon to the one that configures this host from the record's files. In a separate namespace, it would be the enclosing machine's.
find_daemon() {
  daemon=''
  ! is_guarded || return # its activation tells the daemon
  is_own_network || return
  if persists "nixos-system$TAB"; then daemon=nixos
  elif { uses netplan || uses networkd; } && command -v networkctl >/dev/null && is_running systemd-networkd; then daemon=networkd
  elif has_profiles; then daemon=networkmanager
  else uses uci && is_openwrt && daemon=netifd; fi
}
# Sets place to the path of the trial file for $target. If two files share a name, networkd prefers /etc, so the trial gets a name that
# sorts just before it. netplan prefers /run.
trial_of() {
  case $target in
    /etc/netplan/*.yaml) place=/run/netplan/${target##*/} ;;
    */NetworkManager/system-connections/*) place=${target##*/} && place=$PROFILES/pointsman-${place%.nmconnection}.nmconnection ;;
    */systemd/network/*.network | */systemd/network/*.netdev) copy_of "$target" && place=$copy ;;
    */systemd/network/*.network.d/*.conf | */systemd/network/*.netdev.d/*.conf) copy_of "${target%.d/*}" && place=$copy.d/${target##*/} ;;
    *) return 1 ;;
  esac
}
copy_of() { whole=${1##*/} && copy=$N/${whole%.*}.0pointsman.${whole##*.}; }
is_not_hidden() {
  [ "$target" != "$NETIFD_FILE" ] || { are_interfaces_stated; return; }
  trial_of || return 0
  case $place in "$PROFILES"/*) is_loaded; return ;; esac
  [ -e "$place" ] || return 0
  case $place in /run/netplan/*) trouble="\`$place\` hides \`$target\`: netplan reads no other file of that name" && return 1 ;; esac
}
lay_trial() {
  [ "$kind" != nixos-system ] || { lay_system "$target"; return; }
  [ "$target" != "$NETIFD_FILE" ] || { cover_netifd_file; return; }
  trial_of || return 0
  case $place in
    "$PROFILES"/*) ! has_profiles || lay_profile; return ;;
    /run/netplan/*)
      mkdir -p /run/netplan
      [ "$kind" = file ] || { say 'network: {version: 2}' >"$place" && return; } ;;
    *) lay_whole "$whole" "$copy" && set_aside "$whole" ;;
  esac
  if [ "$kind" = file ]; then cp -p "$new" "$place"; else rm -f "$place"; fi
}
# /run cannot hide a file in /etc, but can make it match no link. Otherwise it would still apply to links that its trial does not match.
set_aside() { mkdir -p "$N/$1.d" && printf '[Match]\nKernelCommandLine=pointsman.never\n' >"$N/$1.d/zz-pointsman-trial.conf"; }
# Copies the effective networkd file $1 and its drop-ins to $2.
lay_whole() {
  [ ! -d "$2.d" ] || return 0
  mkdir -p "$2.d"
  for from in /usr/lib /run /etc; do
    [ ! -e "$from/systemd/network/$1" ] || cp -p "$from/systemd/network/$1" "$2"
    for part in $(names "$from/systemd/network/$1.d" ''); do cp -pP "$from/systemd/network/$1.d/$part" "$2.d/"; done
  done
}
drop_trial() {
  [ "$kind" != nixos-system ] || { lay_system "$(cat "$R/old-system")"; return; }
  [ "$target" != "$NETIFD_FILE" ] || { uncover_netifd_file; return; }
  trial_of || return 0
  case $place in
    /run/netplan/* | "$PROFILES"/*) rm -f "$place" ;;
    *) rm -rf "$copy" "$copy.d" "$N/$whole.d/zz-pointsman-trial.conf" ;;
  esac
}
# Until the next boot, networkd keeps what other software adds to its links: virtual addresses, CNI routes, VPN rules.
keep_others() { # [the value of KeepConfiguration for every file, for the time of a reload]
  local every="${1:-}"
  set +f
  keep_in /usr/lib/systemd/network/*.network "$N"/*.network /etc/systemd/network/*.network
  set -f
  [ -z "$every" ] || return 0
  # `static` alone does not keep routes with another protocol, such as flannel's.
  [ -z "$(ip -o -4 addr show dynamic)" ] ||
    { mkdir -p "${NETWORKD_CONF%/*}" && printf '[Network]\nManageForeignRoutes=no\nManageForeignRoutingPolicyRules=no\n' >"$NETWORKD_CONF"; }
}
# `yes` makes a lease permanent, so each of these files gets it only if it requests no lease, or asks for a permanent one itself.
keep_in() {
  local sources='' file folder part
  for file; do
    shift
    [ -h "$file" ] || [ -e "$file" ] || continue
    folder=$N/${file##*/}.d
    for part in "$file" "$folder"/*.conf "/etc/systemd/network/${file##*/}.d"/*.conf; do
      [ ! -f "$part" ] || [ "$part" = "$folder/zz-pointsman.conf" ] || sources=$sources$part$NL
    done
    sources="$sources>$folder/zz-pointsman.conf$NL"
    [ -d "$folder" ] || set -- "$@" "$folder"
  done
  [ $# = 0 ] || mkdir -p "$@"
  printf %s "$sources" | awk -F '[ \t]*=[ \t]*' -v every="$every" '
    { file = $0 }
    sub(/^>/, "", file) {
      text = "[Network]\nKeepConfiguration=" (every != "" ? every : leases && !for_good ? "static" : "yes")
      print text >file
      close(file); leases = for_good = 0; next
    }
    { while ((getline <file) > 0) {
        if ($1 ~ /^[ \t]*DHCP$/) leases = $2 !~ /^(no|false|off|0|ipv6)/
        if ($1 ~ /^[ \t]*(KeepConfiguration|CriticalConnection)$/) for_good = $2 ~ /^(yes|true|on|1|dhcp|dynamic)[ \t\r]*$/
      }
      close(file) }'
}
# networkd is not reloaded, so this takes effect when it next reads its files. Fails if there was nothing to remove.
drop_keeping() {
  kept=$(find "$N" "${NETWORKD_CONF%/*}" -name zz-pointsman.conf 2>/dev/null)
  [ -n "$kept" ] && say "$kept" | while IFS= read -r file; do rm -f "$file" && rmdir "${file%/*}" 2>/dev/null || :; done
}
read_again() {
  if [ "$daemon" = netifd ]; then reload_netifd; return; fi
  if [ "$daemon" = nixos ]; then
    trouble=$(systemctl daemon-reload 2>&1) || return
    [ -w /etc/systemd/network ] && is_running systemd-networkd || return 0
  fi
  ! uses netplan || trouble=$(netplan_generate 2>&1) || { trouble="netplan: $(say "${trouble%%"$NL"*}" | sed 's,/run/netplan/,/etc/netplan/,')"; return 1; }
  ! has_profiles || reapply || return
  [ "$daemon" != networkmanager ] || { until_calm; return; }
  tell_networkd
}
# Where netplan's Python package still has its first name, the command only starts the generator, at many times its cost
# (netplan/cli/commands/generate.py). Later versions do more.
netplan_generate() {
  if [ -e /usr/share/netplan/netplan/cli/commands/generate.py ] && [ -x /lib/netplan/generate ]; then /lib/netplan/generate; else netplan generate; fi
}
# Prints a text that stays the same while netplan would read at the next boot exactly what it has accepted in the trial.
netplan_trial() {
  local places='' file
  say tried
  uses netplan && each_item is_netplan_item && list '/run/netplan/*.yaml /lib/netplan/*.yaml' || return 0
  for file in $paths; do case $file in */\*.yaml) ;; *) within "$file" "$places" || return 0 ;; esac; done
  find -L /lib/netplan /etc/netplan /run/netplan -name '*.yaml' -exec sha256sum {} + 2>/dev/null
}
is_as_tried() {
  get "$R/tried" 2>/dev/null || return
  case $got in */netplan/*) [ "$got" = "$(netplan_trial)" ] ;; *) return 1 ;; esac
}
is_netplan_item() {
  case $kind:$target in
    file*:/etc/netplan/*/*) return 1 ;;
    file*:/etc/netplan/*.yaml) trial_of && places=$places$NL$place ;;
  esac
}
# A port's carrier goes and returns when it joins or leaves a bond, and networkd would then put it back as its files have it. So it lets
# go of the ports that the commands in the files $@ move, if they take a link down. The kernel must still match its files.
hide_ports() {
  moving=$(awk -F "$TAB" '
    $2 $3 == "linkset" { if ($6 == "down") flaps = 1; if ($6 ~ /master$/) ports[$5] }
    END { if (flaps) for (port in ports) print port }' "$@")
  [ -n "$moving" ] && is_own_systemd && is_running systemd-networkd || return 0
  { empty "$R/hides"; } 2>/dev/null
  refresh_networkd "$moving" || note 'networkd failed to restart: it may undo the change of a bond'
}
until_calm() { # daemons answer before they are done; sets at_rest to the facts, if reading them was its last step
  local states was_idle=''
  calm=0 tries=0 seen=''
  while [ "$calm" -lt 3 ] && [ "$tries" -lt 100 ]; do
    pause
    keep_ipv6_off
    calm=$((calm + 1)) tries=$((tries + 1)) at_rest=''
    states=configuring # NetworkManager reports a link as connected throughout a `Reapply`
    if [ "$daemon" != networkmanager ]; then
      list_networkd_links
      states=$got
    fi
    case $states in
      *initialized* | *' pending'*) calm=0 seen='' was_idle='' ;;
      *configuring*) # it may wait for ever for routers and leases; static settings reach the kernel much earlier
        if waits_only_for_routers "$states"; then
          # The list is older than the daemon's sleep, so a second one must agree.
          if [ -n "$was_idle" ]; then return; fi
          was_idle=yes calm=2
          continue
        fi
        was_idle=''
        present=$(daemon_view)
        if [ "$present" = "$seen" ]; then at_rest=$present; else sleep 0.9 2>/dev/null || sleep 1; calm=2 tries=$((tries + 5)); fi
        seen=$present ;;
    esac
  done
}
