import type { Fleet, Host, HostConfiguration, HostId, Issue, Snapshot } from "#model/index.js";
import { seedConfigurations, seedFleet, useLiveMacs } from "#simulate/live/index.js";
import { deriveSnapshot } from "./snapshot.js";

/** What files give hosts that are there. */
export interface SeededNetwork {
  readonly snapshot: Snapshot;
  /** The hosts of it whose files were understood whole: only of these is known what a boot does not bring. */
  readonly whole: Snapshot;
  /** What the kernel would refuse at a boot. */
  readonly issues: readonly Issue[];
  /** Why software that lays the pod network could not do so after a boot. */
  readonly failedOverlay: readonly Issue[];
}

/** An address from elsewhere: the live host has it. */
const DYNAMIC = "boot/dynamic-address";

/** What a cold boot of these files gives the hosts that are there: with their own Ethernet addresses, leases and pod networks. They run by `running` now. */
export function deriveSeeded(
  live: Snapshot,
  files: { readonly fleet: Fleet; readonly configurations: ReadonlyMap<HostId, HostConfiguration> },
  running = files.configurations,
): SeededNetwork {
  const configurations = seedConfigurations(files.configurations, live, running);
  const derived = deriveSnapshot(seedFleet(files.fleet, live), configurations);
  const snapshot = useLiveMacs(derived.snapshot, live, files);
  const isWhole = ({ id, unmodelled }: Host): boolean =>
    files.fleet.hosts.some((host) => host.id === id && host.configuration.length > 0) &&
    unmodelled.every(({ code }) => code === DYNAMIC);
  return {
    snapshot,
    whole: { ...snapshot, hosts: new Map([...snapshot.hosts].filter(([, host]) => isWhole(host))) },
    issues: derived.issues.filter(({ code }) => code.startsWith("boot/") && code !== DYNAMIC),
    failedOverlay: derived.issues.filter(
      ({ code, severity }) => code.startsWith("overlay/") && severity === "error",
    ),
  };
}
