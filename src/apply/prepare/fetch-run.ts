import { resolve } from "node:path";
import { closeAfter } from "#hosts/collect/index.js";
import {
  err,
  type Failure,
  type Fleet,
  grouped,
  type HostId,
  loginsOf,
  ok,
  type Result,
} from "#model/index.js";
import { parsePlanFile, type ReadPlan } from "#plan/file/index.js";
import { loadFleet } from "#workspace/index.js";
import { cacheRun, type FetchedRun, readCachedRun } from "./cache-run.js";
import { askCopies, type CopyAnswer, textsOf } from "./copies/ask-copies.js";
import { type CachedRun, chooseCopy, findHead } from "./copies/choose-copy.js";
import { isCopy } from "./copies/fetch-note.js";
import { joinHistory, type RunBrief } from "./copies/history.js";
import { say } from "./copies/messages.js";
import { type HostsRequest, openHosts } from "./open-hosts.js";
import { reachFleet } from "./reach-copy.js";
import type { FetchRequest, NamedReach } from "./request.js";
import { hostsOfRun, readPlanOfRun } from "./run-hosts.js";
import { controllerOf } from "./run-locks.js";
import { type RecordedRun, readRun, selectRun } from "./select-run.js";
import { withSharedLogins } from "./shared-logins.js";
import { readStartNote } from "./start-note.js";
import { type RunFolder, runFolderOf } from "./store/run-folder.js";

type Answers = ReadonlyMap<HostId, CopyAnswer>;

/** Some hosts, and the way to them. */
interface Asked {
  readonly request: HostsRequest;
  readonly among: readonly HostId[];
}

/** This machine's fleet file, and the way to its hosts. */
interface OwnFleet extends Pick<FetchRequest, "logins"> {
  readonly file: string;
  readonly fleet: Fleet;
  readonly reach: NamedReach;
}

/** The runs that a fleet's hosts know. */
export interface FleetHistory {
  /** Oldest first. */
  readonly runs: readonly RunBrief[];
  /** One sentence for each reason why hosts have not answered. */
  readonly silent: readonly string[];
}

/** Asks the hosts of the fleet that is meant for their runs. Without a fleet file there are none. */
export async function fetchHistory(request: FetchRequest): Promise<FleetHistory> {
  const local = selectRun(request);
  const here = local.ok ? local.value : null;
  const own = findOwnFleet(request, here);
  if (own === null) return { runs: [], silent: [] };
  return askHistory(own, hostsOfFleet(own, here === null || isCopy(here) ? null : readPlanOfRun(here)));
}

/**
 * Finds the run that is meant, here or on the hosts, and brings its directory up to date. Changes nothing on hosts. If they have nothing
 * to add, or do not answer, the state directory decides alone.
 *
 * @param needsTexts whether the caller may have to write the run's files.
 */
export function fetchRun(request: FetchRequest, needsTexts: boolean): Promise<Result<RunFolder, Failure>> {
  return withSharedLogins(request, (shared) => findAndFetch(shared, needsTexts));
}

async function findAndFetch(request: FetchRequest, needsTexts: boolean): Promise<Result<RunFolder, Failure>> {
  const local = selectRun(request);
  const here = local.ok ? local.value : null;
  if (here !== null && controllerOf(request.stateFolder, here) !== null) return local;
  const own = findOwnFleet(request, here);
  const ofRun = here && hostsOfOwnRun(here, request);
  const history = request.run === null ? await askLatest(own, ofRun) : null;
  const runId = request.run ?? findLatest(history);
  if (own !== null && runId > (here?.runId ?? "")) {
    const folder = runFolderOf(request.stateFolder, { fleet: own.fleet.name, runId });
    const answers = await fetchCopy(folder, own, needsTexts);
    return answers === null ? ok(folder) : err(explainMissing(runId, answers, local));
  }
  if (!local.ok) return err(say.notAsked(local.error, history?.silent ?? []));
  if (mayHave(history, local.value)) await refresh(local.value, { own, ofRun }, needsTexts);
  return local;
}

async function askLatest(own: OwnFleet | null, ofRun: Asked | null): Promise<FleetHistory | null> {
  return own && askHistory(own, ofRun ?? hostsOfFleet(own, null));
}

/**
 * The run that a command without a name means. If two runs start at once, one ends as `locked` without having changed
 * anything. It may be the newer one, and must not hide the run that has the hosts. Without any run, the result is
 * empty, which sorts before every name.
 */
function findLatest(history: FleetHistory | null): string {
  return history?.runs.findLast(({ state }) => state !== "locked")?.runId ?? "";
}

/** The hosts may just have shown that they have no copy, or that they are down. */
function mayHave(history: FleetHistory | null, { runId }: RunFolder): boolean {
  return history === null || history.runs.some((run) => run.runId === runId);
}

async function refresh(
  folder: RunFolder,
  { own, ofRun }: { readonly own: OwnFleet | null; readonly ofRun: Asked | null },
  needsTexts: boolean,
): Promise<void> {
  if (ofRun !== null) await catchUp(folder, ofRun, needsTexts);
  else if (own !== null && isCopy(folder)) await fetchCopy(folder, own, needsTexts);
}

function explainMissing(runId: string, answers: Answers, local: Result<RunFolder, Failure>): Failure {
  const silent = describeSilence(answers);
  const isKnown = [...textsOf(answers)].some(([host, text]) => findHead(host, text).length > 0);
  return isKnown || local.ok ? say.notWhole(runId, silent) : say.notAsked(local.error, silent);
}

