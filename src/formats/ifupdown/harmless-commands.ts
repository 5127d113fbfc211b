import { baseName, wordSet } from "#formats/reading/index.js";

/** Programs that change no link, IPv4 address, route or filter, whatever their arguments. */
const PROGRAMS =
  wordSet(`true : echo printf sleep usleep logger date wait cat cut tr head tail wc sort ls seq basename
  touch mkdir rm rmdir cp mv ln chmod chown chgrp sync mount umount hostname hostnamectl modprobe insmod udevadm beep
  resolvconf resolvectl systemd-resolve nsupdate ddclient ntpdate ntpdate-debian sntp chronyc hwclock mail sendmail
  etherwake wakeonlan arping ndsend rdisc6 conntrack mii-tool mii-diag wondershaper irqbalance vnstat lldpcli mstpctl
  iw iwconfig iwpriv iwlist wpa_supplicant wpa_cli wpa_passphrase hostapd hostapd_cli crda wg
  dnsmasq dhcpd udhcpd radvd ndppd iptables-save ip6tables ip6tables-save ip6tables-restore`);

/** These change nothing either, but are run for their exit status. */
const TESTS = wordSet("test [ [[ grep egrep ping ping6 which pidof pgrep false");

const SERVICES =
  wordSet(`dnsmasq isc-dhcp-server dhcpd udhcpd kea-dhcp4-server bind9 named unbound nscd resolvconf
  systemd-resolved ssh sshd dropbear ntp ntpd ntpsec chrony chronyd openntpd systemd-timesyncd avahi-daemon hostapd radvd
  ndppd lldpd snmpd vnstat nginx apache2 lighttpd smbd nmbd samba nfs-kernel-server postfix cups ddclient cron rsyslog`);

/** Programs that are harmless only with certain arguments. */
const USES: Readonly<Record<string, (line: string, words: readonly string[]) => boolean>> = {
  // ethtool(8): flow rules can drop frames; a reset, a self-test or a firmware update takes the link down.
  ethtool: (line) => !/ (?:-[NUtfE]|--(?:config-n\w+|reset|test|flash|change-eeprom))\b/.test(line),
  // tc(8): queues delay and share; filters and netem drop and redirect.
  tc: (line) => /^ (?:-\w+ )*(?:qdisc|class) /.test(line) && !/ (?:netem|blackhole|plug)\b/.test(line),
  rfkill: (line) => /^ (?:unblock|list)\b/.test(line),
  brctl: (line) =>
    /^ (?:stp|show\w*|set(?:fd|ageing|bridgeprio|hello|maxage|pathcost|portprio))\b/.test(line),
  vconfig: (line) => /^ set_(?:flag|egress_map|ingress_map) /.test(line),
  // ovs-vsctl(8): spanning tree, snooping and labels.
  "ovs-vsctl": (line) => line.split(" -- ").every((part) => isSwitchTuning(part.trim().split(" "))),
  batctl: (line) =>
    /^ (?:(?:-m|meshif) \S+ )?(?:it|orig_interval|gw|gw_mode|hp|hop_penalty|mm|multicast_mode) /.test(line),
  // A CAN bus carries no IP.
  ip: (line) =>
    /^ (?:-6 )?(?:token|maddr\w*|ntable|tcp_metrics) /.test(line) ||
    /^ link set (?:dev )?\S+ (?:up )?type can /.test(line),
  sysctl: (_, words) => areHarmlessSettings(words.filter((word) => !/^-[wqen]+$/.test(word))),
  tee: (_, words) => words.every((word) => word === "-a" || isHarmlessFile(word)),
  systemctl: (_, words) => areServices(words.filter((word) => !word.startsWith("-")).slice(1)),
  service: (_, words) => areServices(words.slice(0, 1)),
  "invoke-rc.d": (_, words) => areServices(words.slice(0, 1)),
};

/** Whether a command leaves links, IPv4 addresses, routes and filters as they are. */
export function isHarmlessCommand([path = "", ...words]: readonly string[]): boolean {
  const name = baseName(path);
  if (path.startsWith("/etc/init.d/")) return SERVICES.has(name);
  // A custom script may have any name.
  if (!/^(?:(?:\/usr)?\/s?bin\/)?[^/]+$/.test(path)) return false;
  if (["cp", "mv", "ln"].includes(name)) return isHarmlessFile(words.at(-1) ?? "");
  return (
    PROGRAMS.has(name) || (Object.hasOwn(USES, name) && USES[name]?.(` ${words.join(" ")}`, words) === true)
  );
}

