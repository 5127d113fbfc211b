# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # the other parts of the program set and read these variables

# --- a trial boot from the files that a run has written

# A host has one trial at a time, in a directory with the states of a record:
#   armed      only the initramfs of before the run is saved
#   switched   the next boot starts the timer, or this one has
#   confirmed  the new files stay
#   reverting, reverted, failed   the files of before the run are being put back, are back, or could not be
TRIAL_UNIT=pointsman-trial-boot.service

# The subcommand. Each action may be repeated, and ends by printing the state.
trial_boot() { # save | start SECONDS | confirm | revert | expire SECONDS | attempt PAUSE
  case $1:${2:--} in
    save:- | confirm:- | revert:-) ;;
    start:*[!0-9]* | expire:*[!0-9]* | attempt:*[!0-9]*) usage "expected seconds, found \`${2:-}\`" ;;
    start:* | attempt:*) ;;
    expire:*) sleep "$2" && expire_trial && return ;;
    *) usage "expected save, start SECONDS, confirm or revert, found \`$*\`" ;;
  esac
  open_trial "$1"
  if [ "$1" = attempt ] && [ -e "$R/outdated" ]; then exit 0; fi
  case $1:$state:$rebooted in
    save:armed:*) save_initramfs || refuse "\`$S\` or /boot has no space for a copy of the initramfs" ;;
    start:armed:*) start_trial "$2" ;;
    start:switched:no) reboot_now 0 ;;
    confirm:switched:no) refuse 'the host has not booted from the new files yet' ;;
    confirm:switched:yes) keep_trial ;;
    confirm:failed:* | confirm:reverted:no) if [ -z "$by" ]; then empty "$R/outdated"; fi ;; # at the console, this ends the attempts
    revert:switched:no) call_off_trial ;;
    revert:switched:yes | attempt:switched:yes | revert:reverting:* | attempt:reverting:* | attempt:failed:*) boot_old_files "${2:-0}" ;;
    revert:reverted:no | attempt:reverted:no) reboot_now "${2:-0}" ;;
  esac
  if [ "$1:$state" = attempt:failed ]; then fail "$(cat "$R/note")"; fi
  say "trial-boot $state rebooted $rebooted"
  if [ "$state" = failed ]; then say "note $(cat "$R/note")"; fi
  if [ "$1:$state:$rebooted" = start:switched:yes ]; then print_boot_differences; fi
}
# The timer goes on until the host has its old files and is shutting down, or the trial is given up. Each attempt is a process of its own,
# so that the lock is free in between.
expire_trial() {
  local seconds=2
  until [ ! -e "$0" ] || /bin/sh "$0" trial-boot "$ID" attempt "$seconds"; do
    sleep "$seconds"
    seconds=$(next_pause "$seconds")
  done
}
open_trial() { # ACTION; sets R, state and rebooted
  R=$S/trial-boot
  if [ "$(cat "$R/run" 2>/dev/null)" != "$ID" ]; then
    case $1 in save | start) ;; *) say 'trial-boot armed rebooted no' && exit ;; esac
    [ "$(readlink "$S/claim")" = "$ID" ] || refuse "run $ID has not claimed this host"
    [ "$(init_system)" = systemd ] || refuse 'a trial boot needs systemd'
    can_restore_at_boot || refuse "$trouble"
    rm -rf "$R"
    { mkdir "$R" && empty "$R/state.armed" && store boot "$boot" && store run "$ID"; } 2>/dev/null ||
      refuse "the state directory \`$S\` cannot be written: no space, or read-only"
  fi
  lock "$R"
  state_of
  rebooted=yes
  if [ "$state" = armed ] || [ "$(cat "$R/boot")" = "$boot" ]; then rebooted=no; fi
}

