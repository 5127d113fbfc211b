import { resolve } from "node:path";
import { type Command, Option } from "commander";
import {
  type PlanDetails,
  renderGuideRunbook,
  renderNoPlanJson,
  renderNoPlanText,
  renderWitnessScript,
  viewPlan,
  wrap,
} from "#output/results/index.js";
import {
  type CommandContext,
  EXIT,
  noNixOption,
  orFail,
  seeEntries,
  topicOfNoPlan,
  usageFailure,
  withProgress,
} from "#output/terminal/index.js";
import { streamPlanFile, type Ways } from "#plan/file/index.js";
import { settleEnds } from "#plan/planner/index.js";
import { guideToCilium } from "#plan/review/index.js";
import type { PlanResult } from "#verdict/index.js";
import { readPlannedTexts } from "#workspace/index.js";
import { buildRunbook } from "./build-runbook.js";
import {
  type ChangeOptions,
  type EditedChange,
  nixOf,
  printRefusedEdit,
  readChange,
} from "./change-option.js";
import { findDoubts } from "./find-doubts.js";
import { plan } from "./plan.js";
import { findStart, readEnds } from "./plan-ends.js";
import type { PlanRequest } from "./plan-request.js";
import { adviseOnNoPlan, describeNext, printPlan, repeatVerdict } from "./print-plan.js";
import { viewNoPlan } from "./view-no-plan.js";

interface PlanOptions extends ChangeOptions {
  readonly strategy: NonNullable<PlanRequest["strategy"]>;
  readonly helpers: "auto" | "none";
  readonly output?: string;
  readonly runbook?: string;
  readonly witnessScript?: string;
  readonly overrideCheck?: true;
  readonly guarded?: true;
  readonly strict?: true;
  readonly allowGuarded?: true;
  readonly detailedExitcode?: true;
}

/** Adds the `plan` command. */
export function registerPlan(program: Command, context: CommandContext): void {
  program
    .command("plan")
    .summary("plan a change, and prove every intermediate state safe")
    .description(DESCRIPTION)
    .optionsGroup("The current network:")
    .option("--fleet <file>", "the fleet file")
    .option("--from <dir|git:rev>", "the current config files")
    .option("--snapshot <dir>", "the current network, as a snapshot; with --fleet the plan starts from it")
    .addOption(noNixOption())
    .optionsGroup("The desired network:")
    .option("--change <file>", "a change file, instead of --to")
    .option("--to <dir|git:rev>", "the desired config files")
    .option("--to-fleet <file>", "the desired fleet file, if the cabling changes")
    .addOption(ownFleetsOption())
    .option("--to-snapshot <dir>", "the desired network, as a snapshot directory")
    .addOption(loadOption())
    .optionsGroup("What the plan may do:")
    .addOption(
      new Option("--strategy <strategy>", "how much downtime is allowed")
        .choices(["auto", "live", "rolling-stop", "full-stop"])
        .default("auto"),
    )
    .addOption(new Option("--helpers <helpers>", HELPERS).choices(["auto", "none"]).default("auto"))
    .option("--guarded", "try what cannot be proved on one host first, under the rollback timer")
    .option("--leave-out <host>", "change the other hosts without one that is down (repeatable)", addName)
    .option("--override-check", "plan even if a check finds an error in the desired network")
    .optionsGroup("Output:")
    .option("-o, --output <file>", "write the plan file")
    .option("--verbose", "also show the diff, rollback commands, proof details and existing findings")
    .option("--json", "print the plan file, or why there is none, as JSON")
    .option("--runbook <file>", "write the plan as a Markdown runbook, to follow by hand")
    .option(
      "--witness-script <file>",
      "if the change is refused, write a script that reproduces the failure in network namespaces",
    )
    .optionsGroup("Exit code, for CI:")
    .option(
      "--strict",
      "also exit 3 for a guarded plan, a new warning, a possible loss, a hard-coded old address or interface, or an unknown effect on the cluster",
    )
    .option("--allow-guarded", "let a guarded plan pass --strict")
    .option("--detailed-exitcode", "exit 2 if the plan has changes")
    .addHelpText("after", EXAMPLES)
    .action((options: PlanOptions) => runPlan(options, context));
}

function ownFleetsOption(): Option {
  return new Option(
    "--own-fleets",
    "read each of --from and --to with the fleet file that it contains",
  ).conflicts(["change", "toSnapshot"]);
}

function loadOption(): Option {
  return new Option(
    "--load <hosts...>",
    "instead of --to: load the settings that these hosts' config files contain, but that are not active",
  ).conflicts(["change", "from", "to", "toFleet", "ownFleets", "toSnapshot"]);
}

function addName(name: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, name];
}

