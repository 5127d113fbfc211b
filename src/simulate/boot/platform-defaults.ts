import type { BootStep, FleetHost, HostConfiguration } from "#model/index.js";

type Sysctl = readonly [key: string, value: number];

/** OpenWrt, /etc/sysctl.d/10-default.conf: routers forward, and answer ARP on the link that holds the address only. */
const OPENWRT: readonly Sysctl[] = [
  ["ip_forward", 1],
  ["conf.all.arp_ignore", 1],
  ["conf.default.arp_ignore", 1],
];

/** What k3s sets when it starts, because pods are forwarded to; k3s, pkg/agent/syssetup. */
const K3S_NODE: readonly Sysctl[] = [
  ["ip_forward", 1],
  ["conf.all.forwarding", 1],
  ["conf.default.forwarding", 1],
];

/**
 * The sysctls below `net.ipv4.` that a host has before its configuration is applied: the kernel's defaults (not listed),
 * what the platform sets, and above them what the fleet file states.
 */
export function platformSysctls(host: FleetHost): ReadonlyMap<string, number> {
  return new Map([...(host.os === "openwrt" ? OPENWRT : []), ...host.sysctls]);
}

/**
 * Those of a node of k3s, which starts when its network is there. Forwarding of all links goes with the switch of the host, so what the
 * fleet file states of one link is written once more.
 */
export function k3sSysctls(host: FleetHost): readonly Sysctl[] {
  const stated = [...host.sysctls].filter(([key]) => key.endsWith(".forwarding"));
  return [...K3S_NODE.filter(([key]) => !isStated(host, key)), ...stated];
}

/** A configuration without what tools would do by themselves to sysctls that the fleet file states. */
export function withoutStatedHabits(host: FleetHost, configuration: HostConfiguration): HostConfiguration {
  const isAgainst = ({ habitOf, operation }: BootStep): boolean =>
    habitOf !== undefined && operation.kind === "sysctl" && host.sysctls.has(operation.key);
  return { ...configuration, steps: configuration.steps.filter((step) => !isAgainst(step)) };
}

/** One switch has two names. */
function isStated({ sysctls }: FleetHost, key: string): boolean {
  const isSwitch = key === "ip_forward" || key === "conf.all.forwarding";
  return sysctls.has(key) || (isSwitch && (sysctls.has("ip_forward") || sysctls.has("conf.all.forwarding")));
}
