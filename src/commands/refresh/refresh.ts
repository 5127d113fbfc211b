import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { DEFAULT_POLICY, type HostsRequest, listOwnRuns, stateFoldersOf } from "#apply/prepare/index.js";
import { readCollected } from "#hosts/collect/index.js";
import { copyOf, isNode } from "#hosts/discover/index.js";
import { type Fleet, type HostId, loginsOf, sha256Of } from "#model/index.js";
import {
  type CommandContext,
  CommandFailure,
  orFail,
  type ReachOptions,
  readHostOptions,
  readReach,
  stateFolder,
  writeOutputTree,
} from "#output/terminal/index.js";
import {
  type AppliedFiles,
  FLEET_FILE,
  findUnsynced,
  findWorkingState,
  loadFleet,
  MEASURED_FILE,
  readAppliedFiles,
  renderAppliedFiles,
} from "#workspace/index.js";
import { findKnownFindings } from "../init/findings.js";
import { openFile } from "../init/init.js";
import { isReplica, syncRun } from "../sync/command.js";
import { findFreeSnapshotFolder } from "../sync/refresh-snapshot.js";
import { keepMeasurement } from "../verify/keep-measurement.js";
import { say } from "./messages.js";
import { type HostsReading, readHosts } from "./read-hosts.js";
import {
  findConflicts,
  findUnlisted,
  keepCopied,
  listHostTexts,
  refreshCopies,
  type SurveyedCopies,
} from "./refresh-copies.js";

/** The fleet to read, and how to reach it. */
export interface RefreshOptions extends ReachOptions {
  readonly fleet: string;
  /** Whether the config files next to the fleet file stand for what the hosts have, and not for what they should get. */
  readonly followsHosts: boolean;
  /** Copies of files whose hosts must answer. Other hosts may be down. */
  readonly needed?: readonly string[];
  /** Treats a lab's copy of the fleet as the fleet itself. */
  readonly sync?: boolean;
  readonly measure?: true;
  /** False after `--no-nix`. */
  readonly nix?: boolean;
}

/**
 * Brings the checkout up to date before a plan: syncs earlier runs, updates the copies of the hosts' files and saves a snapshot, whose
 * directory it returns. Changes nothing on hosts. Throws a `CommandFailure` rather than overwrite an edit.
 */
export async function refresh(options: RefreshOptions, context: CommandContext): Promise<string> {
  const { fleet: fleetFile } = options;
  const folder = dirname(fleetFile);
  const state = stateFolder(options);
  const loaded = orFail(loadFleet(fleetFile)).fleet;
  const isCopy = options.sync !== true && (await isReplica(reachOf(loaded, options), loaded, fleetFile));
  const isWorking = !isCopy && basename(fleetFile) === FLEET_FILE;
  const mayWrite = isWorking && options.followsHosts;
  if (mayWrite) await syncEarlierRuns(options, context);
  // A sync may have given hosts new SSH destinations.
  const { fleet } = orFail(loadFleet(fleetFile));
  const known = (isWorking && findKnownFindings(folder)?.digests) || {};
  const [copied, needed] = [findOwners(fleet, Object.keys(known)), findOwners(fleet, options.needed ?? [])];
  const runs = listOwnRuns(state, fleetFile);
  context.note(say.reading(loginsOf(fleet).length));
  const free = await findFreeSnapshotFolder(fleetFile);
  const reading = orFail(
    await readHosts({ fleet, hosts: reachOf(fleet, options), copied, needed, stateFolder: state, runs }),
  );
  const last = findWorkingState(folder).snapshot;
  const wasMeasured = last !== null && existsSync(join(last.directory, MEASURED_FILE));
  const copies = { folder, surveys: keepCopied(reading.surveys, fleet), known };
  if (mayWrite) await updateCopies(copies, context);
  // No other command must take the state of a lab for that of the real hosts.
  const directory = isCopy ? `${free}-lab` : free;
  const applied = isWorking ? renderAppliedFiles(describeHeld(copies, fleetFile)) : [];
  await writeOutputTree(directory, new Map([...reading.collected.files, ...applied]), { tree: folder });
  context.note(say.saved(directory));
  noteMissing(reading, context);
  // The operator has measured because the model alone was not enough.
  if (options.measure === true || wasMeasured) {
    const reach = readHostOptions(options, context);
    await keepMeasurement(
      { directory, fleet: fleetFile, reach, nix: options.nix === false ? "never" : "auto" },
      context,
    );
  }
  return directory;
}

