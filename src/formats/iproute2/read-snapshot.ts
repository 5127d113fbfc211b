import {
  type ConfigurationTree,
  err,
  type Host,
  type HostId,
  type HostLimits,
  hostId,
  type Issue,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { say } from "./messages.js";
import { readHost } from "./read-host.js";
import { readSegments, readWiring, type SnapshotWiring, wiredLinks } from "./read-wiring.js";
import { type FolderReading, newReading, readText } from "./reading.js";

/** A snapshot and all of its reader's issues, including those in each host's `unmodelled`. */
export interface SnapshotReading {
  readonly snapshot: Snapshot;
  readonly issues: readonly Issue[];
}

/**
 * Reads a snapshot directory (docs/snapshot.md). Never throws, whatever the files contain. A missing file is unknown, not
 * empty, and is listed in its host's `unmodelled`. Clearly invalid content is an error, as is a host that exceeds the limits, if given.
 * After an error there is no snapshot.
 */
export function readSnapshot(
  tree: ConfigurationTree,
  limits?: HostLimits,
): Result<SnapshotReading, readonly Issue[]> {
  const names = hostNames(tree);
  if (names.length === 0 && tree.read("wiring.json") === null) return err([say.emptyDirectory()]);
  const reading = newReading(tree, limits);
  if (names.length === 0) reading.errors.push(say.noHosts());
  const wiring = readWiring(reading);
  const hosts = readHosts(reading, spellAsWired(names, wiring), wiring);
  const segments = wiring === null ? [] : readSegments(reading, wiring, hosts);
  const bondPorts = readBondPorts(reading, [...hosts.keys()]);
  if (reading.errors.length > 0) return err(reading.errors);
  return ok({
    snapshot: { hosts, segments: [...segments, ...reading.inner], ...(bondPorts.size > 0 && { bondPorts }) },
    issues: [...reading.unmodelled, ...reading.notes],
  });
}

/** A copy from macOS can change the Unicode normal form of a directory name, but not the text of `wiring.json`. */
function spellAsWired(names: readonly string[], wiring: SnapshotWiring | null): readonly string[] {
  const stored = new Set(names);
  const missing = Object.values(wiring?.segments ?? {})
    .flat()
    .filter(([host]) => !stored.has(host));
  const wired = new Map(missing.map(([host]) => [host.normalize(), host]));
  return names.map((name) => wired.get(name.normalize()) ?? name);
}

function readHosts(
  reading: FolderReading,
  names: readonly string[],
  wiring: SnapshotWiring | null,
): Map<HostId, Host> {
  const hosts = new Map<HostId, Host>();
  const wired = wiredLinks(wiring);
  for (const name of names) {
    const own: FolderReading = { ...reading, unmodelled: [] };
    hosts.set(hostId(name), readHost(own, name, wired.get(name) ?? new Set()));
    for (const issue of own.unmodelled) reading.unmodelled.push(issue);
  }
  return hosts;
}

function readBondPorts(reading: FolderReading, hosts: readonly HostId[]): NonNullable<Snapshot["bondPorts"]> {
  return new Map(
    hosts.flatMap((host) => {
      const ports = readText(reading, `hosts/${host}/bonding.txt`)?.match(/(?<=^Slave Interface: )\S+/gm);
      return ports ? [[host, ports] as const] : [];
    }),
  );
}

/** The directories under `hosts`, in the file tree's order. */
function hostNames(tree: ConfigurationTree): string[] {
  const names = tree.list("hosts").flatMap((path) => {
    const relative = path.startsWith("hosts/") ? path.slice("hosts/".length) : path;
    const end = relative.indexOf("/");
    return end > 0 ? [relative.slice(0, end)] : [];
  });
  return [...new Set(names)];
}
