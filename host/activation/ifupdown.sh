# shellcheck shell=dash
# ifupdown.sh save [NEED...]|load|confirm|undo: makes the interfaces follow their files, under either ifupdown.
#
# Classic ifupdown cannot reload, and `ifdown` goes by the file that it finds. So $SAVED/loaded keeps the text that is
# in effect, and each interface gets the difference between what `ifup` would run for the old text and for the new one.
set -u
export LC_ALL=C
IP='^(/[a-z/]*)?ip (-[46] )?'
ADDITION="${IP}(a|addr|address|r|ro|route|ru|rule) (add|replace|append) "
HOOKS='^((pre|post)-)?(up|down)$'
IN_PLACE='^(address|netmask|broadcast|gateway|metric|mtu|scope|pointopoint|dns[-_].*|((pre|post)-)?(up|down)'
IN_PLACE="$IN_PLACE|accept_ra|autoconf|privext|preferred-lifetime|dad-.*):"

exists() { ip link show dev "${1%%:*}" >/dev/null 2>&1; }
only_in() { grep -vxFf "$2" "$1"; }

# --- ifupdown2

# The check also fails on values that work, such as `bridge-ports none`, so only bad lines and addresses count.
syntax_errors() {
  ifreload -a --syntax-check 2>&1 | grep -E ': line[0-9]|(address|gateway): invalid' | sed 's/: line[0-9]*//'
}

# Prints each line of the configuration after the name of its interface.
stanzas() { ifquery -a 2>/dev/null | awk '$1 == "iface" { name = $2 } NF && $1 != "auto" { print name, $0 }'; }

# A dry run shows no errors of the kernel. So this notes what they would name: faulty stanzas and missing devices.
save_ifupdown2() {
  local link
  syntax_errors >"$SAVED/complaints"
  stanzas >"$OLD"
  ifquery --check -a 2>/dev/null | awk '$1 == "iface" { name = $2 } /\[fail\]/ { print name }' >"$SAVED/faulty"
  sed -nE 's/^warning: ([^ :]+): .*/\1/p' "$SAVED/complaints" >>"$SAVED/faulty"
  awk '$2 == "iface" { sub(/[.].*/, "", $3); print $3 }
    $2 ~ /^(bridge-ports|bond-slaves|vlan-raw-device)$/ { for (i = 3; i <= NF; i++) print $i }' "$OLD" |
    while read -r link; do
      if ! exists "$link"; then echo "$link"; fi
    done >"$SAVED/absent"
}

load_ifupdown2() {
  if syntax_errors | grep -vxFf "$SAVED/complaints"; then return 1; fi
  stanzas >"$NEW"
  { only_in "$OLD" "$NEW"; only_in "$NEW" "$OLD"; } | cut -d ' ' -f 1 >"$SAVED/changed"
  only_in "$SAVED/faulty" "$SAVED/changed" >"$SAVED/excused"
  find_kept_links >"$SAVED/kept"
  keep_links
  reload_ifupdown2 "$SAVED/excused"
}

# Proxmox VE's `ifreload` deletes a VLAN or VXLAN whose stanza has changed in any way, and with it what other software
# has put on it (patch 0004 of its package). Prints those that need not go, because no setting of their kind changes.
find_kept_links() {
  local link
  case $(ifreload --version 2>&1) in *pmx* | *pve*) ;; *) return 0 ;; esac
  { only_in "$OLD" "$NEW"; only_in "$NEW" "$OLD"; } |
    awk '{ changed[$1] } $2 ~ /^(vlan|vxlan)[-_]/ { remade[$1] }
      END { for (link in changed) if (!(link in remade)) print link }' |
    while read -r link; do
      if has "$link" "$(cut -d ' ' -f 1 "$NEW")" && is_vlan_or_vxlan "$link"; then echo "$link"; fi
    done
}

is_vlan_or_vxlan() { ip -d link show dev "$1" 2>/dev/null | grep -qE '^ +(vlan|vxlan) '; }

# `ifup` changes them in place and saves their stanzas. The reload that follows reports any error.
keep_links() {
  if [ -s "$SAVED/kept" ]; then xargs ifup <"$SAVED/kept" >/dev/null 2>&1; fi
}