function findOwners(fleet: Fleet, copies: readonly string[]): readonly HostId[] {
  return loginsOf(fleet).filter((host) => copies.some((path) => path.startsWith(copyOf(host, "/"))));
}

function reachOf({ hosts, operator }: Fleet, options: ReachOptions): HostsRequest {
  return {
    reach: readReach(options) ?? { kind: "ssh", configFile: null },
    destinations: new Map(hosts.flatMap(({ id, ssh }) => (ssh === null ? [] : [[id, ssh] as const]))),
    thisMachine: operator,
    addressesOf: () => [],
    requestTimeoutMs: DEFAULT_POLICY.requestTimeoutMs,
    stateFolders: stateFoldersOf(hosts.map(({ id, os }) => ({ name: id, os }))),
  };
}

async function syncEarlierRuns(options: RefreshOptions, context: CommandContext): Promise<void> {
  const { snapshot } = findWorkingState(dirname(options.fleet));
  const unsynced = snapshot === null ? [] : findUnsynced(snapshot.directory, options.fleet);
  for (const run of new Set(unsynced.map((file) => file.run)))
    context.note(await syncRun(run, { ...options, writes: "home" }, context));
}

async function updateCopies(copies: SurveyedCopies, context: CommandContext): Promise<void> {
  if (copies.surveys.size === 0) return;
  const conflicts = findConflicts(copies);
  if (conflicts.length > 0) throw new CommandFailure(say.conflicts(conflicts));
  const listed = orFail(openFile(copies.folder)).known.hosts.flatMap(({ paths = [] }) => paths);
  const unlisted = findUnlisted(copies, listed);
  if (unlisted.length > 0) throw new CommandFailure(say.unlisted(unlisted));
  const updated = await refreshCopies(copies);
  if (updated.length > 0) context.note(say.updated(updated));
}

/** What the hosts' files are known to be: as they were just read, or as an earlier run left those that were not. */
function describeHeld(copies: SurveyedCopies, fleetFile: string): AppliedFiles {
  const { snapshot } = findWorkingState(copies.folder);
  const last = snapshot && readAppliedFiles(snapshot.directory);
  const seen = listHostTexts(copies);
  const behind = (last?.behind ?? []).filter(({ path, text }) => !seen.has(path) || seen.get(path) === text);
  const digests = [...seen].map(([path, text]) => [path, text === null ? null : sha256Of(text)] as const);
  return {
    digests: { ...(behind.length > 0 && last?.digests), ...Object.fromEntries(digests) },
    unsynced: snapshot === null ? [] : [...findUnsynced(snapshot.directory, fleetFile)],
    ...(behind.length > 0 && { behind }),
  };
}

function noteMissing({ collected, surveys }: HostsReading, context: CommandContext): void {
  for (const host of collected.hosts) if (host.outcome === "not-reached") context.note(say.notReached(host));
  const states = [...orFail(readCollected(collected, "")).snapshot.hosts.values()];
  const names = new Set<string>(collected.fleet.hosts.map(({ id }) => id));
  const nodes = [...surveys.values()]
    .flatMap(({ kubernetes }) => kubernetes.nodes)
    .filter((node) => !names.has(node.name.split(".")[0] ?? "") && !names.has(node.name))
    .filter((node) => !states.some((state) => isNode({ state }, node)));
  if (nodes.length > 0) context.note(say.newNodes([...new Set(nodes.map(({ name }) => name))]));
}
