# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- a NetworkManager that saves its profiles as netplan's files

# That of Raspberry Pi OS 13 writes all of them anew when it starts, from what netplan has generated. That would put a trial on disk, and
# change files that the plan has not. So whenever this program has it read its profiles, copies in memory cover netplan's directories.
NETPLAN_COVER=/run/pointsman-netplan

without_saving() { # runs the command $@
  local code
  cover_netplan || { uncover_netplan; "$@"; return; }
  "$@"
  code=$?
  nmcli general status >/dev/null 2>&1 # it may count as started before it has read its profiles, but answers only afterwards
  uncover_netplan
  return "$code"
}
cover_netplan() {
  local top paths
  uncover_netplan
  [ -n "$(names /etc/netplan 90-NM-)" ] && is_own_systemd && mkdir -p "$NETPLAN_COVER" || return
  for top in etc run; do
    list "/$top/netplan/*.yaml"
    [ -n "$paths" ] || continue
    # NetworkManager has a mount namespace of its own, where only a shared mount comes and goes with ours; mount_namespaces(7).
    case $(findmnt -no PROPAGATION -T "/$top/netplan") in *shared*) ;; *) return 1 ;; esac
    cp -a "/$top/netplan/." "$NETPLAN_COVER/$top" && mount --bind "$NETPLAN_COVER/$top" "/$top/netplan" || return
  done
} 2>/dev/null
uncover_netplan() {
  local top
  [ -d "$NETPLAN_COVER" ] || return 0
  for top in etc run; do
    if [ "/$top/netplan" -ef "$NETPLAN_COVER/$top" ]; then umount -l "/$top/netplan" || return; fi
  done
  rm -rf "$NETPLAN_COVER"
}

# Makes the rollback restore a file to which NetworkManager has saved the trial, as if the record had written it.
adopt_saved_trial() {
  ! is_unsaved || return 0
  keep_edit
  rm -f "$old" # a hard link, and libnetplan writes in place
  say "$s" >"$R/written-$item" && persisted_is failed
  return 0
}