# udev reads copies of .link files and rules in the initramfs, and a guarded step may rebuild it.
save_initramfs() {
  local newest image
  [ ! -d "$R/initramfs" ] || return 0
  newest=$(names /boot vmlinuz- | sort -V | tail -n 1)
  rm -rf "$R/copying" && mkdir "$R/copying" || return
  for image in "initrd.img-$(uname -r)" "initramfs-$(uname -r).img" "initrd.img-$newest" "initramfs-$newest.img"; do
    [ -f "/boot/$image" ] || continue
    cp -p "/boot/$image" "$R/copying/" && has_room_for "/boot/$image" || return
  done
  list "$R/copying/*"
  # shellcheck disable=SC2086 # the paths have no spaces
  write_out $paths "$R/copying" && mv "$R/copying" "$R/initramfs" && write_out "$R"
}
# An image is restored beside the new one, and then renamed.
has_room_for() { [ "$(df -Pk /boot | awk 'NR == 2 { print $4 }')" -gt "$(du -k "$1" | cut -f 1)" ]; }
restore_initramfs() {
  local image copy has_changed=no
  for image in $(names "$R/initramfs" ''); do
    if [ ! -f "/boot/$image" ] || same_text "$R/initramfs/$image" "/boot/$image"; then continue; fi
    has_changed=yes
    # A Raspberry Pi boots from a copy, such as initramfs8. Its FAT partition has no modes to preserve.
    for copy in $(names /boot/firmware initr); do
      if same_text "/boot/$image" "/boot/firmware/initr$copy"; then put_image "$R/initramfs/$image" "/boot/firmware/initr$copy"; fi
    done
    put_image "$R/initramfs/$image" "/boot/$image" -p
  done 2>/dev/null
  # Proxmox VE may boot from copies on the EFI partitions.
  if [ "$has_changed" = yes ] && [ -s /etc/kernel/proxmox-boot-uuids ]; then
    proxmox-boot-tool refresh >/dev/null 2>&1 || complain 'proxmox-boot-tool failed'
  fi
}
# The partition may have no room for a second image. A torn one would not boot at all, so the new one then stays.
put_image() { # SAVED TARGET [OPTION OF cp]
  local beside="${2%/*}/.pointsman-new"
  if ! { cp ${3:+"$3"} "$1" "$beside" && write_out "$beside" && mv -f "$beside" "$2" && write_out "${2%/*}"; }; then
    rm -f "$beside"
    complain "\`$2\` was not restored"
  fi
}

# Standard input lists the addresses that move between hosts.
start_trial() { # SECONDS
  if ! { cat >"$R/keep" && cp "$0" "$R/program" && store cards "$(list_cards)" && store facts "$(boot_facts)" &&
    store boot "$boot" && trial_unit "$1" | install_unit "$TRIAL_UNIT" sysinit && become armed switched; } 2>/dev/null; then
    drop_unit "$TRIAL_UNIT" sysinit
    refuse "the timer for the boot cannot be written to \`$S\` and \`$UNITS\`"
  fi
  (reboot_now 0) && return
  call_off_trial
  exit 3
}
# It needs nothing but the state directory, so it also runs if the boot waits for the network or ends in emergency mode.
trial_unit() { # SECONDS
  printf '%s\n' '[Unit]' 'Description=Boot from the old network files unless Pointsman confirms this boot' \
    DefaultDependencies=no IgnoreOnIsolate=yes After=systemd-remount-fs.service "RequiresMountsFor=$S" \
    '[Service]' Restart=on-failure OOMScoreAdjust=-1000 "Environment=POINTSMAN_STATE=$S" \
    "ExecStart=$UNIT_SHELL $R/program trial-boot $ID expire $1"
}
reboot_now() { # PAUSE, as for `ask_for_reboot`
  if is_going_down; then return 0; fi
  to_disk
  if trouble=$(ask_for_reboot "$1" 2>&1) || is_stopping; then store asked "$boot" || :; else
    refuse "the host does not reboot: $trouble"
  fi
}
# logind may delay a shutdown, as for a kubelet that stops its pods. Until then, systemd says that it is running.
is_going_down() { [ "$(cat "$R/asked" 2>/dev/null)" = "$boot" ] || is_stopping; }
keep_trial() {
  become switched confirmed || refuse "the state directory \`$S\` cannot be written: no space, or read-only"
  to_disk
  drop_unit "$TRIAL_UNIT" sysinit
  systemctl --no-block stop "$TRIAL_UNIT" 2>/dev/null
}
# A host that is shutting down must keep its timer.
call_off_trial() {
  if is_going_down; then return 0; fi
  become switched armed && drop_unit "$TRIAL_UNIT" sysinit
}
# A rollback that reaches the host needs no second boot.
end_trial_boot() {
  local R="$S/trial-boot" state
  [ -e "$R/run" ] && [ "$(cat "$R/run")" = "${ID%-p[0-9]*}" ] || return 0
  if [ ! -e "$R/state.switched" ]; then
    if [ ! -e "$R/state.armed" ]; then empty "$R/outdated" 2>/dev/null; fi
  elif ! is_going_down; then
    keep_trial
  fi
}

