import { type Command, Option } from "commander";
import {
  type EditView,
  renderDiff,
  renderEditJson,
  renderEditText,
  renderRefusal,
} from "#output/results/index.js";
import {
  type CommandContext,
  EXIT,
  findFleet,
  noNixOption,
  orFail,
  seeEntries,
  usageFailure,
} from "#output/terminal/index.js";
import { edit, loadSnapshot } from "#workspace/index.js";
import { editView, patchView } from "./edit-view.js";
import { writeEditedCopy } from "./write-copy.js";
import { describeWritten, writeInPlace } from "./write-in-place.js";

interface EditOptions {
  readonly fleet?: string;
  readonly from?: string;
  readonly snapshot?: string;
  readonly change: string;
  readonly diff?: true;
  readonly write?: true;
  readonly rulesOnly?: true;
  readonly json?: true;
  readonly output?: string;
  /** False after `--no-nix`. */
  readonly nix: boolean;
}

/** Adds the `edit` command. */
export function registerEdit(program: Command, context: CommandContext): void {
  program
    .command("edit")
    .summary("show or make the edits that a change file needs")
    .description(
      "Shows a change file as a diff of your config files, and checks that the edits change nothing else. Writes files only with --write or --output. Exits 3 if an edit is refused.",
    )
    .option("--fleet <file>", "the fleet file (default: ./pointsman.yaml)")
    .option("--from <dir|git:rev>", "the current config files (default: the fleet file's directory)")
    .requiredOption("--change <file>", "the change file")
    .option("--snapshot <dir>", "the snapshot that `plan` gets, for MAC addresses and unused NICs")
    .option("--diff", "print only the diff, for `git apply` or `patch -p1`")
    .addOption(
      new Option("--write", "make the edits in your config files, for a commit").conflicts([
        "diff",
        "output",
      ]),
    )
    .option("--rules-only", "only edit the firewall rules that must be loaded before the change")
    .option("--json", "print JSON")
    .option("-o, --output <dir>", "write the edited config files to a new directory, for `plan --to`")
    .addOption(noNixOption())
    .addHelpText("after", EXAMPLES)
    .action((options: EditOptions) => runEdit(options, context));
}

async function runEdit(options: EditOptions, context: CommandContext): Promise<void> {
  const { change, output } = options;
  const from = options.from ?? null;
  checkOptions(options);
  const nix = options.nix ? "auto" : "never";
  const { file, snapshot: newest, taken } = findFleet(options.fleet);
  const snapshot = options.snapshot ?? newest;
  if (taken !== null && snapshot === newest) context.note(`${taken}\n`);
  const live =
    snapshot === null ? {} : { live: orFail(loadSnapshot(snapshot)).snapshot, directory: snapshot };
  const result = orFail(
    edit({
      from: { kind: "fleet", file, tree: from, nix },
      change,
      ...live,
      isRulesOnly: options.rulesOnly === true,
    }),
  );
  const isRefused = result.refusals.length > 0;
  if (output !== undefined) await writeEditedCopy(output, result, { fleetFile: file, from });
  if (options.write === true) await writeInPlace(result, { fleetFile: file, from });
  const view = (options.diff === true ? patchView : editView)(result, { from: from ?? file, change });
  await printEdits(view, options, context);
  if (options.write === true) context.note(describeWritten(result, change));
  for (const { name, cluster, group } of result.details.missedNodes)
    context.note(
      `Warning: The edits for \`${group}\` miss \`${name}\`, which is a node of \`${cluster}\` but not listed as one in the fleet file. Run \`pointsman init HOST\` with its SSH destination to add it, and edit again.\n`,
    );
  if (!isRefused) return;
  if (output !== undefined)
    context.note(`Nothing was written to \`${output}\`, because an edit was refused.\n`);
  seeEntries(["an-edit-is-refused"], options, context);
  context.exitWith(EXIT.refused);
}

function checkOptions({ diff, json, write, from }: EditOptions): void {
  if (diff === true && json === true)
    throw usageFailure("`--diff` and `--json` cannot be used together.", "Remove one of them.");
  if (write === true && from?.startsWith("git:"))
    throw usageFailure("`--write` cannot edit a commit.", "Remove `--from`, or name a directory.");
}

async function printEdits(view: EditView, options: EditOptions, context: CommandContext): Promise<void> {
  if (options.json === true) return context.print(renderEditJson(view));
  if (options.diff !== true) return context.print(renderEditText(view, context.style));
  await context.printExact(renderDiff(view.files));
  for (const refusal of view.refusals) context.note(`${renderRefusal(refusal)}\n`);
}

const EXAMPLES = `
Examples:
  pointsman edit --change change.yaml
  pointsman edit --change change.yaml --write
  pointsman edit --from git:HEAD --change change.yaml -o after`;
