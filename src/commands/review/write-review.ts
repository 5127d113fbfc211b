import { existsSync, readdirSync } from "node:fs";
import { join, normalize } from "node:path";
import { isAnyPrivate, removeFile, writeFile } from "#disk/index.js";
import { memoized, tryRead } from "#model/index.js";
import { shellQuote } from "#model/text/index.js";
import {
  buildPage,
  buildReviewPage,
  type ReviewedPart,
  renderHtml,
  renderMarkdown,
} from "#output/report-page/index.js";
import { listUnreadFiles, wrap } from "#output/results/index.js";
import { type CommandContext, EXIT, orFail } from "#output/terminal/index.js";
import { FLEET_FILE, readPlannedTexts } from "#workspace/index.js";
import type { MadePlan } from "../plan/make-plan.js";
import { writeOutputs } from "../plan/plan-outputs.js";
import { needsRunbook, printPlan } from "../plan/print-plan.js";
import { readSubjects } from "../report/read-subjects.js";
import { listWarnings } from "./list-warnings.js";
import type { Review, ReviewOptions } from "./review.js";

const OWN_FILES = /^(?:review\.md|plan(?:-\d+)?\.(?:json|html))$/;

/** Removes the files of an earlier review, which the next step could take for the new one. */
export function removeOldReview(folder: string): void {
  for (const name of tryRead(() => readdirSync(folder)) ?? [])
    if (OWN_FILES.test(name)) removeFile(join(folder, name), folder);
}

/** Writes the review and its plans to the output directory, prints them and sets the exit code. */
export async function writeReview(
  review: Review,
  { output }: ReviewOptions,
  context: CommandContext,
): Promise<void> {
  // With this file, the directory can never be committed by mistake.
  if (!existsSync(output)) writeFile(join(output, ".gitignore"), "*\n", { tree: output });
  const names = review.parts.map((_, index) => join(output, index === 0 ? "plan" : `plan-${index + 1}`));
  const code = review.parts.at(-1)?.code ?? EXIT.done;
  const parts: ReviewedPart[] = [];
  for (const [index, { change, made, doubts, text }] of review.parts.entries()) {
    const page = made && (await savePlan(made, names[index] ?? "", context));
    parts.push({
      change,
      page,
      doubts,
      text,
      notes: made?.details.notes ?? [],
      report: `${names[index]}.html`,
    });
  }
  const { unplanned, unread, fleets } = review;
  const commands = code === EXIT.done && fleets?.state !== "guessed" ? listCommands(review, names) : [];
  const warnings = listWarnings(fleets, unplanned);
  const page = buildReviewPage({ isPassed: code === EXIT.done, parts, warnings, unread, commands });
  const place = { isPrivate: isAnyPrivate(names.map((name) => `${name}.json`)) };
  await context.print(renderMarkdown(page), join(output, "review.md"), place);
  await printParts(review, context);
  const last = [
    ...listUnreadFiles(unread === undefined ? {} : { unreadFiles: unread }, context.style),
    ...warnings.map((warning) => wrap(`Warning: ${warning}`, context.style)),
    `This change ${code === EXIT.done ? "passes" : "does not pass"}. The review is \`${join(output, "review.md")}\`.`,
    ...(commands.length === 0 ? [] : [["After the merge:", ...commands].join("\n  ")]),
  ];
  await context.print(`${last.join("\n\n")}\n`);
  context.exitWith(code);
}

async function savePlan(made: MadePlan, name: string, context: CommandContext) {
  const { file, options } = made;
  const plan = `${name}.json`;
  // The review lists them once, without the change files that it has planned.
  const { unreadFiles: _, ...stored } = file;
  await writeOutputs(stored, { ...options, output: plan }, context);
  const texts = readTexts(made);
  const page = buildPage({ ...orFail(readSubjects({ plan })), ...(texts && { checkout: texts }) });
  await context.print(renderHtml(page), `${name}.html`, { isPrivate: isAnyPrivate([plan]) });
  return page;
}

/** null for a later plan, which starts from edits that the checkout does not have yet. It makes a change file's edits again. */
const readTexts = memoized(
  ({ file, options, result }: MadePlan): ReturnType<typeof readPlannedTexts> | null => {
    if (options.standIns?.from.texts !== undefined) return null;
    const texts = readPlannedTexts(file, options.fleet ?? FLEET_FILE, result.change.before.snapshot);
    return texts.ok ? texts : null;
  },
);

/** A change file's edits are in the checkout only after `--sync`, and the next plan starts from them. */
function listCommands({ parts, fleets }: Review, names: readonly string[]): readonly string[] {
  const file = normalize(fleets?.file ?? FLEET_FILE);
  const fleet = file === FLEET_FILE ? [] : ["--fleet", file];
  return parts.flatMap(({ made, change }, index) => {
    if (made === null || made.file.result === "nothing-to-do") return [];
    const plan = `${names[index]}.json`;
    const words = needsRunbook(made.file)
      ? ["show", plan, ...fleet, "--runbook"]
      : ["apply", plan, ...fleet, "--digest", made.file.digest, ...(change === null ? [] : ["--sync"])];
    return ["pointsman", ...words].map(shellQuote).join(" ");
  });
}

async function printParts({ parts }: Review, context: CommandContext): Promise<void> {
  for (const { change, made, doubts, text } of parts) {
    if (change !== null || parts.length > 1)
      await context.print(
        `${context.style.bold(change === null ? "The config files:" : `The change file \`${change}\`:`)}\n`,
      );
    await context.print([...doubts.map((doubt) => `${wrap(`Refused: ${doubt}`, context.style)}\n\n`), text]);
    if (made !== null) {
      const { unreadFiles: _, ...view } = made.view();
      const texts = readTexts(made);
      await printPlan(view, { ...made.details, ...(texts && { readTexts: () => texts }) }, null, context);
    }
    await context.print("\n");
  }
}
