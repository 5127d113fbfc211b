#!/usr/bin/env bash
# build.sh ROOT: installs Debian 12 with a kernel and a boot loader in ROOT, unless it is there.
set -euo pipefail
root=$1
if [ -f "$root/boot/grub.img" ]; then exit; fi

mirror=$(apt-get indextargets --format "\$(REPO_URI)" 'Label: Debian' | sed -n 1p)
packages=systemd,systemd-sysv,dbus,udev,kmod,procps,iproute2,iputils-ping,ethtool,nftables,openssh-server
packages+=,netplan.io,ifupdown2,linux-image-amd64,initramfs-tools,zstd,grub-pc-bin

# The NICs' drivers are in the initramfs, as on a stock Debian. A list keeps it small.
mkdir -p "$root/etc/initramfs-tools/conf.d"
printf '%s\n' MODULES=list RESUME=none FSTYPE=ext4 >"$root/etc/initramfs-tools/conf.d/lab"
printf '%s\n' virtio_pci virtio_blk ext4 crc32c_generic virtio_net e1000e >"$root/etc/initramfs-tools/modules"
echo '/dev/vda / ext4 defaults 0 1' >"$root/etc/fstab"
unshare --mount debootstrap --variant=minbase --include="$packages" bookworm "$root" \
  "${mirror:?apt has no source for Debian}" >/dev/null

rm -rf "$root"/etc/ssh/ssh_host_* "$root"/var/lib/dbus/machine-id "$root"/etc/resolv.conf \
  "$root"/var/cache/apt "$root"/var/lib/apt/lists
systemctl -q --root="$root" disable networking
systemctl -q --root="$root" mask apt-daily.timer apt-daily-upgrade.timer e2scrub_reap.service getty-static.service
printf '%s\n' '[Service]' ExecStart= 'ExecStart=-/sbin/agetty --autologin root - dumb' |
  install -D -m 644 /dev/stdin "$root/etc/systemd/system/serial-getty@.service.d/root.conf"

# QEMU starts GRUB, which reads the kernel and the initramfs from the disk. So `update-initramfs` has its effect.
# These options spare the emulator work that has no bearing on the network.
faster='mitigations=off nokaslr norandmaps init_on_alloc=0 cryptomgr.notests audit=0 lsm=capability SYSTEMD_SECCOMP=0'
printf '%s\n' "linux (hd0)/vmlinuz root=/dev/vda ro console=ttyS0 quiet $faster" 'initrd (hd0)/initrd.img' boot \
  >"$root/boot/grub.cfg"
chroot "$root" grub-mkimage -O i386-pc -p '(hd0)/boot' -c /boot/grub.cfg -o /boot/grub.img biosdisk ext2 linux boot
