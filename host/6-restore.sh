
# --- a reboot during a guarded change

# Its files are on disk before it is confirmed. So a unit or init script restores the old ones before anything reads them. The undo needs a
# running system, and follows under a new rollback timer.
RESTORE_UNIT=pointsman-restore.service
INIT_SCRIPT=/etc/rc.d/S00pointsman-restore # procd runs these files one by one, in name order (rcS.c)

mount_of() { # prints the type, rw or ro, and the mount point of the file system of path $1
  real_path "$1"
  REAL=$real/ awk '
    index(ENVIRON["REAL"], $2 == "/" ? "/" : $2 "/") == 1 && length($2) >= most { most = length($2); found = $3 " " substr($4, 1, 2) " " $2 }
    END { print found }' /proc/mounts
}
init_system() {
  if [ -n "${POINTSMAN_NEVER_BOOTS:-}" ]; then say none # a bare network namespace
  elif is_own_systemd && grep -qx systemd /proc/1/comm; then say systemd
  elif is_openwrt && [ -d /etc/rc.d ]; then say procd; fi
}
can_restore_at_boot() {
  local place mount
  trouble='an unconfirmed change could not be undone at boot'
  case $(init_system) in
    none) set -- ;;
    systemd) set -- "$S" "$UNITS" ;;
    procd) set -- "$S" "$INIT_SCRIPT" ;;
    *) trouble="$trouble: that needs systemd or OpenWrt"; return 1 ;;
  esac
  for place; do
    mount=$(mount_of "$place")
    case $mount in tmpfs* | ramfs* | *' ro '*) ;; *) is_remote "${mount%% *}" || continue ;; esac
    trouble="$trouble: \`$place\` is not on a writable local disk"
    return 1
  done
  trouble=''
}
is_stopping() { [ "$(systemctl is-system-running)" = stopping ]; }
# No undo can start during a shutdown. The record stays `reverting`, for the next boot.
leave_to_next_boot() {
  ! is_own_systemd || ! is_stopping || fail 'the host is shutting down, and finishes the rollback at its next boot'
}
unconfirmed() { # prints the guarded records that may have unconfirmed files on disk
  for other in $(names "$S/records" ''); do
    (R=$S/records/$other && is_guarded && [ ! -e "$R/was-confirmed" ] && state_of &&
      case $state in switching | switched | reverting | failed) say "$other" ;; esac)
  done
}
tend_restore() {
  case $(init_system):$(unconfirmed) in
    systemd:) drop_unit "$RESTORE_UNIT" sysinit ;;
    systemd:*) restore_unit | install_unit "$RESTORE_UNIT" sysinit ;;
    procd:) rm -f "$INIT_SCRIPT" ;;
    procd:*)
      grep -qsF "$R/" "$INIT_SCRIPT" ||
        { say "#!/bin/sh${NL}POINTSMAN_STATE=$S exec /bin/sh $R/program restore" >"$INIT_SCRIPT" && chmod 755 "$INIT_SCRIPT" &&
          write_out "$INIT_SCRIPT" "${INIT_SCRIPT%/*}"; } ;;
  esac
}
restore_unit() {
  mounts=$({ mount_of "$S" && each_file mount_of_target; } | cut -d ' ' -f 3 | sort -u | tr '\n' ' ')
  printf '%s\n' '[Unit]' 'Description=Restore the files of an unconfirmed change by Pointsman' DefaultDependencies=no \
    After=systemd-remount-fs.service "RequiresMountsFor=$mounts" Wants=network-pre.target \
    'Before=sysinit.target network-pre.target systemd-sysctl.service systemd-networkd.service systemd-resolved.service' \
    'Before=networking.service nftables.service ufw.service netfilter-persistent.service firewall.service cloud-init-local.service'
  # Any other file system may need devices and modules first.
  [ "$mounts" != '/ ' ] || say 'Before=systemd-udev-trigger.service systemd-modules-load.service'
  printf '%s\n' '[Service]' Type=oneshot TimeoutStartSec=2min "Environment=POINTSMAN_STATE=$S" "ExecStart=$UNIT_SHELL $R/program restore"
}
mount_of_target() { mount_of "$target"; }
restore() {
  complaints=''
  for ID in $(unconfirmed); do
    open_record
    [ "$rebooted" = yes ] || continue # an activation may start all units of a target
    each_file try_restore_file
    case $state in switch*) become "$state" reverting && note 'rebooted before confirmation and came up with its old config files' ;; esac
    if is_own_systemd; then
      # Generators have run before any unit, and have read the unconfirmed files.
      ! grep -q "$TAB/[a-z/]*/netplan/" "$R/guarded" || (umask 022 && netplan generate)
      systemctl daemon-reload
    else
      now
      say $((up + 30)) >"$R/deadline" && start_timer "$R" "pointsman-$ID" $((up + 30))
    fi
  done
  [ -z "$complaints" ] || fail "$complaints"
  say restored
}
