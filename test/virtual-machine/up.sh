#!/usr/bin/env bash
# up.sh ROOT FOLDER netplan|ifupdown2|vendor: makes what is missing of a lab, and turns its machine on.
# The namespaces are named after FOLDER. None is wired to this machine's network, and the router has no default route.
set -euo pipefail
root=$1 folder=$2 tool=$3
lab=$(basename "$folder")

at() { ip netns exec "$lab-$1" "${@:2}"; }

# plug NAMESPACE BRIDGE ADDRESS
plug() {
  at switch ip link add "$1-$2" up master "$2" type veth peer name "$2" netns "$lab-$1"
  at "$1" ip address add "$3" dev "$2"
  at "$1" ip link set "$2" up
}

make_network() {
  local name
  for name in switch gw operator; do
    ip netns add "$lab-$name"
    at "$name" ip link set lo up
  done
  at switch sysctl -eqw net.bridge.bridge-nf-call-iptables=0
  for name in lan office; do at switch ip link add "$name" up type bridge; done
  for name in ens3 ens4; do
    at switch ip tuntap add "$name" mode tap
    at switch ip link set "$name" up master lan
  done
  plug gw lan 10.10.0.1/24
  plug gw office 10.50.0.1/24
  plug operator office 10.50.0.10/24
  at gw sysctl -qw net.ipv4.ip_forward=1
  at operator ip route add default via 10.50.0.1
}

# The installer of Proxmox VE 9.1 pins each NIC like this. The initramfs gets the file too, which needs a hook on Debian 12.
# The other NIC gets its name from a rule that computes it, as that of biosdevname does.
name_as_vendors_do() { # TREE
  local pins=/usr/local/lib/systemd/network
  printf '%s\n' '[Match]' MACAddress=52:54:00:00:01:04 Type=ether '' '[Link]' Name=nic0 |
    install -D -m 644 /dev/stdin "$1$pins/50-pmx-nic0.link"
  printf '%s\n' '#!/bin/sh' "[ \"\$1\" = prereqs ] || install -D -m 644 -t \"\$DESTDIR$pins\" $pins/*.link" |
    install -m 755 /dev/stdin "$1/etc/initramfs-tools/hooks/pins"
  echo 'SUBSYSTEM=="net", ACTION=="add", DRIVERS=="virtio_net", PROGRAM="/bin/echo em1", NAME="%c"' \
    >"$1/usr/lib/udev/rules.d/71-board.rules"
  sed -i -e s/ens4/nic0/ -e '/inet manual/a iface em1 inet manual' "$1/etc/network/interfaces"
  chroot "$1" update-initramfs -u >/dev/null
}

make_disk() {
  local tree=$folder/tree
  cp -a "$root" "$tree"
  echo vm >"$tree/etc/hostname"
  echo '127.0.0.1 localhost vm' >"$tree/etc/hosts"
  tr -d - </proc/sys/kernel/random/uuid >"$tree/etc/machine-id"

  ssh-keygen -q -t ed25519 -N '' -C '' -f "$folder/key"
  ssh-keygen -q -t ed25519 -N '' -C '' -f "$tree/etc/ssh/ssh_host_ed25519_key"
  install -D -m 600 "$folder/key.pub" "$tree/root/.ssh/authorized_keys"
  echo "10.10.0.11 $(cat "$tree/etc/ssh/ssh_host_ed25519_key.pub")" >"$folder/known_hosts"
  printf '%s\n' 'Host vm' 'HostName 10.10.0.11' 'Host *' 'User root' "IdentityFile $folder/key" \
    "UserKnownHostsFile $folder/known_hosts" >"$folder/ssh_config"

  if [ "$tool" = netplan ]; then
    install -D -m 600 "$(dirname "$0")/netplan.yaml" "$tree/etc/netplan/50-lan.yaml"
    rm -f "$tree/etc/network/interfaces"
    systemctl -q --root="$tree" enable systemd-networkd
  else
    cp "$(dirname "$0")/interfaces" "$tree/etc/network/interfaces"
    systemctl -q --root="$tree" enable networking
  fi
  if [ "$tool" = vendor ]; then name_as_vendors_do "$tree"; fi
  mke2fs -q -t ext4 -E lazy_itable_init=0 -d "$tree" "$folder/disk" 2G >/dev/null
  rm -rf "$tree"
}

if [ ! -e "/run/netns/$lab-switch" ]; then make_network; fi
if [ ! -f "$folder/disk" ]; then make_disk; fi

at switch qemu-system-x86_64 -accel tcg -m 512 -nodefaults -display none -daemonize -pidfile "$folder/pid" \
  -kernel "$root/boot/grub.img" -serial "file:$folder/console.log" -monitor "unix:$folder/monitor,server=on,wait=off" \
  -drive "file=$folder/disk,format=raw,if=none,id=disk" -device virtio-blk-pci,drive=disk,addr=2 \
  -netdev tap,id=ens3,ifname=ens3,script=no,downscript=no \
  -device virtio-net-pci,netdev=ens3,addr=3,mac=52:54:00:00:01:03,romfile= \
  -netdev tap,id=ens4,ifname=ens4,script=no,downscript=no \
  -device e1000e,netdev=ens4,addr=4,mac=52:54:00:00:01:04,romfile= \
  -device virtio-rng-pci
