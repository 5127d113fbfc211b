import { QUORUM_SCRIPT } from "#formats/quorum/index.js";
import {
  CLOUD_INIT_WRITES_NETWORK,
  DISTRIBUTIONS,
  IS_RESOLV_CONF_GENERATED,
  LIST_RENAMED_UNITS,
  NODE_PROGRAMS,
  programPaths,
  servicesOf,
} from "#model/index.js";
import { ASK_KUBECTL } from "./ask-kubectl.js";
import { COPY_K3S } from "./copy-k3s.js";

/** For each node: name, internal addresses, pod network, version, flannel backend, labels, operating system. */
const NODES = [
  "{.metadata.name}",
  '{.status.addresses[?(@.type=="InternalIP")].address}',
  "{.spec.podCIDR} {.spec.podCIDRs[*]}",
  "{.status.nodeInfo.kubeletVersion}",
  "{.metadata.annotations.flannel\\.alpha\\.coreos\\.com/backend-type}",
  "{.metadata.labels}",
  "{.status.nodeInfo.osImage}",
].join('{"\\t"}');

/** The virtual address that kube-vip holds for the API server, by the name of its variable in old and new versions. */
const VIP = '{.env[?(@.name=="address")].value} {.env[?(@.name=="vip_address")].value}';

/** The units that serve DHCP, DNS or advertisements, or load a firewall, each with its files. */
const SERVER_FILES = [
  ["dnsmasq", "/etc/dnsmasq.conf /etc/dnsmasq.d/*"],
  ["isc-dhcp-server dhcpd", "/etc/dhcp/dhcpd.conf"],
  ["kea-dhcp4-server kea-dhcp4", "/etc/kea/kea-dhcp4.conf"],
  ["radvd", "/etc/radvd.conf"],
  ["unbound", "/etc/unbound/unbound.conf /etc/unbound/unbound.conf.d/*.conf"],
  ["nftables", "/etc/nftables.conf /etc/sysconfig/nftables.conf"],
  ["netfilter-persistent", "/etc/iptables/rules.v4 /etc/iptables/rules.v6"],
  ["iptables", "/etc/sysconfig/iptables /etc/iptables/iptables.rules"],
  ["ip6tables", "/etc/sysconfig/ip6tables /etc/iptables/ip6tables.rules"],
] as const;

/**
 * Prints what a host is and how its network is configured. Facts are `KEY VALUE` lines. Files are `file PATH` followed by their text,
 * indented by one space, with a final empty line if the file ends in a newline. Changes nothing and contacts no other host.
 *
 * - A file is `private` unless every user can enter its directory and read it.
 * - Processes cost most of its time. So systemd is asked once, and prints one state for each unit, and no process starts for a pod's link.
 * - `copy_flake` is in `host/read/flake.sh`.
 * - In a container, /sys may show the links of another namespace, so links unknown to `ip` are skipped.
 * - `/run/systemd/netif/links/INDEX` names the systemd-networkd file that configures a link (networkd-state-file.c).
 * - `Driver=` matches udev's `ID_NET_DRIVER` (systemd.network(5)); without udev, the device's driver is used instead.
 * - netplan and ifupdown2 do not always print their version, so the package is queried.
 * - NetworkManager's loaded keyfiles are copied, except for VPNs and unused Wi-Fi networks.
 * - Network files without a reader are copied only while their program uses them, since a copy makes its host unknown.
 * - firewalld's files are copied only while it runs, since a copy says that it does. So are the stock zones that settings name.
 * - So are those of other firewalls, and of DHCP and DNS servers. `fstab` is copied if it mounts from a name.
 * - Sums tell which files of ufw and sysctl are as their packages brought them; see `findStockFiles`.
 * - ifupdown records active links in `/run/network/ifstate`, ifupdown2 in `ifstatenew`.
 * - Excerpts get a path of their own, so that no plan takes one for the host's file.
 * - Other distributions set their networks in control plane flags: static pods, or the MicroK8s argument files.
 */