function isSwitchTuning([verb, , , ...settings]: readonly string[]): boolean {
  const tuning =
    /^(?:(?:r?stp|mcast_snooping)_enable=|other[_-]config:(?:r?stp|mcast|lacp|bond)-|external[_-]ids:)/;
  return verb === "set" && settings.every((word) => tuning.test(word));
}

function areServices(names: readonly string[]): boolean {
  return names.length > 0 && names.every((name) => SERVICES.has(name.replace(/\.service$/, "")));
}

function areHarmlessSettings(settings: readonly string[]): boolean {
  return settings.length > 0 && settings.every((word) => HARMLESS_SETTING.test(word.replaceAll("/", ".")));
}

const HARMLESS_SETTING =
  /^(?:vm|fs|kernel|net\.(?:core|ipv6|unix|netfilter))\.|^net\.(?:nf_conntrack_max|bridge\.bridge-nf-call-ip6tables|ipv4\.(?:tcp_|udp_|ip_local_port_range|ping_group_range))/;

const HARMLESS_FILE =
  /^\/(?:dev\/(?:null|kmsg|console|std\w+)$|(?:tmp|run|var\/(?:log|run|tmp)|proc\/irq|sys\/class\/(?:leds|gpio))\/|etc\/(?:resolv\.conf|hosts|motd|issue))/;
const HARMLESS_LINK_FILE =
  /^\/sys\/(?:class|devices\/virtual)\/net\/[^/]+\/(?:queues\/|tx_queue_len|device\/power\/|(?:bridge|brport|brif\/[^/]+)\/(?:multicast_|hash_|group_fwd_mask|ageing_time|forward_delay|stp_state)|bonding\/(?:miimon|lacp_rate|xmit_hash_policy|updelay|downdelay))/;

/** Whether writing to a file leaves the path of every IPv4 packet unchanged. */
export function isHarmlessFile(path: string): boolean {
  if (path.includes("..")) return false;
  if (path.startsWith("/proc/sys/")) return areHarmlessSettings([path.slice("/proc/sys/".length)]);
  return HARMLESS_FILE.test(path) || HARMLESS_LINK_FILE.test(path);
}

const KEYWORDS = wordSet("if then elif else fi while until do done ! { }");

/**
 * Whether a shell line, including pipes, loops and conditions, runs only harmless commands.
 *
 * @param mayFail whether a failure of the line is ignored; if not, a bare test decides whether the stanza continues.
 */
export function isHarmlessLine(
  line: string,
  mayFail: boolean,
  isExcused = (_: readonly string[]): boolean => false,
): boolean {
  const commands = splitRoughly(line);
  const isGuarded = mayFail || /\|\| *(?:true|\/bin\/true|:|exit 0)$|\b(?:fi|done)$/.test(line);
  const isHarmless = ([name = "", ...words]: readonly string[]): boolean =>
    name === "" ||
    name === "for" ||
    (name === "exit" && words[0] === "0") ||
    (isGuarded && TESTS.has(baseName(name))) ||
    isHarmlessCommand([name, ...words]) ||
    isExcused([name, ...words]);
  return commands?.every(isHarmless) === true;
}

/** The words of each command; null if output goes to a file that matters, or quotes hide a command. */
function splitRoughly(line: string): readonly (readonly string[])[] | null {
  if (/\\|\$\(|`/.test(line.replace(/'[^']*'|\\n/g, "")) || /".*'.*(?:\$\(|`)/.test(line)) return null;
  const bare = line
    .replace(/'[^']*'|"[^"]*"/g, (quoted) => quoted.slice(1, -1).replace(/[\s;&|<>()#'"]/g, "_") || "_")
    .replace(/(?:^|\s)#.*/, "")
    .replace(/\d?>&\d/g, " ");
  const targets = [...bare.matchAll(/>+\s*([^\s;&|()]*)/g)].map((match) => match[1] ?? "");
  if (/['"]/.test(bare) || !targets.every(isHarmlessFile)) return null;
  return bare
    .replace(/(?:\b\d)?[<>]+\s*[^\s;&|()]*/g, " ")
    .split(/[;&|()]/)
    .map((command) => command.split(/\s+/).filter((word) => word !== ""))
    .map((words) => words.slice(words.concat("").findIndex((word) => !KEYWORDS.has(word))));
}