/** A fleet's runs are usually reached in the same way, so the last one's way is the default. */
function findOwnFleet(request: FetchRequest, local: RunFolder | null): OwnFleet | null {
  const note = local && readStartNote(local);
  const files = [request.fleetPath ?? request.defaultFleetPath, local && isCopy(local) && note?.fleetPath];
  const [found] = files.flatMap((file) => (file ? openFleetOf(local, file) : []));
  if (found === undefined) return null;
  const reach = request.reach ?? note?.reach ?? request.reachOfFleet?.(found.file) ?? OWN_SSH;
  if (reach.kind === "open") return null;
  // The run may be continued from another directory.
  const isRelative = reach.kind === "ssh" && reach.configFile !== null;
  const absolute = isRelative ? { ...reach, configFile: resolve(reach.configFile) } : reach;
  return { ...found, reach: absolute, logins: request.logins };
}

const OWN_SSH = { kind: "ssh", configFile: null } as const;

function openFleetOf(run: RunFolder | null, file: string): readonly Pick<OwnFleet, "file" | "fleet">[] {
  const loaded = loadFleet(file);
  if (!loaded.ok) return [];
  const { fleet } = loaded.value;
  return run === null || run.fleet === fleet.name ? [{ file: resolve(file), fleet }] : [];
}

function hostsOfFleet({ fleet, reach, logins }: OwnFleet, plan: ReadPlan | null): Asked {
  const request = { ...reachFleet(fleet, reach, plan), logins };
  return { request, among: loginsOf(fleet).filter((host) => host !== request.elsewhere) };
}

/** They are reached as the command itself will reach them, so that it needs no further login. */
function hostsOfOwnRun(folder: RunFolder, request: FetchRequest): Asked | null {
  if (isCopy(folder)) return null;
  const run = readRun(folder);
  const reached = run.ok ? hostsOfRun(run.value, request) : run;
  if (!run.ok || !reached.ok || reached.value.request.reach.kind === "open") return null;
  return { request: reached.value.request, among: run.value.program.hosts };
}

async function askHistory({ fleet }: OwnFleet, asked: Asked): Promise<FleetHistory> {
  const answers = await ask(asked, null);
  return { runs: joinHistory(textsOf(answers), fleet.name), silent: describeSilence(answers) };
}

/** Adds to a run of this machine what others have done with it. */
async function catchUp(folder: RunFolder, asked: Asked, needsTexts: boolean): Promise<void> {
  const local = readLocal(folder);
  const cache = local && readCachedRun(local);
  const start = readStartNote(folder);
  if (cache === null || start === null) return;
  const copies = textsOf(await ask(asked, folder.runId));
  const chosen = chooseCopy(copies, cache);
  if (chosen !== null) cacheIfIdle(folder, local, { chosen, copies, start, needsTexts });
}

/** Returns null once the run is in its directory, and otherwise what the hosts have said. */
async function fetchCopy(folder: RunFolder, own: OwnFleet, needsTexts: boolean): Promise<Answers | null> {
  const local = readLocal(folder);
  const cache = local && readCachedRun(local);
  const answers = await askUntilSettled(own, folder.runId, cache);
  const copies = textsOf(answers);
  const chosen = chooseCopy(copies, cache);
  const begin = chosen?.base.begin;
  if (!chosen || begin?.kind !== "begin") return answers;
  if (begin.program.runId !== folder.runId || begin.program.fleet !== folder.fleet) return answers;
  const { destinations, thisMachine } = reachFleet(own.fleet, own.reach, null);
  const start = {
    fleetPath: own.file,
    reach: own.reach,
    destinations: Object.fromEntries(destinations),
    thisMachine,
  };
  cacheIfIdle(folder, local, { chosen, copies, start, needsTexts });
  return null;
}

function readLocal(folder: RunFolder): RecordedRun | null {
  const run = readRun(folder);
  return run.ok ? run.value : null;
}

/** Another process of this machine may have begun to work on the run while the hosts were asked. */
function cacheIfIdle(folder: RunFolder, local: RecordedRun | null, fetched: FetchedRun): void {
  if (readLocal(folder)?.entries.length === local?.entries.length) cacheRun(folder, local, fetched);
}

/**
 * Asks a second time if that may help. A silent host may have moved to an address that two hosts vouch for. And while the run is active,
 * a host that was read late may have entries that link to none of the others.
 */
async function askUntilSettled(own: OwnFleet, runId: string, cache: CachedRun | null): Promise<Answers> {
  const first = await ask(hostsOfFleet(own, null), runId);
  const copies = textsOf(first);
  const chosen = chooseCopy(copies, cache);
  if (chosen === null) return first;
  const read = chosen.agreeing.length > 1 ? parsePlanFile(chosen.base.plan, "plan.json") : null;
  const { request } = hostsOfFleet(own, read?.ok ? read.value : null);
  const moved = (request.movingHosts ?? []).filter((host) => first.get(host)?.ok === false);
  const isUneven = [...copies].some(([host, text]) => text !== "" && !chosen.agreeing.includes(host));
  const again = await ask({ request, among: [...moved, ...(isUneven ? copies.keys() : [])] }, runId);
  return new Map([...first, ...again]);
}

async function ask({ request, among }: Asked, run: string | null): Promise<Answers> {
  if (among.length === 0) return new Map();
  const asked = await closeAfter(openHosts(request), async (hosts) => ok(await askCopies(among, hosts, run)));
  return asked.ok ? asked.value : new Map(among.map((host) => [host, err(asked.error.message)]));
}

const MOST_REASONS = 3;

function describeSilence(answers: Answers): readonly string[] {
  const silent = [...answers].flatMap(([host, answer]) => (answer.ok ? [] : { host, why: answer.error }));
  const reasons = grouped(silent, ({ why }) => why);
  return (reasons.length > MOST_REASONS ? [silent] : reasons).map((same) =>
    say.silent(
      same.map(({ host }) => host),
      same[0]?.why ?? "",
    ),
  );
}
