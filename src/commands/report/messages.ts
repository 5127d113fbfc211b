import { type Failure, fails } from "#model/index.js";
import { quoted } from "#model/text/index.js";
import type { PlanFile } from "#plan/file/index.js";

type Ends = Pick<PlanFile, "from" | "to">;

export const say = {
  noSubject: fails("usage", () => ({
    message: "Expected something to report on, found nothing.",
    hint: "Name a network, a plan, a run, a diagnosis or the events of a watch.",
  })),
  alteredPlan: fails("altered", (path: string) => ({
    message: "Expected a plan file that fits its digest, found one that was changed.",
    where: path,
    topic: "a-plan-file-does-not-hold",
    hint: "Make the plan again with `pointsman plan -o FILE`.",
  })),
  otherPlan: fails("usage", (path: string, run: string) => ({
    message: `Expected the plan of run \`${run}\`, found another one.`,
    where: path,
    hint: "Leave `--plan` out: the folder of a run has its plan.",
  })),
  noTime: fails("usage", (option: string, found: string) => ({
    message: `Expected a day, a time and its zone after \`--${option}\`, found \`${found}\`.`,
    hint: "Write it as `2026-11-23T03:15Z` or `2026-11-23T04:15+01:00`.",
  })),
  timeWithoutWatch: fails("usage", () => ({
    message: "Expected `--since` and `--until` together with `--watch`, found no watch.",
    hint: "Leave them out: they choose among the events of a watch.",
  })),
  noEventsThen: fails("usage", (path: string) => ({
    message: "Expected events of the watch in that time, found none.",
    where: path,
    hint: "Widen `--since` and `--until`, and mind their zone.",
  })),
  noCheckout: ({ message }: Failure, plan: Ends): string =>
    `The report has no diffs: the files of the plan were not found. ${message} ${whereTextsAre(plan)}`,
  noDiffs: (paths: readonly string[], plan: Ends): string =>
    `The report has no diff of ${quoted(paths, 1)}: the checkout does not have both texts of the plan. ${whereTextsAre(plan)}`,
  otherTree: (paths: readonly string[], { from, to }: Ends): string =>
    `The network in the report is at neither end of the plan: its tree has another text of ${quoted(paths, 1)}. Name \`${from}\` with \`--tree\`, or make the plan to \`${to}\` again.`,
};

function whereTextsAre({ from, to }: Ends): string {
  return `Diffs come from \`${from}\` and \`${to}\`, not from \`--tree\`: run \`report\` in the checkout that the plan was made from, or make the plan again.`;
}
