import {
  type ConfigurationFile,
  type Fleet,
  FORMAT_FACTS,
  type Host,
  type HostConfiguration,
  type HostId,
  type Issue,
  type Snapshot,
} from "#model/index.js";
import { seedConfigurations, seedFleet, useLiveMacs } from "#simulate/live/index.js";
import { deriveSnapshot } from "./snapshot.js";

/** The network that files produce on existing hosts. */
export interface SeededNetwork {
  readonly snapshot: Snapshot;
  /** The hosts whose files were fully understood. Only for these is it known what a boot does not create. */
  readonly whole: Snapshot;
  /** What the kernel would refuse at a boot. */
  readonly issues: readonly Issue[];
  /** Why the pod network software could not set up its network after a boot, or may choose another address. */
  readonly failedOverlay: readonly Issue[];
}

/** A dynamic address, which the live host has. */
const DYNAMIC = "boot/dynamic-address";

/**
 * Cold-boots the existing hosts from these files, with their real MAC addresses, leases and pod networks. `running` is their current
 * configuration. `hasIpv6` gives them IPv6 even if these files state none.
 */
export function deriveSeeded(
  live: Snapshot,
  files: { readonly fleet: Fleet; readonly configurations: ReadonlyMap<HostId, HostConfiguration> },
  running = files.configurations,
  hasIpv6?: true,
): SeededNetwork {
  const configurations = seedConfigurations(files.configurations, live, running);
  const derived = deriveSnapshot(seedFleet(files.fleet, live), configurations, hasIpv6);
  const snapshot = useLiveMacs(derived.snapshot, live, files);
  const isWhole = ({ id, unmodelled }: Host): boolean =>
    files.fleet.hosts.some((host) => host.id === id && host.configuration.some(setsInterfaces)) &&
    unmodelled.every(({ code }) => code === DYNAMIC);
  return {
    snapshot,
    whole: { ...snapshot, hosts: new Map([...snapshot.hosts].filter(([, host]) => isWhole(host))) },
    issues: derived.issues.filter(({ code }) => code.startsWith("boot/") && code !== DYNAMIC),
    failedOverlay: derived.issues.filter(
      ({ code, severity }) =>
        code === "overlay/lease-outranked" || (code.startsWith("overlay/") && severity === "error"),
    ),
  };
}

/** Files of k3s or of a firewall alone say nothing about a host's addresses and routes. */
function setsInterfaces({ dialect }: ConfigurationFile): boolean {
  return FORMAT_FACTS[dialect].setsInterfaces;
}
