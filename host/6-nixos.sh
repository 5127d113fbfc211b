# --- NixOS, which keeps running its old system until it boots the new one

# Units and networkd files are symlinks into the old system, so restarting one would restore the old network. Use those of system $1
# instead, until the host reboots or activates a system.
lay_system() {
  say "$(readlink -f /run/current-system) $1" 2>/dev/null >/run/systemd/pointsman-system # for the pre-flight check of the next run
  lay_units "$1/etc/systemd/system"
  lay_networks "$1/etc/systemd/network"
}
lay_units() {
  local units unit
  units=$({ names "$1" '' && names /etc/systemd/system ''; } | sort -u | grep -x -E '(network-(setup|local-commands|addresses-.*)|.*-netdev)\.service')
  generate_units pointsman "$1" "$units" || return
  for unit in $units; do
    case $unit in network-addresses-*) note_addresses "$1/$unit" ;; esac
  done
}
# When such a unit stops, it removes the addresses and routes that its script has noted in /run (network-interfaces-scripted.nix).
# They must be the ones that the host has now, or the next deployment leaves those behind.
note_addresses() { # UNIT-FILE
  local script
  script=$(sed -n 's/^ExecStart=\([^ ]*\).*/\1/p' "$1" 2>/dev/null)
  if [ ! -f "$script" ] || ! systemctl -q is-active "${1##*/}"; then return 0; fi
  mkdir -p /run/nixos/network/addresses /run/nixos/network/routes
  awk -F '"' '
    /^ *state="\/run\/nixos\/network\/(addresses|routes)\/[^\/"]*"$/ { state = $2; printf "" >state }
    state && /^ *echo "[^"]*" >> *"?\$state/ { print $2 >state }' "$script"
}
# Generator $1 overrides the units $3 with those in directory $2, until any system is activated (systemd.generator(7)).
# Each activation makes a new link /run/current-system, also for the same system.
generate_units() {
  local generator="/run/systemd/system-generators/$1" laid="/run/systemd/$1-units" unbind='' unit
  # The unit of a new interface has never run. systemd would stop each unit that is bound to it, which deletes that unit's interface.
  for unit in $3; do
    case $unit in *-netdev.service) [ -e "/etc/systemd/system/$unit" ] || unbind="$unbind/^BindsTo=/s/([= ])$unit/\\1/;" ;; esac
  done
  for unit in $(names "$laid" ''); do unlist_restart "${unit%.d}"; done
  rm -rf "$generator" "$laid"
  [ -d "$2" ] || return 0
  mkdir -p "$laid" "${generator%/*}" /run/nixos || return
  for unit in $3; do lay_unit "$2/$unit" "/etc/systemd/system/$unit" "$laid/$unit" "$unbind" || return; done
  if rmdir "$laid" 2>/dev/null; then return 0; fi
  say "#!/bin/sh
PATH=/run/current-system/sw/bin:/usr/bin:/bin
[ \"\$(stat -c '%i %Y' /run/current-system)\" = '$(stat -c '%i %Y' /run/current-system)' ] || exit 0
cp -RP '$laid/.' \"\$2\"" >"$generator"
  chmod 755 "$generator"
}
# switch-to-configuration skips a unit that is not loaded from /etc/systemd/system (main.rs, collect_unit_changes). A drop-in keeps that
# path, but cannot end a dependency. The program also compares only with /etc, so its list of pending restarts says that the unit differs.
RESTART_LIST=/run/nixos/restart-list
lay_unit() { # NEW RUNNING PLACE SED-SCRIPT
  if [ ! -s "$1" ]; then
    [ ! -s "$2" ] || ln -s /dev/null "$3"
    return
  fi
  if [ ! -s "$2" ]; then
    sed -E "$4" "$1" >"$3"
    return
  fi
  if same_text "$1" "$2"; then return 0; fi
  grep -qx 'X-RestartIfChanged=false' "$1" || say "${1##*/}" >>"$RESTART_LIST" || return
  if [ -n "$(missing "$(needs_of "$2")" "$(needs_of "$1")")" ]; then
    sed -E "$4" "$1" >"$3"
  else
    mkdir "$3.d" && { empty_lists "$2" && sed -E "$4" "$1"; } >"$3.d/00-pointsman.conf"
  fi
}
needs_of() { sed -nE 's/^(BindsTo|Requires)=//p' "$1" | tr ' ' '\n' | grep .; }
# A drop-in adds to these settings, unless it empties them first (systemd.service(5), systemd.exec(5)).
empty_lists() { say '[Service]' && sed -nE 's/^(Exec[A-Za-z]*|Environment|EnvironmentFile)=.*/\1=/p' "$1" | sort -u; }
unlist_restart() {
  [ -e "$RESTART_LIST" ] || return 0
  grep -vxF "$1" "$RESTART_LIST" >"$RESTART_LIST.new"
  mv -f "$RESTART_LIST.new" "$RESTART_LIST"
}
# networkd files are symlinks to /etc/static, which NixOS resets on each activation, including at boot. A file that the running system lacks
# would be left behind there, so it goes to /run.
lay_networks() {
  [ -d "$1" ] && [ -w /etc/systemd/network ] || return 0
  static=/etc/static/systemd/network
  for file in $(files_of "$target/etc/systemd/network"); do [ -e "$static/$file" ] || rm -f "$N/$file"; done
  for file in $({ files_of "$1" && files_of "$static"; } | sort -u); do
    if [ ! -e "$1/$file" ]; then rm -f "/etc/systemd/network/$file"
    elif [ ! -e "$static/$file" ]; then mkdir -p "$(dirname "$N/$file")" && cp -L "$1/$file" "$N/$file"
    elif same_text "$1/$file" "$static/$file"; then ln -sfn "$static/$file" "/etc/systemd/network/$file"
    else ln -sfn "$(readlink -f "$1/$file")" "/etc/systemd/network/$file"; fi
  done
}
files_of() { (cd "$1" 2>/dev/null && find -L . -type f | sed 's,^\./,,'); }

is_system() {
  case ${1#/nix/store/} in "$1" | '' | .* | */* | *[!A-Za-z0-9+._?=-]*) trouble="\`$1\` is not a system in the Nix store"; return 1 ;; esac
  [ -x "$1/bin/switch-to-configuration" ] || { trouble="\`$1\` is not on this host: copy it there first"; return 1; }
}
