import { resolve } from "node:path";
import type { Failure } from "#model/index.js";
import {
  type PlanDetails,
  type PlanView,
  renderGuideRunbook,
  renderNoPlanJson,
  renderNoPlanText,
  renderWitnessScript,
  viewPlan,
  wrap,
} from "#output/results/index.js";
import {
  type CommandContext,
  CommandFailure,
  EXIT,
  orFail,
  seeEntries,
  topicOfNoPlan,
  usageFailure,
  withProgress,
} from "#output/terminal/index.js";
import type { PlanFile, Ways } from "#plan/file/index.js";
import { settleEnds } from "#plan/planner/index.js";
import { guideToCilium } from "#plan/review/index.js";
import type { DecidedChange } from "#verdict/index.js";
import { readPlannedTexts } from "#workspace/index.js";
import { doubtChangeFiles } from "./change-files.js";
import { type EditedChange, nixOf, printRefusedEdit, readChange } from "./change-option.js";
import { findDoubts } from "./find-doubts.js";
import { withoutFormerNodes } from "./former-nodes.js";
import { warnOfIdleNames } from "./idle-names.js";
import { findOutdated, noteOtherFiles } from "./outdated.js";
import { planOpened } from "./plan.js";
import { findStart, readEnds } from "./plan-ends.js";
import type { PlanOptions } from "./plan-options.js";
import { noteOldOutputs, writeOutputs } from "./plan-outputs.js";
import { adviseOnNoPlan, printPlan, repeatVerdict } from "./print-plan.js";
import { refreshStart } from "./refresh-start.js";
import { type Attendance, settleWithOperator } from "./settle-with-operator.js";
import { viewNoPlan } from "./view-no-plan.js";

/** A plan that was found, and written to the files that the options name. */
export interface MadePlan {
  readonly file: PlanFile;
  readonly result: DecidedChange;
  readonly ways: Ways;
  /** With the inputs that were found by default. */
  readonly options: PlanOptions;
  /** False if `--strict` refuses it. The exit code is then set. */
  readonly isAccepted: boolean;
  /** Set if its start is known to differ from the hosts. */
  readonly outdated: Failure | null;
  readonly view: () => PlanView;
  readonly details: PlanDetails;
  /** Prints its text, and `next` as the last line. */
  readonly print: (next: string | null, context: CommandContext) => Promise<void>;
}

/** `hasBoots`: the plan is for a run that ends with trial boots. */
type GivenOptions = PlanOptions & Attendance & Pick<PlanView, "hasBoots">;

/** Plans as the options say. If there is no plan, prints why, sets the exit code and returns null. */
export async function makePlan(given: GivenOptions, context: CommandContext): Promise<MadePlan | null> {
  refuseSameFile(given);
  const removeOldOutputs = noteOldOutputs(given, context);
  let made: MadePlan | null = null;
  try {
    made = await planAndWrite(given, context);
    return made;
  } finally {
    if (made === null) removeOldOutputs();
  }
}

async function planAndWrite(given: GivenOptions, context: CommandContext): Promise<MadePlan | null> {
  const options = withoutFormerNodes(await chooseStart(given, context), context);
  const known = { ...options, isSnapshotNamed: given.snapshot !== undefined };
  const stale = findOutdated(known);
  noteOtherFiles(options, context);
  const edited = blaming(stale, () => withProgress(context, READING, () => readChange(options)));
  if (edited?.result.after === null) {
    await printRefusedEdit(edited, options, context);
    return null;
  }
  const first = blaming(stale, () => findPlan(options, edited, context));
  const again = (more: Partial<PlanOptions>): DecidedChange =>
    findPlan({ ...options, ...more }, edited, { ...context, note: () => undefined });
  // Objections to an outdated start may be none to the hosts.
  const { mayAccept: _, ...unasked } = given;
  const result = await settleWithOperator(first, stale === null ? given : unasked, again);
  const details = detailsOf(result, edited, options);
  const { file } = result;
  if (file === null) {
    warnOfIdleNames(result, options, context);
    await printNoPlan(options, result, { details, stale }, context);
    await writeCounterexampleScript(options, result, context);
    context.exitWith(EXIT.refused);
    return null;
  }
  const isIdle = file.result === "nothing-to-do";
  const outdated = stale === null || isIdle ? stale : findOutdated(known, file);
  if (options.refresh && outdated !== null && !isIdle) throw new CommandFailure(outdated);
  if (options.refresh && stale !== null && outdated === null) context.note(`Warning: ${stale.message}\n`);
  const isAccepted = passesStrict(result, options, context);
  await writeCounterexampleScript(options, result, context);
  const fleet = options.fleet ?? "pointsman.yaml";
  await writeOutputs(file, options, context);
  const ways = waysOf(result);
  const view = () => ({ ...viewPlan(file, ways), hasBoots: given.hasBoots === true });
  const readTexts = () => readPlannedTexts(file, fleet, result.change.before.snapshot);
  const print: MadePlan["print"] = (next, to) => printPlan(view(), { ...details, readTexts }, next, to);
  return { file, result, ways, options, isAccepted, outdated, view, details, print };
}

async function chooseStart(given: PlanOptions, context: CommandContext): Promise<PlanOptions> {
  return findStart(given.refresh ? await refreshStart(given, context) : given, context);
}

