import { join } from "node:path";
import type { Command } from "commander";
import type { RunStatus } from "#apply/engine/index.js";
import {
  attemptRun,
  type ContinueRequest,
  type FetchRequest,
  fetchRun,
  isCopy,
  withSharedLogins,
} from "#apply/prepare/index.js";
import type { PlanView } from "#output/results/index.js";
import {
  addWatchOptions,
  type CommandContext,
  EXIT,
  exitOfRun,
  orFail,
  printReport,
  RunWatch,
  readWantedRun,
  usageFailure,
  type WatchOptions,
} from "#output/terminal/index.js";
import { readOutline } from "../apply/read-outline.js";
import { addTimeOptions, readTimes, type TimeOptions } from "../apply/time-options.js";
import { OTHERS_EDITS, syncAfterRun } from "../checkout/sync-run.js";
import { runStatus } from "../status/status.js";
import { continueRun as continueHere, RESUMING, type RunDirection, type resume } from "./resume.js";

/** The options for resuming or rolling back a run. */
export interface ContinueOptions extends WatchOptions, TimeOptions {
  readonly repairJournal?: true;
  readonly yes?: true;
  readonly force?: true;
  readonly accept?: readonly string[];
}

/** Adds the `resume` command. */
export function registerResume(program: Command, context: CommandContext): void {
  const command = program
    .command("resume")
    .argument("[run]", "a run (default: the latest)")
    .summary("finish an interrupted run")
    .description(
      "Reads the journal and each host's state, then continues the run. A phase that was being confirmed or rolled back is finished; any other is rolled back and repeated. Works from any clone that can log in to the hosts.",
    )
    .option("-y, --yes", "run as in a script; `resume` needs no confirmation");
  addContinueOptions(command).action((run: string | undefined, options: ContinueOptions) =>
    continueRun({ run, options, direction: RESUMING }, context),
  );
}

/** Adds the options shared by `resume` and `rollback`. */
export function addContinueOptions(command: Command): Command {
  command
    .optionsGroup("Hosts and journals:")
    .option("--repair-journal", "remove an incomplete last line from the journal");
  return addTimeOptions(addWatchOptions(command), "begun");
}

/** A run to continue, and the direction. */
export interface Continuation {
  readonly run: string | undefined;
  readonly options: ContinueOptions;
  readonly direction: RunDirection;
  /** Builds the question to the operator. Missing: there is none. */
  readonly consent?: (watch: RunWatch, plan: PlanView | null) => NonNullable<ContinueRequest["mayRollBack"]>;
}

/** Finds a run, here or on the hosts, and continues it. */
export async function continueRun(
  { run, ...continuation }: Continuation,
  context: CommandContext,
): Promise<void> {
  const wanted = readWantedRun(run, continuation.options, context);
  // A mistake in the options is reported before any login.
  readTimes(continuation.options);
  await withSharedLogins(wanted, async (shared) => {
    const { runId } = orFail(await attemptRun(() => fetchRun(shared, continuation.direction === RESUMING)));
    await continueFoundRun({ ...shared, run: runId }, continuation, context);
  });
}

/** Continues a run and shows its progress. An unreadable journal is reported by the command itself, which may repair it. */
export async function continueFoundRun(
  selection: FetchRequest,
  { options, direction, consent }: Omit<Continuation, "run">,
  context: CommandContext,
): Promise<void> {
  const limits = readTimes(options);
  const found = await runStatus({ ...selection, asksHosts: false });
  const known = found.ok ? found.value : null;
  if (direction === RESUMING) refusePauses(known, context);
  const { plan = null, stages = [] } = known === null ? {} : readOutline(join(known.folder, "plan.json"));
  const watch = new RunWatch(
    options,
    context,
    known && { runId: known.runId, entries: known.entries, stages },
  );
  const request = {
    ...watch.surroundings,
    ...selection,
    limits,
    repairsJournal: options.repairJournal === true,
    isForced: options.force === true,
    accepted: options.accept ?? [],
    ...(consent && { mayRollBack: consent(watch, plan) }),
  };
  const result = await watch.carryOut(() => continueHere(request, direction));
  await selection.logins?.close();
  // Ctrl-C at the question declines the rollback.
  const isCalledOff = consent !== undefined && isInterruptedRefusal(result, watch);
  if (isCalledOff && !result.ok) return context.exitWith(EXIT.interrupted);
  const report = orFail(result);
  await printReport(report, options, context);
  context.exitWith(isCalledOff ? EXIT.interrupted : exitOfRun(report, direction !== RESUMING));
  const isEnded = report.outcome.kind === "done" || report.outcome.kind === "rolled-back";
  if (known === null || !isCopy({ runId: known.runId, fleet: known.program.fleet, path: known.folder }))
    await syncAfterRun(report, options, context);
  else if (isEnded)
    context.note(
      `Your checkout was not changed, because the run was started on another machine. ${OTHERS_EDITS}\n`,
    );
}

function isInterruptedRefusal(result: Awaited<ReturnType<typeof resume>>, watch: RunWatch): boolean {
  return watch.isInterrupted() && (result.ok ? result.value.outcome : result.error).kind === "refused";
}

/** An unattended prompt counts as no, which would roll back the whole run. */
function refusePauses(known: RunStatus | null, { terminal }: CommandContext): void {
  if (known === null || terminal.isInteractive) return;
  const { runId, program, outcome } = known;
  const goesOn = outcome === null || outcome.kind === "left";
  if (!goesOn || !program.policy.pauses) return;
  throw usageFailure(
    `Run ${runId} was started with \`apply --pause\`, which needs a terminal to ask before each host. Nothing was changed.`,
    `Run this in a terminal, or roll back with \`pointsman rollback ${runId} --yes\`.`,
  );
}
