# shellcheck shell=dash
# Prints the whole state of a host, each part after a line `@@ NAME`. facts.ts reads it. It also runs on OpenWrt's busybox, where a
# part stays empty if its program is missing.

exec 2>/dev/null

part() {
  echo "@@ $1"
  shift
  "$@"
}

part link ip -o link show
part attribute ip -j -d link show
part address ip -o address show
part route ip -o -4 route show table all
part route6 ip -o -6 route show table all
part rule ip -4 rule show
part rule6 ip -6 rule show
part nexthop ip nexthop show
part label ip addrlabel list
part neighbour ip neigh show nud permanent
part queue tc qdisc show
part forwarding bridge fdb show state permanent
part nft nft -s list ruleset
part sysctl grep -r '' /proc/sys/net
part listener ss -Hlntu
part dns grep -E '^(nameserver|search|options)' /etc/resolv.conf

if [ -h /etc/resolv.conf ]; then
  part dns grep -E '^search' /run/systemd/resolve/resolv.conf
  # That file lacks the servers of a link with a domain such as `~vpn.example`.
  part dns sh -c "resolvectl dns | sed 's/^[^:]*:/nameserver/'"
  for verb in dns domain default-route llmnr mdns dnsovertls dnssec nta; do
    part "resolver $verb" resolvectl "$verb"
  done
fi
if grep -qx ENABLED=yes /etc/ufw/ufw.conf; then part ufw ufw status; fi
if grep -qs printer /etc/dnsmasq.conf; then part answer busybox nslookup -type=a printer.home 127.0.0.1; fi

# These are compared line by line, because jobs and people edit the same ones. All else in /etc is compared by its digest.
part file grep -rH '' /etc/netplan /etc/systemd/network /etc/network/interfaces /etc/network/interfaces.d \
  /etc/NetworkManager/system-connections /etc/config /etc/sysctl.d /etc/nftables.conf /etc/dnsmasq.conf /etc/hosts \
  /etc/rancher/k3s
if [ ! -h /etc/resolv.conf ]; then part file grep -H '' /etc/resolv.conf; fi
part digest find /etc -type f -exec md5sum {} +
part entry find /etc ! -type d -printf '%p %M %u:%g %l\n'
part "entry /boot/standin-default-system" readlink /boot/standin-default-system

for state in /var/lib/pointsman /etc/pointsman; do
  part "left a lock of run" readlink "$state/claim"
  for path in "$state"/records/*/state.*; do
    case ${path##*.} in armed | switching | switched | reverting) part "left the open record" echo "$path" ;; esac
  done
done
if [ -d /run/systemd/system ]; then
  part "left the timer" systemctl list-units --plain --no-legend --state=active 'pointsman*.timer'
  part unit systemctl list-units --plain --no-legend --state=active --type=service
fi
true