# Fails only for an error that the old files did not cause. $1 lists the interfaces whose errors are old.
reload_ifupdown2() {
  local said
  if said=$(ifreload -a 2>&1); then return 0; fi
  printf '%s\n' "$said"
  said=$(printf '%s\n' "$said" | grep '^error' | sed 's/: line[0-9]*//')
  if [ -z "$said" ]; then return 1; fi
  ! printf '%s\n' "$said" | grep -vxFf "$SAVED/complaints" | grep -vwFf "$SAVED/absent" | grep -qvwFf "$1"
}

# ifupdown2 remembers a value that it has rejected, and then fails on it with the old files too.
undo_ifupdown2() {
  keep_links
  if reload_ifupdown2 "$SAVED/faulty"; then return 0; fi
  rm -f /var/tmp/network/ifstatenew /run/network/ifstatenew
  reload_ifupdown2 "$SAVED/faulty"
}

# --- classic ifupdown: reading

# Prints file $1 with the files that it includes (interfaces(5)). $2 is the depth.
flatten() {
  local word rest file
  if [ "$2" -gt 10 ]; then return 1; fi
  awk '{ while (sub(/\\$/, "") && (getline more) > 0) $0 = $0 more; print }' "$1" | while read -r word rest; do
    case $word in
      '' | '#'*) continue ;;
      source | source-directory | source-dir) ;;
      *) printf '%s %s\n' "$word" "$rest"; continue ;;
    esac
    case $rest in /*) ;; *) rest=${1%/*}/$rest ;; esac
    if [ "$word" != source ]; then rest="$rest/*"; fi
    for file in $rest; do
      case $word:${file##*/} in source-*:*[!A-Za-z0-9_-]*) continue ;; esac
      if [ -f "$file" ]; then flatten "$file" $(($2 + 1)); fi
    done
  done
}

# The interfaces that a boot with file $1 brings up. One that waits for a missing device is left out.
started() {
  local link
  {
    ifquery -i "$1" --list
    for link in $(ifquery -i "$1" --list --allow hotplug); do
      if exists "$link"; then echo "$link"; fi
    done
  } | awk '!seen[$0]++'
}

has() { printf '%s\n' "$2" | grep -qxF -e "$1"; }
options() { ifquery -i "$1" "$2" 2>/dev/null; }

# commands ifup|ifdown FILE INTERFACE: what that program would run, without the hook directories.
commands() {
  "$1" -i "$2" --no-act --force --no-scripts "$3" 2>&1 |
    sed -E 's/^[[:space:]]+//; s/[[:space:]]+$//' | grep -vE '^((/bin/)?run-parts |$|if(up|down): )'
}

description() { options "$1" "$2"; commands ifup "$1" "$2"; }

# What cannot change while the interface is up: its DHCP client, and options such as those of a bond or a bridge.
fixed_part() {
  options "$1" "$2" | grep -vE "$IN_PLACE"
  commands ifup "$1" "$2" | grep -E 'dhclient|dhcpcd|udhcpc|pon |ip (-6 )?tunnel '
}

# Prints the interfaces of $2 that are in $1 or stacked on one of those, as the new file has it.
with_uppers() {
  local found="$1" link lower _
  for _ in 1 2 3; do
    for link in $2; do
      lower=$(options "$NEW" "$link" | grep -E '^(bridge.ports|(bond.)?slaves|vlan.raw.device):' | tr ' ' '\n')
      for lower in $lower "${link%[.:]*}"; do
        if has "$lower" "$found"; then found=$(printf '%s\n%s' "$found" "$link"); fi
      done
    done
  done
  for link in $2; do
    if has "$link" "$found"; then echo "$link"; fi
  done
}

# Deleting a bridge, bond or VLAN also deletes what other software has built on it, and nothing brings that back.
refuse_dependants() {
  local link upper
  for link in $1; do
    if ! ip -d -o link show dev "$link" 2>/dev/null | grep -qE '\\ +(bridge|bond|vlan) '; then continue; fi
    for upper in $(ip -d -o link show | grep -F -e "@$link: " -e " dev $link " | sed 's/^[0-9]*: //; s/[@:].*//'); do
      if ! grep -qwF -e "$upper" "$OLD"; then
        echo "ifupdown would have to delete $link, and $upper with it: install ifupdown2, which changes it in place"
        return 1
      fi
    done
  done
}

