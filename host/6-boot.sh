
# --- a reboot during a run

# Network files are written in a host's last step. Until then, a restarted node needs addresses that the files lack, so a temporary unit
# replays the confirmed steps before the cluster starts. This directory is writable on NixOS too.
UNITS=/etc/systemd/system.control
BOOT_UNIT=pointsman-boot.service

# Prints the records to handle at boot, oldest first: `repeat ID`, or `revert ID` for an undecided record that wrote to disk.
boot_duties() {
  by_age n "$S/records" | while IFS= read -r ID; do
    R=$S/records/$ID
    state_of || continue
    case $state in
      confirmed) if [ -e "$R/repeats" ]; then say "repeat $ID"; elif over; then say "written $ID"; fi ;;
      switching | switched | reverting) ! writes_early || say "revert $ID" ;;
      failed) if is_retried && { writes_early || [ ! -e "$R/persisted.no" ]; }; then say "revert $ID"; fi ;;
    esac
  done | awk '
    { duty[NR] = $0; run[NR] = $2; sub(/-p[0-9]+(-r[0-9]+)?$/, "", run[NR]) }
    $1 == "written" { written[run[NR]] = NR }
    END { for (i = 1; i <= NR; i++) if (i > written[run[i]]) print duty[i] }'
}
lasts() { writes_early || [ -e "$R/repeats" ]; } # whether part of the change may survive a reboot without its files
is_own_systemd() { has_systemd && is_own_network; } # and not that of the enclosing machine
tend_boot_unit() {
  ! is_guarded || tend_restore || return
  list "$S/records/*/repeats"
  { lasts || [ -n "$paths" ] || is_retried || [ -e "$UNITS/$BOOT_UNIT" ]; } && is_own_systemd || return 0
  if [ -z "$(boot_duties)" ]; then drop_unit "$BOOT_UNIT" multi-user; return; fi
  printf '%s\n' '[Unit]' 'Description=Steps of a change by Pointsman that is under way' \
    'Wants=network-online.target' 'After=network-online.target' "RequiresMountsFor=$S" \
    "Before=$NODE_UNIT_FILES$(list_renamed_units | awk '{ printf " %s.service", $0 }')" \
    '[Service]' 'Type=oneshot' "Environment=POINTSMAN_STATE=$S" "ExecStart=$UNIT_SHELL $S/pointsman-host booted" | install_unit "$BOOT_UNIT" multi-user
}
install_unit() { # NAME TARGET, with the text on standard input
  wanted=$UNITS/$2.target.wants unit=$(cat)
  [ ! -h "$wanted/$1" ] || [ "$unit" != "$(cat "$UNITS/$1")" ] || return 0
  (umask 022 && mkdir -p "$wanted" && say "$unit" >"$UNITS/$1") &&
    ln -sf "../$1" "$wanted/$1" && write_out "$UNITS/$1" "$wanted" "$UNITS" "${UNITS%/*}"
}
drop_unit() { # NAME TARGET
  [ -e "$UNITS/$1" ] || return 0
  rm -f "$UNITS/$2.target.wants/$1" "$UNITS/$1"
  rmdir "$UNITS/$2.target.wants" "$UNITS" 2>/dev/null || :
}
booted() {
  waited=''
  boot_duties | while read -r duty ID; do
    open_record
    [ "$rebooted" = yes ] || continue
    if [ "$duty" = revert ]; then
      turn_on_kube_vips
      now
      say "$up" >"$R/deadline" && start_timer "$R" "pointsman-$ID" $((up + 1)) </dev/null
      continue
    fi
    # A daemon removes anything that is added to a link before it has configured that link.
    [ -n "$waited" ] || [ -z "$touched" ] || { patiently 60 has_addresses_of_before; waited=yes; }
    spare_from_networkd
    each_line "$R/forward" repeat_line
    if is_guarded; then each_command activate repeat_resolver; fi
  done
  say booted
}
# The boot has given the resolver the old servers of the network files.
repeat_resolver() { case $escaped_script in *'/resolver.sh" replace '*) run_command || say "note $trouble" ;; esac; }
has_addresses_of_before() { [ -z "$(missing "$before" "$(view)" | grep "^2$TAB")" ]; }
repeat_line() { case $1 in ip | ip-batch | cutover-end | bridge | sysctl | node-unit) try_line "$@" || say "note $out" ;; esac; }
# networkd also gets the new configuration only in the last step. Until then, it would drop the steps' additions whenever the carrier
# returns. So tell it once to keep them, while the kernel still matches its files.
spare_from_networkd() {
  [ -e "$R/repeats" ] && is_own_systemd && is_running systemd-networkd || return 0
  [ -z "$(find "$N" -name zz-pointsman.conf 2>/dev/null)" ] || return 0
  refresh_networkd || note 'networkd failed to read its files: a loss of carrier may undo the change'
}
