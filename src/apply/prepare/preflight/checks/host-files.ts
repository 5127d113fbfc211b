import { filesOf, type RunProgram, textOf } from "#apply/engine/index.js";
import { askHost, type SessionOf } from "#hosts/probe/index.js";
import {
  type ConfigurationTree,
  err,
  type Fleet,
  type FleetHost,
  FORMAT_FACTS,
  type HostId,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { deriveSeeded, readFormat, readHost } from "#simulate/boot/index.js";
import type { BootedFiles } from "#simulate/live/index.js";

/** The files that a reload of the network reads. */
export const RELOADED = Object.values(FORMAT_FACTS).flatMap(({ reloadedFiles }) => reloadedFiles);

/** The files from which a boot sets up the network. */
export const NETWORK_FILES = [...RELOADED, "/etc/NetworkManager/system-connections/*"];

/** The text of a file that the login may not read. */
export const UNREADABLE = "\u0002";

const READING_MS = 20_000;

/** The files that a host has now, by their paths without the leading slash. */
export async function readHostFiles(
  sessionOf: SessionOf,
  host: HostId,
  patterns = RELOADED,
): Promise<Result<ReadonlyMap<string, string>, string>> {
  const script = `cd / && for file in ${patterns.map((pattern) => pattern.slice(1)).join(" ")}; do
  [ -f "$file" ] || continue
  printf '\\n\\001%s\\n' "$file"
  cat "$file" 2>/dev/null || printf '\\002'
done`;
  const read = await askHost(sessionOf, host, { script, words: [], timeoutMs: READING_MS });
  return read.ok ? ok(parseHostFiles(read.value.stdout)) : err(read.error.why);
}

/** The files in the output of such a script. */
export function parseHostFiles(output: string): ReadonlyMap<string, string> {
  const parts = output.split("\n\u0001").slice(1);
  return new Map(
    parts.map((part) => [part.slice(0, part.indexOf("\n")), part.slice(part.indexOf("\n") + 1)]),
  );
}

/** The files that a run leaves on a host, by such paths; null for one that it removes. */
export function findNewTexts({ phases }: RunProgram, id: HostId): ReadonlyMap<string, string | null> {
  const steps = phases.flatMap((phase) => phase.steps.filter(({ host }) => host === id));
  return new Map(steps.flatMap(filesOf).map((file) => [file.path.slice(1), textOf(file)]));
}

/** What the host's tools read as a whole. Its other files take effect only if the plan has read and changed them. */
function entriesOf({ configuration }: FleetHost): FleetHost["configuration"] {
  const byPlace = configuration.flatMap((entry) => {
    const { setsInterfaces, mainFile, directory } = FORMAT_FACTS[entry.dialect];
    const at = mainFile ?? directory;
    return setsInterfaces && at !== null ? [[at, { ...entry, path: at.slice(1), at }] as const] : [];
  });
  return [...new Map(byPlace).values()];
}

/** A host of the fleet, with the files that `readHostFiles` has found in place of its copies; null if it has none of them. */
export function withOwnFiles(tree: ConfigurationTree, id: HostId, fleet: Fleet | null): FleetHost | null {
  const stated = fleet?.hosts.find((host) => host.id === id);
  const isThere = ({ path }: { readonly path: string }): boolean =>
    tree.read(path) !== null || tree.list(path).length > 0;
  const configuration = stated === undefined ? [] : entriesOf(stated).filter(isThere);
  return stated === undefined || configuration.length === 0 ? null : { ...stated, configuration };
}

/** Boots the host alone from these files, with its real NICs and leases. */
export function bootFiles(
  tree: ConfigurationTree,
  id: HostId,
  fleet: Fleet | null,
  live: Snapshot,
): BootedFiles | null {
  const host = withOwnFiles(tree, id, fleet);
  if (fleet === null || host === null) return null;
  const configuration = readHost(host, tree, readFormat);
  const segments = fleet.segments.map((segment) => ({
    ...segment,
    ports: segment.ports.filter((port) => port.host === id),
  }));
  const alone = { ...fleet, hosts: [host], segments, clusters: [] };
  const { snapshot } = deriveSeeded(live, {
    fleet: alone,
    configurations: new Map([[id, configuration]]),
  });
  const booted = snapshot.hosts.get(id);
  return booted === undefined ? null : { configuration, booted };
}