boot_old_files() { # PAUSE
  complaints=''
  become "$state" reverting
  to_disk
  restore_run_files
  restore_initramfs
  if [ -n "$complaints" ]; then
    note "$complaints"
    become reverting failed
  else
    store boot "$boot" && rebooted=no && become reverting reverted
  fi
  drop_unit "$TRIAL_UNIT" sysinit
  if [ "$state" = reverted ]; then reboot_now "$1"; fi
}
# Adds to complaints. The records stay confirmed, so that the controller rolls the whole run back.
restore_run_files() {
  local run="$ID" ID R
  list "$S/[rh]*/$run-p*/serial"
  for ID in $(serials | sort -nr | sed 's/.* //'); do
    R=$S/records/$ID
    [ -d "$R" ] || R=$S/history/$ID
    [ -e "$R/state.confirmed" ] || continue
    if is_guarded; then each_file try_restore_file; else each_item restore_item; fi
    store old-files-since "$boot" || complain "the state directory \`$S\` cannot be written"
  done
}
# Like `restore_file`: an edit since then may be what locks the operator out.
restore_item() {
  case $kind in file*) ;; *) return 0 ;; esac
  unedited || keep_edit
  [ "$s" = "$was" ] || old_back || complain "${trouble:-\`$target\` was not restored}"
}
has_booted_old_files() { [ -e "$R/old-files-since" ] && [ "$(cat "$R/old-files-since")" != "$boot" ]; }

# --- what must be the same after the boot

# Prints each NIC's place on its bus, which stays when its name changes, and its name.
list_cards() {
  local link
  for link in $(link_names); do
    if [ -e "/sys/class/net/$link/device" ]; then
      say "$(readlink -f "/sys/class/net/$link/device")/$(cat "/sys/class/net/$link/dev_port") $link"
    fi
  done
}
# Prints the host's own interfaces, addresses, routes and rules as phrases. NICs and their VLANs have the names of before the boot.
# The kernel lists a provider's old IPv6 prefix until it expires, and no boot brings it back. So any such prefix is as good as another.
boot_facts() {
  {
    part old && cat "$R/cards"
    part new && list_cards
    part keep && cat "$R/keep"
    part links && ip -o link show
    part addresses && ip -o addr show
    part routes && ip -o -4 route show table all && ip -o -6 route show table all
    part rules && ip -4 rule show && ip -6 rule show
  } 2>/dev/null | OTHERS="$OTHERS_LINKS|^vmbr[0-9]+v[0-9]+\$" awk "$BOOT_FACTS" | sort -u
}
# shellcheck disable=SC2016 # a program for awk
BOOT_FACTS='
function after(word,  i) { for (i = 1; i < NF; i++) if ($i == word) return $(i + 1); return "" }
function named(link,  parent) {
  sub(/[@:].*/, "", link)
  if (link in old_name) return old_name[link]
  parent = link
  return sub(/[.][0-9]+$/, "", parent) && parent in old_name ? old_name[parent] substr(link, length(parent) + 1) : link
}
function bare(address) { sub(/\/.*/, "", address); return address }
function is_of_provider(address) { return address ~ /^[23][0-9a-f][0-9a-f][0-9a-f]:/ }
/^\001/ { part = substr($1, 2); next }
part == "old" { name_at[$1] = $2 }
part == "new" && $1 in name_at { old_name[$2] = name_at[$1] }
part == "keep" { moves[$0] }
part == "links" && named($2) !~ ENVIRON["OTHERS"] && after("master") !~ /^vmbr[0-9]+v/ {
  link = named($2)
  own[link]
  if ($3 ~ /[<,]UP[,>]/) print "interface " link " up with MTU " after("mtu")
  if ($3 ~ /LOWER_UP/) print "carrier on " link
  if (after("master") != "") print "port " link " of " after("master")
}
part == "addresses" && named($2) in own && after("scope") == "global" && !(bare($4) in moves) && !/ (temporary|mngtmpaddr)/ {
  if ($3 == "inet6" && / dynamic / && / deprecated /) next
  print (/ dynamic / && is_of_provider($4) ? "a leased IPv6 address" : "address " $4) " on " named($2)
}
part == "routes" && after("table") != "local" && after("proto") ~ /^(|boot|kernel|static|dhcp)$/ && $1 !~ /^(fe80:|multicast$)/ {
  if (bare($1) in moves || after("dev") != "" && after("dev") != "lo" && !(named(after("dev")) in own)) next
  if (/ expires / && is_of_provider($1)) { print "an advertised IPv6 prefix on " named(after("dev")); next }
  route = "route " $1 ($1 ~ /^(blackhole|unreachable|prohibit|throw)$/ ? " " $2 : "")
  for (i = 2; i < NF; i++) if ($i ~ /^(via|dev|table)$/) route = route " " $i " " ($i == "dev" ? named($(i + 1)) : $(i + 1))
  print route
}
part == "rules" && after("iif") after("oif") !~ ENVIRON["OTHERS"] {
  for (i = 2; i < NF; i++) if ($i ~ /^[io]if$/) $(i + 1) = named($(i + 1))
  $1 = "rule"
  print
}'
# An interface that was down and comes up does no harm by itself.
print_boot_differences() {
  local saved now
  saved=$(cat "$R/facts")
  now=$(boot_facts)
  missing "$saved" "$now" | sed 's/^/lost /'
  missing "$now" "$saved" | sed -nE 's/^(address|route|rule) /new &/p'
}
