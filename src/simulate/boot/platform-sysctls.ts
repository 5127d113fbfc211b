import { type BootStep, bareOperation, type FleetHost, type HostConfiguration } from "#model/index.js";

type Sysctl = readonly [key: string, value: number];

/** OpenWrt, /etc/sysctl.d/10-default.conf: routers forward, and answer ARP on the link that holds the address only. */
const OPENWRT: readonly Sysctl[] = [
  ["ip_forward", 1],
  ["conf.all.arp_ignore", 1],
  ["conf.default.arp_ignore", 1],
];

/** NixOS installs systemd's sysctl.d/50-default.conf, whose loose `rp_filter` is for every interface but not for `all`. */
const NIXOS: readonly Sysctl[] = [["conf.default.rp_filter", 2]];

/** Set by k3s at startup, because traffic to pods is forwarded; k3s, pkg/agent/syssetup. */
const K3S_NODE: readonly Sysctl[] = [
  ["ip_forward", 1],
  ["conf.all.forwarding", 1],
  ["conf.default.forwarding", 1],
];

/**
 * A host's sysctls under `net.ipv4.` before its configuration is applied: the kernel's defaults (not listed), overridden by the
 * platform and then by the fleet file.
 */
export function platformSysctls(host: FleetHost): ReadonlyMap<string, number> {
  const ofPlatform = { openwrt: OPENWRT, nixos: NIXOS };
  return new Map([
    ...(host.os === "openwrt" || host.os === "nixos" ? ofPlatform[host.os] : []),
    ...host.sysctls,
  ]);
}

/**
 * The sysctls of a k3s node, where k3s starts after the network. The host-wide forwarding setting overwrites that of every link, so the
 * fleet file's per-link values are written again.
 */
export function k3sSysctls(host: FleetHost): readonly Sysctl[] {
  const stated = [...host.sysctls].filter(([key]) => key.endsWith(".forwarding"));
  return [...K3S_NODE.filter(([key]) => !isStated(host, key)), ...stated];
}

/** Removes the tools' implicit defaults for sysctls that the fleet file sets. */
export function withoutStatedImplicitDefaults(
  host: FleetHost,
  configuration: HostConfiguration,
): HostConfiguration {
  const isAgainst = ({ habitOf, operation }: BootStep): boolean => {
    const bare = bareOperation(operation);
    const stated = bare === operation ? host.sysctls : host.ipv6Sysctls;
    return habitOf !== undefined && bare.kind === "sysctl" && stated?.has(bare.key) === true;
  };
  return { ...configuration, steps: configuration.steps.filter((step) => !isAgainst(step)) };
}

/** One setting has two names. */
function isStated({ sysctls }: FleetHost, key: string): boolean {
  const isSwitch = key === "ip_forward" || key === "conf.all.forwarding";
  return sysctls.has(key) || (isSwitch && (sysctls.has("ip_forward") || sysctls.has("conf.all.forwarding")));
}
