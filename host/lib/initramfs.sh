# shellcheck shell=dash
# Saves the initramfs in the directory $R, and restores it.
. 0-start.sh
. 1-waits.sh
. 6-files.sh
. 6-guarded.sh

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
