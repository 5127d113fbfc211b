import { readOtherK3sFlags } from "#formats/k3s/index.js";
import { originalTree } from "#formats/secrets/index.js";
import type { FleetHost, HostId } from "#model/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";

/** The changed flags of k3s that are not about the network, for each node that no proved phase restarts. */
export function findOtherFlags(
  change: OpenedChange,
  restarted: ReadonlySet<HostId>,
): ReadonlyMap<HostId, readonly string[]> {
  const edited = new Set(
    findChangedFiles(change).flatMap(({ host, dialect }) => (dialect === "k3s" ? host : [])),
  );
  const hosts = (change.after.fleet?.hosts ?? []).filter(({ id }) => edited.has(id) && !restarted.has(id));
  return new Map(
    hosts.flatMap((host) => {
      const [old, next] = [readFlags(host, change.before), readFlags(host, change.after)];
      const flags = [...new Set([...old.keys(), ...next.keys()])].filter(
        (flag) => old.get(flag) !== next.get(flag),
      );
      return flags.length === 0 ? [] : [[host.id, flags] as const];
    }),
  );
}

/** Whether a start with another value of this flag changes stored data, so that the old file would not undo it. */
export function changesStoredData(flag: string): boolean {
  return /^(?:secrets-encryption|snapshotter|selinux)|encryption-provider/.test(flag);
}

/** Two values may differ only in what is masked. */
function readFlags({ configuration }: FleetHost, { tree }: Network): ReadonlyMap<string, string> {
  const entries = configuration.filter(({ dialect }) => dialect === "k3s");
  return new Map(
    entries.flatMap(({ path }) => (tree ? [...readOtherK3sFlags(originalTree(tree), path)] : [])),
  );
}
