import type { Command } from "commander";
import { type CommandContext, gather } from "#output/terminal/index.js";
import { addOptions, buildPlanOptions } from "../plan/plan-options.js";
import { type ReviewOptions, review } from "./review.js";
import { removeOldReview, writeReview } from "./write-review.js";

/** The options of `plan` that need no host, and that leave the choice of the change to `review`. */
const OF_PLAN = [
  "--snapshot",
  "--no-nix",
  "--strategy",
  "--helpers",
  "--guarded",
  "--leave-out",
  "--verbose",
  "--allow-guarded",
];

/** Adds the `review` command. */
export function registerReview(program: Command, context: CommandContext): void {
  const command = program
    .command("review")
    .argument("<base>", "the commit that the pull request is to be merged into")
    .summary("plan what a pull request changes, and write its review")
    .description(
      "Plans the change from a commit to the working files, with the change files that are new or edited. Writes the review and the plans to a directory. Connects to no host. Exits 3 for whatever `plan --strict` refuses.",
    )
    .option("--fleet <file>", "the fleet file (default: ./pointsman.yaml, or a guess from the files)")
    .option("--change <file>", "also plan this change file, before those that are found (repeatable)", gather)
    .option("--from <dir>", "the config files of the base, if they are rendered and not committed")
    .option("--to <dir>", "those of the pull request")
    .option("-o, --output <dir>", "where to write review.md and the plans", "review")
    .optionsGroup("As for `plan`:");
  const shared = Object.values(buildPlanOptions()).flat();
  addOptions(
    command,
    shared.filter(({ long = "" }) => OF_PLAN.includes(long)),
  )
    .option(
      "--accept <name>",
      "waive one objection or loss, by the name that was printed (repeatable)",
      gather,
    )
    .addHelpText("after", EXAMPLES)
    .action(async (base: string, options: ReviewOptions) => {
      removeOldReview(options.output);
      await writeReview(await review(base, options, context), options, context);
    });
}

const EXAMPLES = `
Examples:
  pointsman review origin/main
  pointsman review HEAD^1 --allow-guarded
  pointsman review HEAD^1 --from rendered/old --to rendered/new`;
