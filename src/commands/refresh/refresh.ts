import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { listOwnRuns, reachFleet } from "#apply/prepare/index.js";
import { readCollected } from "#hosts/collect/index.js";
import { copyOf, isNode } from "#hosts/discover/index.js";
import { type Fleet, type HostId, loginsOf } from "#model/index.js";
import {
  type CommandContext,
  CommandFailure,
  markLogin,
  orFail,
  type ReachOptions,
  readHostOptions,
  readReach,
  stateFolder,
  writeOutputTree,
} from "#output/terminal/index.js";
import {
  FLEET_FILE,
  findUnsynced,
  findWorkingState,
  inheritApplied,
  loadFleet,
  MEASURED_FILE,
  renderAppliedFiles,
  seenFromHere,
} from "#workspace/index.js";
import { findFreeSnapshotFolder } from "../checkout/refresh-snapshot.js";
import { findUnlisted, keepCopied, type SurveyedCopies } from "../checkout/surveyed-copies.js";
import { isReplica, syncRun } from "../checkout/sync-run.js";
import { findKnownFindings } from "../init/findings.js";
import { openFile } from "../init/init.js";
import { keepMeasurement } from "../verify/keep-measurement.js";
import { say } from "./messages.js";
import { type HostsReading, readHosts } from "./read-hosts.js";

/** The fleet to read, and how to reach it. */
export interface RefreshOptions extends ReachOptions {
  readonly fleet: string;
  /** Whether the config files next to the fleet file stand for what the hosts have, and not for what they should get. */
  readonly followsHosts: boolean;
  /** Treats a lab's copy of the fleet as the fleet itself. */
  readonly sync?: boolean;
  readonly measure?: true;
  /** False after `--no-nix`. */
  readonly nix?: boolean;
}

/**
 * Saves a snapshot with the hosts' state and their config files, and returns its directory. Changes nothing on hosts. The only config
 * files that it writes are those of earlier runs that the checkout still lacks.
 */
export async function refresh(options: RefreshOptions, context: CommandContext): Promise<string> {
  const { fleet: fleetFile } = options;
  const folder = dirname(fleetFile);
  const state = stateFolder(options);
  const reach = readReach(options) ?? { kind: "ssh", configFile: null };
  const loaded = orFail(loadFleet(fleetFile)).fleet;
  const isCopy = options.sync !== true && (await isReplica({ reach }, loaded, fleetFile));
  const isWorking = !isCopy && basename(fleetFile) === FLEET_FILE;
  const mayWrite = isWorking && options.followsHosts;
  if (mayWrite) await syncEarlierRuns(options, context);
  // A sync may have given hosts new SSH destinations.
  const fleet = seenFromHere(orFail(loadFleet(fleetFile)).fleet, reach);
  const known = (isWorking && findKnownFindings(folder)?.digests) || {};
  const copied = findOwners(fleet, Object.keys(known));
  const inherited = inheritApplied(fleetFile);
  const files = isCopy ? null : { fleetFile, earlier: inherited.files ?? [] };
  // The operator has measured because the model alone was not enough.
  const measures = options.measure === true || wasMeasured(folder);
  const runs = listOwnRuns(state, fleetFile);
  context.note(say.reading(loginsOf(fleet).length));
  const free = await findFreeSnapshotFolder(fleetFile);
  const reading = orFail(
    await readHosts({
      fleet,
      hosts: reachFleet(fleet, reach, null),
      copied,
      files,
      stateFolder: state,
      runs,
    }),
  );
  if (mayWrite) refuseUnlisted({ folder, surveys: keepCopied(reading.surveys, fleet), known });
  // No other command must take the state of a lab for that of the real hosts.
  const directory = isCopy ? `${free}-lab` : free;
  const applied = isCopy ? [] : renderAppliedFiles({ ...inherited, files: reading.held.files });
  await writeOutputTree(directory, new Map([...reading.collected.files, ...applied]), { tree: folder });
  context.note(say.saved(directory, isCopy));
  if (isWorking) markLogin(options);
  noteMissing(reading, context);
  if (measures) await measure(directory, options, context);
  return directory;
}

function wasMeasured(folder: string): boolean {
  const last = findWorkingState(folder).snapshot;
  return last !== null && existsSync(join(last.directory, MEASURED_FILE));
}

function measure(directory: string, options: RefreshOptions, context: CommandContext): Promise<unknown> {
  const reach = readHostOptions(options, context);
  const nix = options.nix === false ? "never" : "auto";
  return keepMeasurement({ directory, fleet: options.fleet, reach, nix }, context);
}

function findOwners(fleet: Fleet, copies: readonly string[]): readonly HostId[] {
  return loginsOf(fleet).filter((host) => copies.some((path) => path.startsWith(copyOf(host, "/"))));
}

async function syncEarlierRuns(options: RefreshOptions, context: CommandContext): Promise<void> {
  const { snapshot } = findWorkingState(dirname(options.fleet));
  const unsynced = snapshot === null ? [] : findUnsynced(snapshot.directory, options.fleet);
  for (const run of new Set(unsynced.map((file) => file.run)))
    context.note(await syncRun(run, { ...options, writes: "home" }, context));
}

function refuseUnlisted(copies: SurveyedCopies): void {
  if (copies.surveys.size === 0) return;
  const listed = orFail(openFile(copies.folder)).known.hosts.flatMap(({ paths = [] }) => paths);
  const unlisted = findUnlisted(copies, listed);
  if (unlisted.length > 0) throw new CommandFailure(say.unlisted(unlisted));
}

function noteMissing({ collected, surveys, held }: HostsReading, context: CommandContext): void {
  for (const host of collected.hosts) if (host.outcome === "not-reached") context.note(say.notReached(host));
  if (held.unread.length > 0) context.note(say.filesNotRead(held.unread));
  const states = [...orFail(readCollected(collected, "")).snapshot.hosts.values()];
  const names = new Set<string>(collected.fleet.hosts.map(({ id }) => id));
  const nodes = [...surveys.values()]
    .flatMap(({ kubernetes }) => kubernetes.nodes)
    .filter((node) => !names.has(node.name.split(".")[0] ?? "") && !names.has(node.name))
    .filter((node) => !states.some((state) => isNode({ state }, node)));
  if (nodes.length > 0) context.note(say.newNodes([...new Set(nodes.map(({ name }) => name))]));
}
