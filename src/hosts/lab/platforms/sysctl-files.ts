import { etcOf } from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import { type LabFile, plainFile } from "./lab-file.js";
import type { PlatformHost } from "./platform-host.js";
import { enabledUnit, unitPath } from "./systemd-files.js";

type Sysctl = readonly [key: string, value: number];

/** The lab's NixOS is a Debian, which lacks systemd's sysctl.d/50-default.conf. */
const OF_NIXOS: readonly Sysctl[] = [["conf.default.rp_filter", 2]];

const LINK_FILE = "/etc/sysctl.d/60-fleet-links.conf";

/**
 * The sysctls that, according to the fleet file, the platform sets before any configuration is applied. Keys of a link created by the
 * configuration are set once it exists. Normally udev does that (systemd, rules.d/99-systemd.rules), but containers have no udev.
 */
export function fleetSysctls({ host }: PlatformHost): readonly LabFile[] {
  const ofIpv4 = new Map([...(host.os === "nixos" ? OF_NIXOS : []), ...host.sysctls]);
  const sysctls = [...named(IPV4, ofIpv4), ...named(IPV6, host.ipv6Sysctls ?? [])];
  const ofLinks = sysctls.filter(isOfLink);
  return [
    ...(sysctls.length === 0 ? [] : [plainFile("/etc/sysctl.d/50-fleet.conf", linesOf(sysctls))]),
    ...(ofLinks.length === 0 ? [] : [plainFile(LINK_FILE, linesOf(ofLinks))]),
    ...(ofLinks.length === 0 || host.os === "openwrt" ? [] : LINK_UNIT),
  ];
}

/** The sysctl files, resolv.conf and /etc/hosts that the config directory has for a host. */
export function copiedSettings({ host, tree }: PlatformHost): readonly LabFile[] {
  const etc = etcOf(host);
  if (etc === null) return [];
  return [
    ...tree.list(`${etc}/sysctl.d`),
    `${etc}/sysctl.conf`,
    `${etc}/resolv.conf`,
    `${etc}/hosts`,
  ].flatMap((path) => {
    const text = tree.read(path);
    return text === null ? [] : plainFile(`/etc${path.slice(etc.length)}`, text);
  });
}

/** A file of sysctl.d(5) with keys below `net.ipv4.`. */
export function sysctlFile(name: string, values: readonly Sysctl[]): LabFile {
  return plainFile(`/etc/sysctl.d/${name}`, linesOf(named(IPV4, values)));
}

function named({ sysctlPrefix }: Family, values: Iterable<Sysctl>): readonly Sysctl[] {
  return [...values].map(([key, value]) => [sysctlPrefix + key, value]);
}

function linesOf(values: readonly Sysctl[]): string {
  return values.map(([key, value]) => `${key} = ${value}\n`).join("");
}

function isOfLink([key]: Sysctl): boolean {
  return /^net\.\w+\.conf\.(?!all\.|default\.)/.test(key);
}

const LINK_UNIT: readonly LabFile[] = [
  plainFile(
    unitPath("link-sysctls.service"),
    `[Unit]
Description=Sysctls of links that the network configuration makes
After=network.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/lib/systemd/systemd-sysctl ${LINK_FILE}

[Install]
WantedBy=multi-user.target
`,
  ),
  enabledUnit("link-sysctls.service", "multi-user.target"),
];
