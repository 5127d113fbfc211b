import type { HostId } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";

/** Whether a host is OpenWrt, or has another `ip` that could not print JSON. */
export function hasBusybox({ fleet, snapshot }: Network, host: HostId): boolean {
  const { addresses = [] } = snapshot.hosts.get(host) ?? {};
  const os = fleet?.hosts.find(({ id }) => id === host)?.os;
  return (
    os === "openwrt" ||
    addresses.some(
      ({ link, source }) =>
        source?.file.endsWith("addr.txt") || (os === undefined && link === OPENWRT_BRIDGE),
    )
  );
}

/** The name that OpenWrt gives to its LAN. */
export const OPENWRT_BRIDGE = "br-lan";

const EQUIVALENTS: readonly (readonly [RegExp, string])[] = [
  [/\bip -br /g, "ip -o "],
  [/\bip -s -s link show (\S+)/, "grep . /sys/class/net/$1/statistics/*"],
  [/\bip route show table all default/, "ip route show table all | grep ^default"],
  [/\bip neigh show proxy; ss -0p/, "cat /proc/net/packet"],
  [/\bjournalctl -k --grep/, "dmesg | grep -e"],
  [/\bjournalctl -b --grep/, "logread | grep -e"],
  [/\bjournalctl -u (\S+) -n/, "logread | grep -i $1 | tail -n"],
  [/\bjournalctl -n (\d+)$/, "logread | tail -n $1"],
  [/\bsysctl -a -r/, "sysctl -a | grep -E"],
  [
    /\bnstat -az TcpExt(\w+)/,
    `awk '/^TcpExt/ { if (n) print $$n; else for (i = 1; i <= NF; i++) if ($$i == "$1") n = i }' /proc/net/netstat`,
  ],
  [/ \/usr\/lib\/sysctl\.d/, ""],
  [/\biptables-save -c; (nft list ruleset)/, "$1 || iptables-save -c"],
  [/\biptables -nvL FORWARD/, "nft list ruleset || $&"],
];

/** What busybox lacks, or may be built without. */
const EXTRAS =
  /\b(?:arping|ndisc6|tcpdump|tracepath|conntrack(?= -)|ethtool|bridge(?= vlan)|ip monitor|ip -d|nc -vz|ping(?= -c 1 -M))\b/;

/** A confirming command for a host with busybox. If there is no equivalent, a comment says what to install. */
export function confirmOnBusybox(command: string): string {
  const own = EQUIVALENTS.reduce((text, [pattern, other]) => text.replace(pattern, other), command);
  const [tool] = EXTRAS.exec(own)?.[0].split(" ") ?? [];
  return tool === undefined ? own : `${own} # may need the full ${tool} package`;
}
