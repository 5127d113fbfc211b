# --- the network daemon

# A daemon keeps its last configuration in memory. networkd reapplies it when the carrier returns, at startup and on a package upgrade. So
# the daemon is updated right after the kernel: before confirmation from trial files in /run, which a reboot clears, then from the real
# files. OpenWrt's netifd leaves the kernel alone until it is reloaded, which happens once the files are written.
N=/run/systemd/network
NETWORKD_CONF=/run/systemd/networkd.conf.d/zz-pointsman.conf

# Sets daemon to the one that configures this host from the record's files. In a separate namespace, it would be the enclosing machine's.
find_daemon() {
  daemon=''
  ! is_guarded || return # its activation tells the daemon
  is_own_network || return
  if persists "nixos-system$TAB"; then daemon=nixos
  elif { uses netplan || uses networkd; } && command -v networkctl >/dev/null && systemctl is-active -q systemd-networkd; then daemon=networkd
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
  trial_of || return 0
  case $place in "$PROFILES"/*) is_loaded; return ;; esac
  [ -e "$place" ] || return 0
  case $place in /run/netplan/*) trouble="\`$place\` hides \`$target\`: netplan reads no other file of that name" && return 1 ;; esac
}
lay_trial() {
  [ "$kind" != nixos-system ] || { lay_system "$target"; return; }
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
  trial_of || return 0
  case $place in
    /run/netplan/* | "$PROFILES"/*) rm -f "$place" ;;
    *) rm -rf "$copy" "$copy.d" "$N/$whole.d/zz-pointsman-trial.conf" ;;
  esac
}
# Until the next boot, networkd keeps what other software adds to its links: virtual addresses, CNI routes, VPN rules.
keep_others() {
  (set +f && keep_in /usr/lib/systemd/network/*.network "$N"/*.network /etc/systemd/network/*.network)
  # `static` alone does not keep routes with another protocol, such as flannel's.
  [ -z "$(ip -o -4 addr show dynamic)" ] ||
    { mkdir -p "${NETWORKD_CONF%/*}" && printf '[Network]\nManageForeignRoutes=no\nManageForeignRoutingPolicyRules=no\n' >"$NETWORKD_CONF"; }
}
# `yes` makes a lease permanent, so each of these files gets it only if it requests no lease, or asks for a permanent one itself.
keep_in() {
  sources=''
  for file; do
    shift
    [ -h "$file" ] || [ -e "$file" ] || continue
    folder=$N/${file##*/}.d
    for part in "$file" "$folder"/*.conf "/etc/systemd/network/${file##*/}.d"/*.conf; do
      [ ! -f "$part" ] || [ "$part" = "$folder/zz-pointsman.conf" ] || sources=$sources$part$NL
    done
    sources="$sources>$folder/zz-pointsman.conf$NL"
    set -- "$@" "$folder"
  done
  [ $# = 0 ] || mkdir -p "$@"
  printf %s "$sources" | awk -F '[ \t]*=[ \t]*' '
    { file = $0 }
    sub(/^>/, "", file) {
      text = "[Network]\nKeepConfiguration=" (leases && !for_good ? "static" : "yes")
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
# On restart, networkd adopts the existing state. With `networkctl reload`, version 252 drops leases and SLAAC addresses for seconds.
read_again() {
  if [ "$daemon" = netifd ]; then reload_netifd; return; fi
  if [ "$daemon" = nixos ]; then
    trouble=$(systemctl daemon-reload 2>&1) || return
    [ -w /etc/systemd/network ] && systemctl is-active -q systemd-networkd || return 0
  fi
  ! uses netplan || trouble=$(netplan_generate 2>&1) || { trouble="netplan: $(say "${trouble%%"$NL"*}" | sed 's,/run/netplan/,/etc/netplan/,')"; return 1; }
  ! has_profiles || reapply || return
  [ "$daemon" != networkmanager ] || { until_calm; return; }
  keep_others
  tried=$(! is_netplan_trial || daemon_files)
  metrics=$(address_metrics; [ ! -e "$R/metrics" ] || grep /leases/ "$R/metrics") # a renewal since the last restart has dropped them again
  [ -e "$R/metrics" ] || store metrics "$metrics"
  systemctl reset-failed systemd-networkd # it may have been started often in the last seconds
  trouble=$(restart_networkd 2>&1) || { trouble="networkd failed to start: $trouble"; return 1; }
  until_calm
  [ -z "$metrics" ] || { at_rest='' && each_fact "$(say "$metrics" | sort -u)" metric_back; }
}
# Where netplan's Python package still has its first name, the command only starts the generator, at many times its cost
# (netplan/cli/commands/generate.py). Later versions do more.
netplan_generate() {
  if [ -e /usr/share/netplan/netplan/cli/commands/generate.py ] && [ -x /lib/netplan/generate ]; then /lib/netplan/generate; else netplan generate; fi
}
# Whether netplan reads during the trial exactly what it will read at the next boot.
is_netplan_trial() {
  [ "$daemon:$state" = networkd:switching ] && ! has_profiles || return
  places=''
  each_item is_netplan_item && list '/run/netplan/*.yaml /lib/netplan/*.yaml' || return
  for file in $paths; do case $file in */\*.yaml) ;; *) within "$file" "$places" || return ;; esac; done
}
is_netplan_item() {
  case $kind:$target in
    check:netplan) ;;
    file*:/etc/netplan/*/*) return 1 ;;
    file*:/etc/netplan/*.yaml) trial_of && places=$places$NL$place ;;
    *) return 1 ;;
  esac
}
daemon_files() {
  find -L /lib/netplan /etc/netplan /run/netplan /usr/lib/systemd/network /usr/local/lib/systemd/network /etc/systemd/network "$N" \
    /etc/systemd/networkd.conf /etc/systemd/networkd.conf.d "${NETWORKD_CONF%/*}" -print -type f -exec sha256sum {} + 2>/dev/null
}
# If no file has changed since such a trial, netplan has accepted the new files and networkd runs on them already.
is_as_tried() { [ -s "$R/tried" ] && [ "$(daemon_files)" = "$(cat "$R/tried")" ]; }
# Older versions take the ports of a bond down at each start, even if they have joined already (networkd-setlink.c). So networkd is told
# to leave them and the links in $hidden alone, until it next reads its files.
restart_networkd() {
  ports=$(ip -o link show type bond_slave 2>/dev/null | awk -F ': |@' '/[<,]SLAVE[,>]/ { print $2 }')
  [ -z "$ports" ] || networkctl --version | awk '{ exit $2 >= 257 }' || ports=''
  set -- $ports ${hidden:-}
  [ $# != 0 ] || [ -e "$N/00-0pointsman.network" ] || { systemctl restart systemd-networkd; return; }
  mkdir -p "$N" && printf '[Match]\nName=%s\n[Link]\nUnmanaged=yes\n' "${*:-none}" >"$N/00-0pointsman.network"
  systemctl restart systemd-networkd
  code=$?
  rm -f "$N/00-0pointsman.network"
  return "$code"
}
# A port's carrier goes and returns when it joins or leaves a bond, and networkd would then put it back as its files have it. So it lets
# go of the ports that the commands in the files $@ move, if they take a link down. The kernel must still match its files.
hide_ports() {
  moving=$(awk -F "$TAB" '
    $2 $3 == "linkset" { if ($6 == "down") flaps = 1; if ($6 ~ /master$/) ports[$5] }
    END { if (flaps) for (port in ports) print port }' "$@")
  [ -n "$moving" ] && is_own_systemd && systemctl is-active -q systemd-networkd || return 0
  { empty "$R/hides"; } 2>/dev/null
  (umask 022 && daemon=networkd hidden=$moving && read_again) || note 'networkd failed to restart: it may undo the change of a bond'
}
until_calm() { # daemons answer before they are done; sets at_rest to the facts, if reading them was its last step
  calm=0 tries=0 seen=''
  while [ "$calm" -lt 3 ] && [ "$tries" -lt 100 ]; do
    pause
    calm=$((calm + 1)) tries=$((tries + 1)) at_rest=''
    case $(daemon_state) in
      *initialized* | *' pending'*) calm=0 seen='' ;;
      *configuring*) # it may wait for ever for routers and leases; static settings reach the kernel much earlier
        present=$(view)
        if [ "$present" = "$seen" ]; then at_rest=$present; else sleep 0.9 2>/dev/null || sleep 1; calm=2 tries=$((tries + 5)); fi
        seen=$present ;;
    esac
  done
}
daemon_state() {
  case $daemon in
    networkmanager) say configuring ;; # it reports a link as connected throughout a `Reapply`
    *) networkctl --no-legend --no-pager list ;;
  esac
}
# $1: lay_trial or drop_trial. The kernel state is the same before and after.
tell_daemon() {
  # NixOS runs the old system until the next boot, so its trial files stay.
  find_daemon && case $daemon:$1:$state in netifd:lay_trial:* | nixos:drop_trial:confirmed) false ;; esac || return 0
  own=$touched touched=$(say "$touched" && daemon_links)
  wanted=$(view) at_rest=''
  umask 022 # networkd ignores files that it cannot read
  each_item "$1" && read_again
  code=$?
  umask 077
  present=${at_rest:-$(view)}
  if [ "$code" = 0 ] && [ "$present" != "$wanted" ]; then
    gone=$(missing "$wanted" "$present")
    [ -z "$gone" ] || each_fact "$(missing "$gone" "$(moved "$gone")")" add_back
    present=$(view)
  fi
  touched=$own
  [ "$code" = 0 ] || return
  [ "$present" != "$wanted" ] || return 0
  gone=$(of_daemon "$(missing "$wanted" "$present")" | head -n 1) come=$(of_daemon "$(missing "$present" "$wanted")" | head -n 1)
  [ -z "$gone$come" ] || { trouble="$daemon configured a different network from its files: removed \`${gone#*"$TAB"}\`, added \`${come#*"$TAB"}\`"; return 1; }
}
daemon_links() { # links of guests, pods and VPNs come and go at any time
  case $daemon in
    netifd) ip -o link show ;;
    networkmanager) LC_ALL=C nmcli -t -e no -f STATE,DEVICE device | sed -n 's/^connected:/- /p' ;;
    *) networkctl --no-legend --no-pager list 2>/dev/null | grep ' configur' ;;
  esac | while read -r _ link _; do link=${link%:} && link=${link%%@*} && { is_cni "$link" || say "$link"; }; done
}
# Prints the facts in $1 that a daemon may have added or removed. Other software keeps changing virtual addresses, and routes and rules
# without the daemon's protocol.
of_daemon() { missing "$1" "$(moved "$1"; unnamed "$1" | grep "^[459]$TAB" | grep -v "${TAB}proto${TAB}static")"; }
# Phases roll back one at a time. networkd gets the old files only with the last one, or it would undo the others too early.
daemon_back() {
  run=${ID%-p[0-9]*}
  phases=$(names "$S/records" "$run-p")
  for phase in $phases; do
    [ "$run-p$phase" = "$ID" ] || ! (R=$S/records/$run-p$phase && state_of && case $state in armed | reverted) exit 1 ;; esac) || {
      # Remove its trial files anyway: the phase may be retried, and a daemon restart must not apply them.
      (umask 022 && find_daemon && each_item drop_trial && { ! uses netplan || netplan generate; } && has_profiles &&
        nmcli connection reload && hand_back_early) >/dev/null 2>&1
      return 0
    }
  done
  for phase in $phases; do
    trouble=$(ID=$run-p$phase R=$S/records/$run-p$phase && touched=$(cat "$R/touched") && { tell_daemon drop_trial >/dev/null || say "$trouble"; })
    [ -z "$trouble" ] || return
  done
  # A run without files has not restarted networkd, which must get its ports back.
  (set +f && set -- "$S/records/$run"-p*/hides && [ -e "$1" ] && ! grep -qs . "$S/records/$run"-p*/persist && set -f &&
    umask 022 && daemon=networkd && read_again) || :
}