/** A refusal for an outdated start may advise undoing what the hosts rightly have, so that is cleared up first. */
function blaming<T>(stale: Failure | null, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (stale === null || !(error instanceof CommandFailure) || error.failure.kind !== "refused") throw error;
    throw new CommandFailure({ ...error.failure, hint: adviseOnStale(stale, error.failure.hint) });
  }
}

function adviseOnStale(stale: Failure | null, advice: string): string {
  return stale === null ? advice : `${stale.message} ${stale.hint} If that is not the cause: ${advice}`;
}

function refuseSameFile({ fleet, toFleet, change, output, runbook, witnessScript }: PlanOptions): void {
  const files = [output, runbook, witnessScript, fleet, toFleet, change].filter((file) => file !== undefined);
  if (new Set(files.map((file) => resolve(file))).size < files.length) {
    throw usageFailure(
      "The same file is given twice, so an output could overwrite it.",
      "Use a separate file for each of `--fleet`, `--to-fleet`, `--change`, `--output`, `--runbook` and `--witness-script`.",
    );
  }
}

const READING = "Reading the config files";

function findPlan(options: PlanOptions, edited: EditedChange | null, context: CommandContext): DecidedChange {
  // Notes wait until the progress line is gone.
  const notes: string[] = [];
  try {
    return withProgress(context, READING, (observe) => {
      const quiet = { ...context, note: (text: string) => void notes.push(text) };
      const { change, inputs } = readEnds(options, edited, quiet);
      const setup = {
        inputs,
        strategy: options.strategy,
        ...(options.helpers === "none" ? { helpers: [] } : {}),
        nix: nixOf(options),
        version: context.version,
        guarded: options.guarded === true,
        accepted: options.accept ?? [],
      };
      observe("Checking the current and the desired state");
      return orFail(planOpened(change, { ...setup, observe }));
    });
  } finally {
    for (const note of new Set(notes)) context.note(note);
  }
}

function detailsOf(
  { checked, caveats }: DecidedChange,
  edited: EditedChange | null,
  { verbose }: PlanOptions,
): PlanDetails {
  const added = new Set(checked.newFindings);
  return {
    isVerbose: verbose === true,
    notes:
      (verbose ? edited?.view : edited?.result)?.notes.filter(
        (note) => !caveats.some(({ message }) => message === note),
      ) ?? [],
    existing: checked.findings.filter((each) => !added.has(each)),
    measured: checked.measured,
  };
}

/** The planner has every stage already, so the file need not be replayed. */
function waysOf({ outcome: whole, change: { before, after } }: DecidedChange): Ways {
  const outcome = whole.kind === "guarded" ? whole.proved : whole;
  const [changes, phases] = outcome.kind === "proved" ? [outcome.change.changes, outcome.phases] : [[], []];
  const ends = { before: before.snapshot, after: after.snapshot };
  return { ends, phases, changes: new Map(changes.map((change) => [change.host, change])) };
}

/** If `--strict` refuses the plan, says why and sets the exit code. */
function passesStrict(result: DecidedChange, options: PlanOptions, context: CommandContext): boolean {
  const doubts =
    options.strict === true
      ? [...doubtChangeFiles(options), ...findDoubts(result, options.allowGuarded)]
      : [];
  if (doubts.length > 0) {
    context.note(`${doubts.map((doubt) => `Refused by \`--strict\`: ${doubt}\n`).join("")}\n`);
    context.exitWith(EXIT.refused);
  }
  return doubts.length === 0;
}

/** Prints why there is no plan. Other findings for the target follow, since they may be the reason. */
async function printNoPlan(
  options: PlanOptions,
  result: DecidedChange,
  { details, stale }: { readonly details: PlanDetails; readonly stale: Failure | null },
  context: CommandContext,
): Promise<void> {
  const { before, after } = result.change;
  const guide = guideToCilium(before, after);
  const none = { ...viewNoPlan(options, result), ...(guide === null ? {} : { guide }) };
  if (guide !== null && options.runbook !== undefined)
    await context.printExact(renderGuideRunbook(guide), options.runbook);
  if (options.json === true) return await context.print(renderNoPlanJson(none, result.checked));
  const { style } = context;
  const { outcome, checked } = result;
  const change = {
    ...settleEnds({ before: before.snapshot, after: after.snapshot }),
    placeOf: after.placeOf,
    configurations: after.configurations,
    ...(outcome.kind === "refused" && { labels: outcome.labels, reloaded: outcome.reloaded }),
  };
  const text = renderNoPlanText(none, style, {
    ...details,
    change,
    network: after,
    added: checked.newFindings,
  });
  const advice = adviseOnStale(stale, adviseOnNoPlan(none, options));
  const next = guide === null ? `\n${wrap(`Next: ${advice}`, style, 6)}\n` : "";
  await context.print([text, repeatVerdict(text, context), next]);
  seeEntries([topicOfNoPlan(none)], options, context);
}

/** Writes the counterexample script. A plan, or a refusal without a walk, has none, and a note says so. */
async function writeCounterexampleScript(
  { witnessScript: file }: PlanOptions,
  { badState }: DecidedChange,
  context: CommandContext,
): Promise<void> {
  if (file === undefined) return;
  const script = badState === null ? null : renderWitnessScript(badState);
  if (script?.ok === true) return await context.printExact(script.value, file);
  const why = script === null ? "no state with a failing flow was found" : script.error;
  context.note(`No counterexample script was written to \`${file}\`: ${why}.\n`);
}
