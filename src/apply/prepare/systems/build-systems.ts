import { dirname } from "node:path/posix";
import { SECRET_MARK } from "#formats/secrets/index.js";
import { inParallel } from "#hosts/probe/index.js";
import {
  attempt,
  type CommandWords,
  type ConfigurationTree,
  err,
  type Failure,
  groupBy,
  type HostId,
  hasDigest,
  ok,
  placeOnHost,
  type Result,
} from "#model/index.js";
import type { ChangedFile } from "#plan/file/index.js";
import { isChangeFile, loadFleet, openPlannedTree, openTree, type PlannedTree } from "#workspace/index.js";
import { isOfHost } from "../program/persist-items.js";
import { buildHereOrThere } from "./build-here.js";
import { type BuildingHost, buildFromEtc } from "./build-on-host.js";
import { findBuilder } from "./find-builder.js";
import { say } from "./messages.js";
import { openProject } from "./open-project.js";

/** Which systems are built, and from what. */
export interface BuildSystemsRequest extends Omit<BuildingHost, "host"> {
  readonly hosts: readonly HostId[];
  readonly planned: PlannedTree;
  /** Of these hosts, the modules that change. */
  readonly files: readonly ChangedFile[];
  /** The operator's own command, with `{host}` in place of the host; null: the flake or hive of the file tree. */
  readonly buildWith: CommandWords | null;
}

type Systems = Result<ReadonlyMap<HostId, string>, Failure>;

/** A host's first module, or directory of modules: its path in the tree, and on the host if it is there. */
type ModuleEntry = Pick<ChangedFile, "path" | "at">;

/** The hosts that one flake or hive builds. */
interface BuildGroup extends BuildSystemsRequest {
  readonly tree: ConfigurationTree;
  readonly entryOf: (host: HostId) => ModuleEntry | undefined;
}

const MASKED_COMMENT = new RegExp(`#[#;]*[ \\t]*${SECRET_MARK}|/\\*(?:\\s|${SECRET_MARK})*\\*/`, "g");
const HOSTS_AT_ONCE = 8;

/**
 * Builds the new systems of hosts from the very files that the plan leads to, with the flake or hive at or above each host's modules.
 * A host whose modules are copies of its /etc/nixos builds from there, because only the original has all files and secrets.
 */
export async function buildSystems(request: BuildSystemsRequest): Promise<Systems> {
  const opened = openPlannedTree(request.planned);
  if (!opened.ok) return opened;
  const tree = opened.value;
  const checked = attempt(() => {
    const other = request.files.find(({ path, after }) => !hasDigest(tree.read(path), after));
    return other === undefined ? ok(null) : err(say.otherText(other.host, other.path));
  });
  if (!checked.ok) return checked;
  const entryOf = findEntries(request.planned);
  const all = { ...request, tree, entryOf };
  // The tree of a change file has only the files that were read.
  const { fleetFile, from } = request.planned;
  const whole = isChangeFile(request.planned) ? openTree(fleetFile, from) : opened;
  if (!whole.ok) return whole;
  const folderOf = (host: HostId): string | null =>
    request.buildWith === null ? findFolder(whole.value, entryOf(host)) : ".";
  const systems = new Map<HostId, string>();
  for (const [below, hosts] of groupBy(request.hosts, folderOf)) {
    const files = request.files.filter(({ host }) => hosts.some((id) => id === host));
    const group = { ...all, hosts, files };
    const built = below === null ? await buildOnHosts(group) : await buildProject(group, below);
    if (!built.ok) return built;
    for (const [host, system] of built.value) systems.set(host, system);
  }
  return ok(systems);
}

function findEntries({ fleetFile }: PlannedTree): BuildGroup["entryOf"] {
  const loaded = loadFleet(fleetFile);
  const hosts = new Map(loaded.ok ? loaded.value.fleet.hosts.map((host) => [host.id, host]) : []);
  return (id) => {
    const host = hosts.get(id);
    const entry = host?.configuration.find(({ dialect }) => dialect === "nixos");
    if (host === undefined || entry === undefined) return undefined;
    return { path: entry.path, at: placeOnHost(host, entry, { path: entry.path, isFolder: false }) };
  };
}

/** The nearest directory of the tree with a flake or hive, or else its root. Null if that flake is a copy of the host's own. */
function findFolder(tree: ConfigurationTree, entry: ModuleEntry | undefined): string | null {
  if (entry === undefined) return ".";
  const hasProject = (folder: string): boolean =>
    ["flake.nix", "hive.nix"].some((name) => tree.read(`${folder}/${name}`) !== null);
  let [folder, at] = [entry.path, entry.at ?? "/"];
  while (dirname(folder) !== folder && !hasProject(folder)) [folder, at] = [dirname(folder), dirname(at)];
  return hasProject(folder) && isCopy({ path: folder, at }) ? null : folder;
}

/** As `isOfHost`, but also for a directory. */
function isCopy(entry: ModuleEntry | undefined): boolean {
  return entry !== undefined && entry.at !== null && isOfHost({ path: `${entry.path}/`, at: `${entry.at}/` });
}

async function buildOnHosts(group: BuildGroup): Promise<Systems> {
  const { hosts, tree, files, tell } = group;
  tell(say.buildsFromEtc(hosts));
  const built = await inParallel(hosts, HOSTS_AT_ONCE, async (host) => {
    const own = files.filter((file) => file.host === host);
    return [host, await buildFromEtc({ ...group, host }, tree, own)] as const;
  });
  const systems = new Map<HostId, string>();
  for (const [host, system] of built) {
    if (!system.ok) return system;
    systems.set(host, system.value);
  }
  return ok(systems);
}

async function buildProject(group: BuildGroup, below: string): Promise<Systems> {
  const { hosts, tree, files, buildWith, entryOf } = group;
  const project = openProject({ ...group, below, hasOwnBuilder: buildWith !== null });
  if (!project.ok) return project;
  try {
    const builder = findBuilder(project.value.folder, buildWith);
    // Without a flake, /etc/nixos is built with the host's channels.
    if (builder === null && hosts.map(entryOf).every(isCopy)) return await buildOnHosts(group);
    const marked = findMarked(tree, files);
    if (marked !== undefined) return err(say.marked(marked));
    if (builder === null) return err(say.noBuilder(hosts));
    const systems = new Map<HostId, string>();
    for (const host of hosts) {
      const system = await buildHereOrThere(builder, { ...group, host });
      if (!system.ok) return system;
      systems.set(host, system.value);
    }
    return ok(systems);
  } finally {
    project.value.close();
  }
}

/** A module beside the changed ones whose secrets were not copied: a system would be built with the mark in their place. */
function findMarked(tree: ConfigurationTree, files: readonly ChangedFile[]): string | undefined {
  return files
    .flatMap(({ path }) => tree.list(dirname(path)))
    .find(
      (path) =>
        path.endsWith(".nix") && tree.read(path)?.replaceAll(MASKED_COMMENT, "").includes(SECRET_MARK),
    );
}