export const SURVEY_SCRIPT = `
fact() { printf '%s\\n' "$*"; }
nl='
'
copy() {
  for file do
    [ -f "$file" ] || continue
    if [ ! -r "$file" ]; then fact unreadable "$file"
    elif [ "$(wc -c <"$file")" -gt 1048576 ]; then fact large "$file"
    else
      case $(ls -ldL "$file" "\${file%/*}/" 2>/dev/null) in d????????[xt]*"$nl"-??????r*) ;; *) fact private "$file" ;; esac
      fact file "$file"; sed 's/^/ /' "$file"; echo
    fi
  done
}
list_active() {
  local state
  for state in $(systemctl is-active "$@" 2>/dev/null); do
    [ "$state" != active ] || printf ' %s ' "$1"
    [ $# = 0 ] || shift
  done
}
runs() { for unit do case $active in *" $unit "*) return 0 ;; esac; done; return 1; }
find_value() {
  value=
  [ -r "$1" ] || return 1
  while IFS= read -r value; do case $value in "$2"*) value=\${value#"$2"}; return 0 ;; esac; done <"$1"
  value=
  return 1
}
fact hostname "$(cat /proc/sys/kernel/hostname)"
(. /etc/os-release; fact os "$ID" "$VERSION_ID") 2>/dev/null
systemctl --version 2>/dev/null | sed -n '1s/^systemd /version systemd /p'
dpkg-query -W -f '\${Status} \${Package} \${Version}\\n' netplan.io netplan-generator ifupdown ifupdown2 2>/dev/null | sed -n 's/^[a-z]* ok installed /version /p'
[ ! -d /etc/netplan ] || rpm -q --qf 'version netplan %{VERSION}\\n' netplan 2>/dev/null | grep '^version '
[ ! -d /etc/pve ] || fact proxmox
${CLOUD_INIT_WRITES_NETWORK} || fact disowned cloud-init
[ ! -f /etc/network/.pve-ignore.interfaces ] && [ ! -f /etc/systemd/network/.pve-ignore.eth0.network ] || fact disowned proxmox-container
node_units="${NODE_PROGRAMS.flatMap(servicesOf).join(" ")} $(${LIST_RENAMED_UNITS})"
reported="systemd-networkd NetworkManager networking $node_units snap.microk8s.daemon-kubelite kubelet keepalived"
active=$(list_active $reported network firewalld ${SERVER_FILES.map(([units]) => units).join(" ")})
for name in $reported; do ! runs "$name" || fact active "$name"; done
for unit in $node_units; do
  [ "$(systemctl is-enabled "$unit" 2>/dev/null)" != enabled ] || fact enabled "$unit"
done
! runs NetworkManager || (
  export LC_ALL=C
  connected=$(nmcli -t -e no -f STATE,DEVICE device | sed -n 's/^connected://p')
  nmcli -t -e no -f TYPE,DEVICE,FILENAME connection show | while IFS=: read -r type name file; do
    [ -z "$name" ] || ! fact "$connected" | grep -qxF -- "$name" || fact networkmanager "$name" "$file"
    case $type:$name in 802-11-wireless: | vpn:*) continue ;; esac
    case $file in /etc/NetworkManager/system-connections/*) copy "$file" ;; esac
    case $name:$file in ?*:/etc/sysconfig/network-scripts/ifcfg-*) copy "$file" ;; esac
  done
) 2>/dev/null
links=$(ip link 2>/dev/null)
for link in /sys/class/net/*; do
  name=\${link##*/}
  { read -r index <"$link/ifindex" && read -r address <"$link/address"; } 2>/dev/null || continue
  case $links in *" $address "*) ;; *) continue ;; esac
  [ ! -e "$link/device" ] || fact hardware "$name"
  find_value "/run/udev/data/n$index" E:ID_NET_DRIVER=
  if [ -z "$value" ] && [ -L "$link/device/driver" ]; then value=$(readlink "$link/device/driver"); fi
  [ -z "$value" ] || fact driver "$name" "\${value##*/}"
  find_value "/run/systemd/netif/links/$index" NETWORK_FILE=
  [ -z "$value" ] || fact networkd "$name" "$value"
  ! find_value /run/network/ifstate "$name=" || fact ifupdown "$name"
done
for state in /run/network/ifstatenew /var/tmp/network/ifstatenew; do [ ! -s "$state" ] || fact ifupdown2; done
for folder in /etc/netplan /etc/network/interfaces.d /etc/systemd/network /etc/NetworkManager/system-connections \\
  /etc/config /etc/nixos ${programPaths("configDir").join(" ")} ${programPaths("configDir", "/config.yaml.d").join(" ")}; do
  if [ -d "$folder" ] && ! ls "$folder/." >/dev/null 2>&1; then fact unreadable "$folder"; fi
done
copy /etc/netplan/*.yaml /run/netplan/*.yaml /lib/netplan/*.yaml
copy /etc/network/interfaces /etc/network/interfaces.d/*
copy /etc/systemd/network/*.network /etc/systemd/network/*.netdev /etc/systemd/network/*.link /etc/systemd/network/*.d/*.conf
if grep -qsE '^[[:space:]]*(static|inform)[[:space:]]' /etc/dhcpcd.conf && grep -qsx dhcpcd /proc/[0-9]*/comm; then copy /etc/dhcpcd.conf; fi
for folder in /etc/sysconfig/network-scripts /etc/sysconfig/network; do
  [ -d "$folder" ] || continue
  case $(systemctl show -p Id network.service 2>/dev/null) in *NetworkManager*) continue ;; esac
  ! runs network || copy "$folder"/ifcfg-* "$folder"/route* "$folder"/rule* "$folder"/ifroute-* "$folder"/ifrule-*
done
copy /etc/config/network /etc/config/dhcp /etc/config/firewall /etc/config/wireless /etc/nftables.d/*.nft
if [ -r /etc/ufw/user.rules ] || grep -qsi '^ENABLED=.*yes' /etc/ufw/ufw.conf; then copy /etc/default/ufw /etc/ufw/*.conf /etc/ufw/*.rules; fi
md5sum /etc/default/ufw /etc/ufw/*.* /usr/share/ufw/*.conf /usr/share/ufw/*.rules /etc/sysctl.conf /etc/sysctl.d/*.conf 2>/dev/null | sed 's/^/md5 /'
dpkg-query -W -f '\${Conffiles}\\n' 2>/dev/null | grep -E '^ /etc/(default/ufw|ufw/|sysctl)' | sed 's/^/conffile/'
if [ ! -e /etc/NIXOS ] && runs firewalld; then
  ls /etc/firewalld/. >/dev/null 2>&1 || fact unreadable /etc/firewalld
  copy /etc/firewalld/firewalld.conf /etc/firewalld/direct.xml
  for kind in zones policies services ipsets; do copy /etc/firewalld/$kind/*.xml; done
  for name in $(sed -n -e 's/^DefaultZone=//p' -e 's/^zone=//p' /etc/firewalld/firewalld.conf /etc/NetworkManager/system-connections/* 2>/dev/null | sort -u); do
    [ -e "/etc/firewalld/zones/$name.xml" ] || copy "/usr/lib/firewalld/zones/$name.xml"
  done
fi
if [ ! -e /etc/NIXOS ] && [ ! -d /etc/nixos ]; then
  for file in /etc/sysctl.d/*.conf; do [ "$file" -ef /etc/sysctl.conf ] || copy "$file"; done
  if [ /etc/sysctl.d/99-sysctl.conf -ef /etc/sysctl.conf ] || [ -d /etc/config ]; then copy /etc/sysctl.conf; fi
  ${IS_RESOLV_CONF_GENERATED} || copy /etc/resolv.conf
  copy /etc/hosts /etc/keepalived/keepalived.conf /etc/keepalived/conf.d/*.conf
  for file in /etc/systemd/resolved.conf /etc/systemd/resolved.conf.d/*.conf; do ! grep -qsE '^ *(DNS|Domains) *=' "$file" || copy "$file"; done
  ! grep -qsE '^[[:space:]]*(sshfs#)?(//|[^#[:space:]/]*@)?[A-Za-z][A-Za-z0-9._-]*[:/]' /etc/fstab || copy /etc/fstab
${SERVER_FILES.map(([units, paths]) => `  ! runs ${units} || copy ${paths}`).join("\n")}
fi
copy /etc/pve/firewall/*.fw /etc/pve/local/host.fw
${QUORUM_SCRIPT}
copy_output() { ! out=$($1 2>/dev/null) || { fact file "/excerpts/$2"; fact "$out" | sed 's/^/ /'; echo; }; }
[ ! -d /etc/corosync ] || { copy_output corosync_conf corosync.conf; copy_output ha_resources resources.cfg; }
[ ! -d /etc/ceph ] || copy_output ceph_conf ceph.conf
copy $(sed -n 's|^[^#]*ip6*tables-restore[^/]*\\(/etc/[A-Za-z0-9_./-]*\\).*|\\1|p' /etc/network/interfaces /etc/network/interfaces.d/* 2>/dev/null | sort -u)
if [ -r /etc/nixos/flake.nix ]; then copy_flake /etc/nixos
else find /etc/nixos/ -name '*.nix' 2>/dev/null | head -n 500 | while read -r file; do copy "$file"; done; fi
${COPY_K3S}for file in /tmp/dhcp.leases /var/lib/misc/dnsmasq.leases; do
  [ ! -r "$file" ] || head -n 5000 "$file" | while read -r _ mac ip name _; do fact lease "$mac" "$ip" "$name"; done
done
sed -n 's/^FLANNEL_NETWORK=/flannel /p' /run/flannel/subnet.env 2>/dev/null
grep -hoE -- '--(cluster-cidr|service-cluster-ip-range)=[0-9a-fA-F.:/,]+' \\
  /etc/kubernetes/manifests/*.yaml ${DISTRIBUTIONS.rke2.dataDir}/agent/pod-manifests/*.yaml \\
  /var/snap/microk8s/current/args/kube-* 2>/dev/null | sort -u | sed 's/^--/flag /'
${ASK_KUBECTL}if nodes=$(ask get nodes -o 'jsonpath={range .items[*]}node{"\\t"}${NODES}{"\\n"}{end}') && [ -n "$nodes" ]; then
  fact "$nodes"
  ask get -n kube-system daemonsets -o 'jsonpath={range .items[*]}{range .spec.template.spec.containers[*]}vip {.name} ${VIP}{"\\n"}{end}{end}' | grep -i '^vip [^ ]*vip'
  ask get -n kube-system pods -o 'jsonpath={range .items[*]}{range .spec.containers[*]}vip {.name} ${VIP}{"\\n"}{end}{end}' | grep -i '^vip [^ ]*vip' | sort -u
  ask get -n kube-system configmap cilium-config -o 'jsonpath=cilium {.data.cluster-pool-ipv4-cidr}|{.data.routing-mode}|{.data.tunnel-protocol}|{.data.tunnel}{"\\n"}'
  ask get ippools.crd.projectcalico.org -o 'jsonpath={range .items[*]}calico {.spec.cidr} {.spec.vxlanMode} {.spec.ipipMode}{"\\n"}{end}'
fi
echo end
`;