# --- classic ifupdown: changing

# Runs the commands on standard input for interface $1. What is in effect already is no error.
run_each() {
  local command said status=0
  while IFS= read -r command; do
    if printf '%s\n' "$command" | grep -qE "${IP}ru(le)? add "; then
      printf '%s\n' "$command" | as_removals | run_each "$1" >/dev/null # the kernel accepts a rule twice
    fi
    if said=$(IFACE=$1 LOGICAL=$1 sh -c "$command" 2>&1 </dev/null); then continue; fi
    case $said in *'File exists'* | *'already assigned'*) continue ;; esac
    echo "$1: $command: $said"
    status=1
  done
  return "$status"
}

as_removals() { grep -E "$ADDITION" | sed -E 's/ (add|replace|append) / del /g; s/ nodad//'; }

# Adds before it removes, and keeps the addresses and routes of other software.
change_in_place() (
  local link="$1" device="${1%%:*}" name value routes promote promoted status=0
  local addresses="${IP}(a|addr|address) (add|replace|del) "
  cd "$SAVED" || exit
  : >old.up
  : >old.down
  if has "$link" "$2"; then
    commands ifup "$OLD" "$link" >old.up
    options "$OLD" "$link" | sed -nE 's/^(post-)?down: //p' >old.down
  fi
  commands ifup "$NEW" "$link" >new.up
  options "$NEW" "$link" >new.options
  sed -nE 's/^(post-)?down: //p' new.options >new.down
  while IFS=': ' read -r name value; do
    export "IF_$(printf %s "$name" | tr 'a-z-' 'A-Z_' | tr -cd 'A-Z0-9_')=$value"
  done <new.options

  promote=/proc/sys/net/ipv4/conf/$device/promote_secondaries
  promoted=$(cat "$promote")
  echo 1 >"$promote"
  ip link set dev "$device" up
  only_in new.up old.up | grep -E "$addresses" | run_each "$link" || exit
  only_in old.down new.down | run_each "$link" >/dev/null
  only_in old.up new.up | as_removals | grep -vE "$addresses" | run_each "$link" >/dev/null
  routes=$(ip -4 route show table all dev "$device" | grep -v 'proto kernel' | sed "s/ linkdown//; s/\$/ dev $device/")
  only_in old.up new.up | as_removals | grep -E "$addresses" | run_each "$link" >/dev/null
  echo "$promoted" >"$promote"
  # An address may have been removed under another spelling, and routes go with the last address of their subnet.
  only_in new.up old.up | grep -E "$addresses" | run_each "$link" || status=1
  printf '%s\n' "$routes" | sed 's/^/route add /' | ip -force -batch - >/dev/null 2>&1
  if grep -qE '^ip link set .* mtu ' old.up && ! grep -qE '^ip link set .* mtu ' new.up; then
    ip link set dev "$device" mtu 1500
  fi
  only_in new.up old.up | grep -vE "$addresses" | run_each "$link" || status=1
  run_hooks "$link" || status=1
  exit "$status"
)

# The hooks hand options to other programs, such as the DNS servers to resolvconf. `manual` configures nothing else.
run_hooks() {
  awk -v hooks="$HOOKS" '$1 == "iface" && $4 != "inherits" && NF > 3 { $4 = "manual" } $1 !~ hooks' \
    "$NEW" >"$SAVED/hooks"
  ifup -i "$SAVED/hooks" --force "$1"
}

