# --- NixOS, which keeps running its old system until it boots the new one

# Units and networkd files are symlinks into the old system, so restarting one would restore the old network. Use those of system $1
# instead, until the host reboots or activates another system.
lay_system() {
  lay_units "$1/etc/systemd/system"
  lay_networks "$1/etc/systemd/network"
}
lay_units() {
  generate_units pointsman "$1" "$({ names "$1" '' && names /etc/systemd/system ''; } | sort -u |
    grep -x -E '(network-(setup|local-commands|addresses-.*)|.*-netdev)\.service')"
}
# Generator $1 overrides the units $3 with those in directory $2, for as long as the same system runs (systemd.generator(7)).
generate_units() {
  generator=/run/systemd/system-generators/$1 units='' unbind=''
  # The unit of a new interface has never run. systemd would stop each unit that is bound to it, which deletes that unit's interface.
  for unit in $3; do
    case $unit in *-netdev.service) [ -e "/etc/systemd/system/$unit" ] || unbind="$unbind/^BindsTo=/s/([= ])$unit/\\1/;" ;; esac
  done
  for unit in $3; do
    text=/dev/null
    [ ! -e "$2/$unit" ] || text=$(readlink -f "$2/$unit")
    [ "$text" != "$(readlink -f "/etc/systemd/system/$unit")" ] || continue
    if [ -n "$unbind" ] && [ -s "$text" ]; then units="$units${NL}sed -E '$unbind' '$text' >\"\$2\"/'$unit'"
    else units="$units${NL}ln -s '$text' \"\$2\"/'$unit'"; fi
  done
  rm -f "$generator"
  [ -n "$units" ] && [ -d "$2" ] || return 0
  mkdir -p "${generator%/*}"
  say "#!/bin/sh
PATH=/run/current-system/sw/bin:/usr/bin:/bin
[ \"\$(readlink -f /run/current-system)\" = '$(readlink -f /run/current-system)' ] || exit 0$units" >"$generator"
  chmod 755 "$generator"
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

# node-system UNIT SYSTEM|old: activates a system without making it the boot default. The unit cannot start while this process does so:
# the activation would wait for it without a limit, and start it during a full stop.
node_system() {
  local failed_before
  [ "$state" != reverting ] || [ -e "$R/unsettled" ] || return 0
  system_of "$1"
  hold=/run/systemd/system/$unit.service.d/zz-pointsman.conf
  unsettle && (umask 022 && mkdir -p "${hold%/*}" && printf '[Unit]\nConditionPathExists=!/proc/%s\n' $$ >"$hold") && systemctl daemon-reload || return
  failed_before=$(failed_units)
  said=$(umask 022 && timeout $(($(start_seconds) + 60)) "$system/bin/switch-to-configuration" test 2>&1)
  code=$?
  rm -f "$hold" && systemctl daemon-reload || return
  if [ "$code" = 4 ] && [ -n "$failed_before" ] && [ "$(readlink -f /run/current-system)" = "$system" ]; then
    # The program exits 4 if any unit has failed, even one that failed long before.
    if [ -z "$(missing "$(failed_units)" "$failed_before")" ]; then return 0; fi
  fi
  # A rollback goes on to start the node if the old system is active, even though another unit has failed.
  [ "$code" = 0 ] || [ "$state:$(readlink -f /run/current-system)" = "reverting:$system" ] ||
    { say "switch-to-configuration exited with $code: $(say "$said" | tail -n 3)"; return 1; }
}
failed_units() { systemctl list-units --state=failed,auto-restart --plain --no-legend | cut -d ' ' -f 1; }
# node-unit UNIT SYSTEM|old: uses only that unit of a system. Activating all of it would change the network out of the proved order.
node_unit() {
  system_of "$1"
  unsettle && (umask 022 && generate_units pointsman-node "$system/etc/systemd/system" "$unit.service") && systemctl daemon-reload
}
system_of() { system=$1 && [ "$1" != old ] || system=$(cat "$R/old-system"); }
checked_system() { # node-system|node-unit SYSTEM|old
  [ "$2" != old ] || { readlink -f "$PROFILE" >"$R/old-system"; return; }
  is_system "$2" || return
  [ "$1" = node-system ] || [ -e "$2/etc/systemd/system/$unit.service" ] || { trouble="\`$2\` has no unit \`$unit\`"; return 1; }
}
is_system() {
  case ${1#/nix/store/} in "$1" | '' | .* | */* | *[!A-Za-z0-9+._?=-]*) trouble="\`$1\` is not a system in the Nix store"; return 1 ;; esac
  [ -x "$1/bin/switch-to-configuration" ] || { trouble="\`$1\` is not on this host: copy it there first"; return 1; }
}