async function runPlan(given: PlanOptions, context: CommandContext): Promise<void> {
  const options = findStart(given, context);
  const inputs = [options.fleet, options.toFleet, options.change];
  const files = [options.output, options.runbook, options.witnessScript, ...inputs].filter(
    (file) => file !== undefined,
  );
  if (new Set(files.map((file) => resolve(file))).size < files.length) {
    throw usageFailure(
      "The same file is given twice, so an output could overwrite it.",
      "Use a separate file for each of `--fleet`, `--to-fleet`, `--change`, `--output`, `--runbook` and `--witness-script`.",
    );
  }
  const edited = withProgress(context, READING, () => readChange(options));
  if (edited?.result.after === null) return await printRefusedEdit(edited, options, context);
  const result = findPlan(options, edited, context);
  const details = detailsOf(result, edited, options);
  if (result.file === null) {
    await printNoPlan(options, result, details, context);
    await writeCounterexampleScript(options, result, context);
    context.exitWith(EXIT.refused);
    return;
  }
  const isAccepted = chooseExitCode(result, options, context);
  await writeCounterexampleScript(options, result, context);
  if (options.output !== undefined) await context.print(streamPlanFile(result.file), options.output);
  if (options.runbook !== undefined) {
    await context.printExact(buildRunbook(result.file, options.fleet ?? "pointsman.yaml"), options.runbook);
  }
  if (options.json === true) return await context.print(streamPlanFile(result.file));
  const plan = result.file;
  const view = viewPlan(plan, waysOf(result));
  const readTexts = () => readPlannedTexts(plan, options.fleet ?? "pointsman.yaml", result.before.snapshot);
  await printPlan(
    view,
    { ...details, readTexts },
    isAccepted ? describeNext(view, options, context) : FIX_STRICT,
    context,
  );
}

const READING = "Reading the config files";
const FIX_STRICT = "Next:   Fix what --strict refused, then plan again.";

function findPlan(options: PlanOptions, edited: EditedChange | null, context: CommandContext): PlanResult {
  // Notes wait until the progress line is gone.
  const notes: string[] = [];
  try {
    return withProgress(context, READING, (observe) => {
      const request = {
        ...readEnds(options, edited, { ...context, note: (text) => void notes.push(text) }),
        strategy: options.strategy,
        ...(options.helpers === "none" ? { helpers: [] } : {}),
        nix: nixOf(options),
        version: context.version,
        guarded: options.guarded === true,
        overridesChecks: options.overrideCheck === true,
      };
      observe("Checking the current and the desired state");
      return orFail(plan({ ...request, observe }));
    });
  } finally {
    for (const note of new Set(notes)) context.note(note);
  }
}

function detailsOf(
  { checked, caveats }: PlanResult,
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
function waysOf({ outcome: whole, before, after }: PlanResult): Ways {
  const outcome = whole.kind === "guarded" ? whole.proved : whole;
  const [changes, phases] = outcome.kind === "proved" ? [outcome.change.changes, outcome.phases] : [[], []];
  const ends = { before: before.snapshot, after: after.snapshot };
  return { ends, phases, changes: new Map(changes.map((change) => [change.host, change])) };
}

/** Returns false if `--strict` refuses the plan. */
function chooseExitCode(result: PlanResult, options: PlanOptions, context: CommandContext): boolean {
  const doubts = options.strict === true ? findDoubts(result, options.allowGuarded) : [];
  if (doubts.length > 0) {
    context.note(`${doubts.map((doubt) => `Refused by \`--strict\`: ${doubt}\n`).join("")}\n`);
    context.exitWith(EXIT.refused);
  } else if (options.detailedExitcode === true && result.outcome.kind !== "nothing-to-do")
    context.exitWith(EXIT.hasChanges);
  return doubts.length === 0;
}

/** Prints why there is no plan. Other findings for the target follow, since they may be the reason. */
async function printNoPlan(
  options: PlanOptions,
  result: PlanResult,
  details: PlanDetails,
  context: CommandContext,
): Promise<void> {
  const guide = guideToCilium(result.before, result.after);
  const none = { ...viewNoPlan(options, result), ...(guide === null ? {} : { guide }) };
  if (guide !== null && options.runbook !== undefined)
    await context.printExact(renderGuideRunbook(guide), options.runbook);
  if (options.json === true) return await context.print(renderNoPlanJson(none, result.checked));
  const { style } = context;
  const { outcome, before, after, checked } = result;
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
  const next = guide === null ? `\n${wrap(`Next: ${adviseOnNoPlan(none, options)}`, style, 6)}\n` : "";
  await context.print([text, repeatVerdict(text, context), next]);
  seeEntries([topicOfNoPlan(none)], options, context);
}

/** Writes the counterexample script. A plan, or a refusal without a walk, has none, and a note says so. */
async function writeCounterexampleScript(
  { witnessScript: file }: PlanOptions,
  { badState }: PlanResult,
  context: CommandContext,
): Promise<void> {
  if (file === undefined) return;
  const script = badState === null ? null : renderWitnessScript(badState);
  if (script?.ok === true) return await context.printExact(script.value, file);
  const why = script === null ? "no state with a failing flow was found" : script.error;
  context.note(`No counterexample script was written to \`${file}\`: ${why}.\n`);
}

const HELPERS = "allow temporary addresses, routes or settings if no order is safe without them";

const DESCRIPTION =
  "Checks the desired network, orders the change in phases, and proves every intermediate state safe. By default, plans your uncommitted edits. Changes nothing on hosts. Exits 3 if the change is refused or no safe order was found.";

const EXAMPLES = `
Examples:
  pointsman plan -o plan.json
  pointsman plan --change change.yaml -o plan.json
  pointsman plan --change change.yaml --leave-out node-4 -o plan.json
  pointsman plan --from before --to after
  pointsman plan --from git:HEAD --to . -o plan.json --runbook runbook.md
  pointsman plan --fleet old.yaml --from old --to-fleet new.yaml --to new
  pointsman plan --snapshot before/ --to-snapshot after/ --json`;