# Stops at the first error, unless $1 is `undo`.
reload_classic() {
  local old new link restarted='' added='' changed='' stopped=''
  flatten /etc/network/interfaces 0 >"$NEW"
  ifquery --list >/dev/null || return
  cp "$SAVED/loaded" "$OLD"
  old=$(started "$OLD")
  new=$(started "$NEW")
  for link in $new; do
    if has "$link" "$old" && [ "$(description "$OLD" "$link")" = "$(description "$NEW" "$link")" ]; then continue; fi
    if [ "$1" != undo ]; then is_complete "$link" || return; fi
    if exists "$link" && keeps_running "$link" "$old"; then changed="$changed $link"
    elif has "$link" "$old"; then restarted=$(printf '%s\n%s' "$restarted" "$link")
    else added=$(printf '%s\n%s' "$added" "$link"); fi
  done
  if [ -n "$restarted" ]; then restarted=$(with_uppers "$restarted" "$new"); fi
  for link in $old; do
    if has "$link" "$restarted" || ! has "$link" "$new"; then stopped="$link $stopped"; fi
  done
  if [ "$1" != undo ]; then refuse_dependants "$stopped" || return; fi

  cp "$NEW" "$SAVED/loaded"
  for link in $stopped; do ifdown -i "$OLD" --force --ignore-errors "$link"; done
  for link in $changed; do
    if ! has "$link" "$restarted"; then change_in_place "$link" "$old" || [ "$1" = undo ] || return; fi
  done
  for link in $new; do
    if ! has "$link" "$restarted" && ! has "$link" "$added"; then continue; fi
    if [ "$1" = undo ]; then ifup --force --ignore-errors "$link" || :; else ifup --force "$link" || return; fi
  done
}

is_complete() {
  local said
  if said=$(ifup -i "$NEW" --no-act --force "$1" 2>&1); then return 0; fi
  printf '%s\n' "$said" | grep '^ifup: '
  return 1
}

# Whether existing interface $1 can get its new stanza without `ifdown`. $2: the interfaces of the old text.
keeps_running() {
  if has "$1" "$2"; then [ "$(fixed_part "$OLD" "$1")" = "$(fixed_part "$NEW" "$1")" ]
  else ip -o addr show dev "${1%%:*}" scope global | grep -q . && ! fixed_part "$NEW" "$1" | grep -qv '^[a-z_-]*: '; fi
}

save_classic() {
  if ! ifup --version 2>/dev/null | grep -q '^ifup version'; then
    echo 'neither ifupdown nor ifupdown2 is installed: install one, or set activate: and undo:'
    return 1
  fi
  if ! ifquery --list >/dev/null; then
    echo 'ifupdown rejects the present files, so it could not roll back to them: correct them first'
    return 1
  fi
  flatten /etc/network/interfaces 0 >"$SAVED/loaded"
}

load_classic() {
  cat /proc/sys/kernel/random/boot_id >"$SAVED/unconfirmed"
  reload_classic load
}

# A host that rebooted before the confirmation has come up with the old files. The caller checks the restored state.
undo_classic() {
  if [ -e "$SAVED/unconfirmed" ] && [ "$(cat "$SAVED/unconfirmed")" != "$(cat /proc/sys/kernel/random/boot_id)" ]; then
    return 0
  fi
  reload_classic undo
}

# Fails unless a helper (bridge, bond or dhcp) is installed, or `restart=INTERFACE` is harmless. ifupdown2 needs less.
need() {
  local package
  if [ "$FLAVOUR:${1%%=*}" = classic:restart ]; then
    cp "$SAVED/loaded" "$OLD" && cp "$OLD" "$NEW" && refuse_dependants "$(with_uppers "${1#*=}" "$(started "$OLD")")"
    return
  fi
  case $FLAVOUR:$1 in
    classic:bridge) [ -e /etc/network/if-pre-up.d/bridge ] || package=bridge-utils ;;
    classic:bond) [ -e /etc/network/if-pre-up.d/ifenslave ] || package=ifenslave ;;
    *:dhcp) command -v dhclient || command -v dhcpcd || command -v udhcpc || package=isc-dhcp-client ;;
  esac >/dev/null
  if [ -z "${package:-}" ]; then return 0; fi
  echo "the new files need the package $package"
  return 1
}

OLD=$SAVED/old
NEW=$SAVED/new
FLAVOUR=ifupdown2
if [ -e "$SAVED/loaded" ] || ! command -v ifreload >/dev/null; then FLAVOUR=classic; fi
case $1 in
  save)
    shift
    "save_$FLAVOUR" || exit
    for needed; do need "$needed" || exit; done ;;
  load | undo) "$1_$FLAVOUR" ;;
  confirm) rm -f "$SAVED/unconfirmed" ;;
esac
