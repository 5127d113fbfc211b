import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { JOURNAL, type RecordedRun, readRun, selectRun } from "#apply/prepare/index.js";
import { attempt, type Failure, InputError, need, ok, type Result } from "#model/index.js";
import {
  cutWatch,
  parseDiagnosis,
  parseGateReadings,
  parseNotes,
  parseTime,
  parseWatch,
  type Subjects,
} from "#output/report-page/index.js";
import { parsePlanFile } from "#plan/file/index.js";
import {
  MAX_SNAPSHOT_BYTES,
  type NetworkSource,
  openFolderTree,
  openWholeNetwork,
  readPackageVersion,
  readPlannedTexts,
  readSavedFile,
} from "#workspace/index.js";
import { completeCaveats } from "../show/derive-caveats.js";
import { say } from "./messages.js";

/** What a report is about: one or more of these. */
export interface ReportSubjects {
  readonly network?: NetworkSource;
  /** A plan file. A run includes its own. */
  readonly plan?: string;
  /**
   * `name` is a run in the state directory, or a run's directory or journal. null means the latest run, restricted to the fleet of
   * `defaultFleetPath` if given.
   */
  readonly run?: {
    readonly name: string | null;
    readonly stateFolder: string;
    readonly defaultFleetPath?: string;
  };
  /** A file with what `diagnose --json` printed. */
  readonly diagnosis?: string;
  /** A file of watch events, and the time of interest, such as `2026-11-23T03:15Z`. */
  readonly watch?: string;
  readonly since?: string;
  readonly until?: string;
  /** A Markdown file with the operator's notes. */
  readonly notes?: string;
}

const MIB = 1024 * 1024;

/** Opens the named files. Contacts no host. */
export function readSubjects(named: ReportSubjects): Result<Subjects, Failure> {
  return attempt(() => {
    if ((named.network ?? named.plan ?? named.run ?? named.diagnosis ?? named.watch) === undefined)
      throw new InputError(say.noSubject());
    const { diagnosis, notes } = named;
    const texts = {
      diagnosis:
        diagnosis === undefined
          ? null
          : need(parseDiagnosis(need(readSavedFile(diagnosis, "diagnosis", 16 * MIB)), diagnosis)),
      watch: readWatch(named),
    };
    const run = named.run === undefined ? null : openRun(named.run);
    const plan = readPlan(named.plan, run);
    const network = named.network === undefined ? null : need(openWholeNetwork(named.network));
    const sources = Object.entries({
      ...placesOf(named.network),
      snapshot: network?.directory,
      diagnosis,
      watch: named.watch,
      plan: named.plan,
      "commit before": plan?.plan.commits?.from,
      "commit after": plan?.plan.commits?.to,
      run: run?.folder.path,
      notes,
    });
    return ok({
      ...{ ...texts, network, plan },
      notes: readNotes(notes, texts.diagnosis?.at ?? network?.measurement?.at),
      ...(run === null ? readCheckout(plan, named.network) : {}),
      run:
        run === null
          ? null
          : { program: run.program, entries: run.entries, outcome: run.summary.ended, gates: readGates(run) },
      sources: sources.flatMap(([what, path]) => (path == null ? [] : [{ what, path }])),
    });
  });
}

function readNotes(path: string | undefined, at: string | undefined): Subjects["notes"] {
  if (path === undefined) return null;
  return need(parseNotes(need(readSavedFile(path, "notes file", MIB)), path, at));
}

function readWatch({ watch, since, until }: ReportSubjects): Subjects["watch"] {
  if (watch === undefined && (since ?? until) !== undefined) throw new InputError(say.timeWithoutWatch());
  if (watch === undefined) return null;
  const [sinceMs, untilMs] = [readTime("since", since) ?? -Infinity, readTime("until", until) ?? Infinity];
  const events = cutWatch(
    need(parseWatch(need(readSavedFile(watch, "watch events file", 64 * MIB)), watch)),
    sinceMs,
    untilMs,
  );
  if (events.length === 0 || sinceMs > untilMs) throw new InputError(say.noEventsThen(watch));
  return events;
}

function readTime(option: string, text: string | undefined): number | null {
  if (text === undefined) return null;
  const time = parseTime(text);
  if (time?.rest !== "") throw new InputError(say.noTime(option, text));
  return time.atMs;
}

function openRun({ name, ...where }: NonNullable<ReportSubjects["run"]>): RecordedRun {
  if (name === null || !(name.includes("/") || existsSync(name)))
    return need(readRun(need(selectRun({ ...where, fleetPath: null, run: name }))));
  const path = basename(name) === JOURNAL ? dirname(name) : name;
  need(openFolderTree(path, { wanted: "run directory" }));
  need(readSavedFile(join(path, JOURNAL), "journal", MAX_SNAPSHOT_BYTES));
  return need(readRun({ runId: basename(path), fleet: "", path }));
}

function readPlan(named: string | undefined, run: RecordedRun | null): Subjects["plan"] {
  const kept = run === null ? undefined : join(run.folder.path, "plan.json");
  const path = named ?? (kept !== undefined && existsSync(kept) ? kept : null);
  if (path === null) return null;
  const read = need(
    parsePlanFile(need(readSavedFile(path, "plan file", MAX_SNAPSHOT_BYTES)), path, readPackageVersion()),
  );
  if (!read.isIntact) throw new InputError(say.alteredPlan(path));
  if (run !== null && run.program.planDigest !== read.plan.digest)
    throw new InputError(say.otherPlan(path, run.program.runId));
  return { ...read, plan: completeCaveats(read) };
}

function readCheckout(read: Subjects["plan"], source: NetworkSource | undefined): Pick<Subjects, "checkout"> {
  const fleet = source?.kind === "live" ? source.fleet : source;
  if (read === null || fleet?.kind !== "fleet") return {};
  return { checkout: readPlannedTexts(read.plan, fleet.file, read.before) };
}

/** The journal is authoritative. Without the events file next to it, a failed gate has only its message. */
function readGates({ folder }: RecordedRun): NonNullable<Subjects["run"]>["gates"] {
  const text = readSavedFile(join(folder.path, "events.ndjson"), "watch events file", MAX_SNAPSHOT_BYTES);
  return parseGateReadings(text.ok ? text.value : "");
}

function placesOf(source: NetworkSource | undefined): Readonly<Record<string, string | null>> {
  if (source?.kind === "live") return placesOf(source.fleet);
  return source?.kind === "fleet" ? { fleet: source.file, configuration: source.tree ?? null } : {};
}
