# shellcheck shell=dash
# Prints the state of a host, each line after a label. state.ts reads it. It also runs on OpenWrt's busybox.

label() {
  local name="$1" line
  shift
  "$@" 2>/dev/null | while IFS= read -r line; do printf '%s %s\n' "$name" "$line"; done
}

lines_of() {
  local line
  while IFS= read -r line || [ -n "$line" ]; do printf '%s\n' "$line"; done <"$1"
}

label link ip -o link show
label address ip -o address show
label route ip -4 route show table all
label route6 ip -6 route show table all
label rule ip -4 rule show
label rule6 ip -6 rule show
label nft nft -s list ruleset
ip -d link show flannel.1 2>/dev/null | label 'tunnel flannel.1' grep -o 'local [^ ]* dev [^ ]*'

if grep -qx ENABLED=yes /etc/ufw/ufw.conf 2>/dev/null; then label ufw ufw status; fi

for link in eth0 br0; do
  label attribute ip neigh show dev "$link" nud permanent
  label attribute tc qdisc show dev "$link"
  for path in /sys/class/net/"$link"/address /sys/class/net/"$link"/flags /sys/class/net/"$link"/netdev_group; do
    label "attribute $path" cat "$path"
  done
  grep . /proc/sys/net/ipv[46]/conf/"$link"/* 2>/dev/null | label attribute grep -v '/mtu:'
done

# The shell reads byte by byte, and would get only the first digit of a sysctl.
for path in /sys/class/net/br0/bridge/ageing_time /proc/sys/net/ipv4/ip_forward \
  /proc/sys/net/ipv4/tcp_keepalive_time /proc/sys/net/ipv4/conf/all/rp_filter /proc/sys/net/ipv4/conf/all/arp_* \
  /proc/sys/net/ipv4/conf/all/*_redirects /proc/sys/net/ipv6/conf/all/forwarding; do
  if [ -f "$path" ]; then label "setting ${path##*/}" cat "$path"; fi
done

if [ -h /etc/resolv.conf ]; then
  label dns grep -E '^(nameserver|search)' /run/systemd/resolve/resolv.conf
else
  label dns grep '^nameserver' /etc/resolv.conf
fi

for path in /etc/netplan/* /etc/systemd/network/* /etc/systemd/network/*/* /etc/network/interfaces \
  /etc/network/interfaces.d/* /etc/NetworkManager/system-connections/* /etc/config/* /etc/sysctl.d/* \
  /etc/nftables.conf /etc/hosts /etc/resolv.conf /etc/rancher/k3s/config.yaml /etc/rancher/k3s/config.yaml.d/*; do
  if [ -f "$path" ] && [ ! -h "$path" ]; then label "file $path" lines_of "$path"; fi
done
label "file /boot/standin-default-system" readlink /boot/standin-default-system

for state in /var/lib/pointsman /etc/pointsman; do
  label "left a lock of run" readlink "$state/claim"
  for path in "$state"/records/*/state.*; do
    case ${path##*.} in armed | switching | switched | reverting) echo "left the open record $path" ;; esac
  done
done
if [ -d /run/systemd/system ]; then
  label "left the timer" systemctl list-units --plain --no-legend --state=active 'pointsman*.timer'
  label unit systemctl list-units --plain --no-legend --state=active 'k3s*.service' nftables.service \
    dnsmasq.service NetworkManager.service systemd-networkd.service
fi
