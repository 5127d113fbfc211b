# shellcheck shell=dash
# Prints one line for each reason not to reboot this host unattended. It needs no privilege, and changes nothing.

if [ ! -d /run/systemd/system ]; then echo no-systemd; fi

# A volume without a key file, a script or a token asks at the console; crypttab(5). dracut needs no such file.
if [ -s /etc/crypttab ]; then
  awk '/^[ \t]*(#|$)/ { next }
    $3 ~ /^(|-|none)$/ && $4 !~ /keyscript=|tpm2-device=|noauto|nofail/ { print "passphrase", $1 }' /etc/crypttab 2>/dev/null ||
    echo passphrase /etc/crypttab
elif grep -qs '^CRYPT-LUKS' /sys/block/dm-*/dm/uuid; then
  echo passphrase LUKS
fi

guests=$(cat /proc/[0-9]*/comm 2>/dev/null | grep -cE '^(kvm|qemu-(system|kvm).*|lxc-start|cloud-hyperviso|firecracker)$')
if [ "$guests" -gt 0 ]; then echo guests "$guests"; fi

# Raspberry Pi OS installs a kernel for each kind of board, and the firmware boots the one for this board.
board=$(uname -r | sed -n 's/.*-rpi-/-rpi-/p')
newest=$(for kernel in /boot/vmlinuz-[0-9]*"$board"; do [ -e "$kernel" ] && echo "${kernel#/boot/vmlinuz-}"; done | grep -v rescue | sort -V | tail -n 1)
if [ -n "$newest" ] && [ "$newest" != "$(uname -r)" ]; then echo kernel "$newest"; fi
