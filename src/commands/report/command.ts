import { join, resolve } from "node:path";
import { type Command, Option } from "commander";
import { isAnyPrivate } from "#disk/index.js";
import {
  addSourceOptions,
  type CommandContext,
  gather,
  orFail,
  readSource,
  type SourceOptions,
  stateFolder,
  usageFailure,
} from "#output/terminal/index.js";
import { findWorkingState, type NetworkSource } from "#workspace/index.js";
import { type ReportRequest, report } from "./report.js";

interface ReportOptions
  extends SourceOptions,
    Pick<ReportRequest, "plan" | "diagnosis" | "watch" | "since" | "until" | "notes"> {
  readonly run?: string | true;
  readonly state?: string;
  readonly redact?: string | true;
  readonly brief?: true;
  readonly format?: "markdown" | "html";
  readonly output?: readonly string[];
}

/** Adds the `report` command. */
export function registerReport(program: Command, context: CommandContext): void {
  const command = program
    .command("report")
    .summary("write a report on a fleet, a plan, a run or an outage")
    .description(
      "Writes one report from the given inputs, as Markdown or as an HTML file that works offline. Connects to no host. Without inputs, it reports on the fleet in this directory.",
    );
  addSourceOptions(command)
    .option("--plan <file>", "a plan file")
    .option("--run [run]", "a run's name or directory (default: the latest run)")
    .option("--state <dir>", "where runs are kept (default: as for `apply`)")
    .option("--diagnosis <file>", "the output of `diagnose --json`")
    .option("--watch <file>", "the event log of `watch`")
    .option("--since <time>", "skip watch events before this time, such as 2026-11-23T03:15Z")
    .option("--until <time>", "skip watch events after this time")
    .option("--notes <file>", "your own notes in Markdown: title, timeline, lessons")
    .option("--redact [words]", "hide names, addresses, paths, and these comma-separated words")
    .option("--brief", "leave out the details of a run (default in a terminal)")
    .addOption(
      new Option(
        "--format <format>",
        "the format (default: html for a file that ends in .html, else markdown)",
      ).choices(["markdown", "html"]),
    )
    .option("-o, --output <file>", "write the report to a file; may be repeated", gather)
    .addHelpText("after", EXAMPLES)
    .action((options: ReportOptions) => runReport(options, context));
}

async function runReport(options: ReportOptions, context: CommandContext): Promise<void> {
  const {
    snapshot,
    fleet,
    tree,
    run,
    state: _state,
    redact,
    brief = context.isWatched && options.output === undefined,
    format,
    output = [],
    nix: _,
    ...files
  } = options;
  const inputs = [fleet, files.plan, files.diagnosis, files.watch, files.notes].flatMap((path) =>
    path === undefined ? [] : [resolve(path)],
  );
  const lost = output.find((file) => inputs.includes(resolve(file)));
  if (lost !== undefined)
    throw usageFailure(
      `\`-o\` would overwrite the input file \`${lost}\`.`,
      "Choose a different name for the report.",
    );
  const hasNetwork =
    (snapshot ?? fleet ?? tree) !== undefined ||
    (files.plan ?? run ?? files.diagnosis ?? files.watch) === undefined;
  const network = hasNetwork ? readSource(options, context) : null;
  const made = orFail(
    report({
      ...files,
      ...(network && { network }),
      ...(run !== undefined && { run: nameRun(run, options) }),
      isBrief: brief,
      redacts: redact !== undefined,
      hides: typeof redact === "string" ? redact.split(",").map((word) => word.trim()) : [],
    }),
  );
  const isPrivate = redact === undefined && hasPrivateSource(run, inputs, network);
  if (output.length === 0) await context.print(made[format ?? "markdown"]);
  for (const file of output) await context.print(made[format ?? formatOf(file)], file, { isPrivate });
  context.note(made.warnings.map((warning) => `Warning: ${warning}\n`).join(""));
}

function formatOf(file: string): "html" | "markdown" {
  return /\.html?$/i.test(file) ? "html" : "markdown";
}

/** A journal is always private. */
function hasPrivateSource(
  run: ReportOptions["run"],
  inputs: readonly string[],
  network: NetworkSource | null,
): boolean {
  const state = network !== null && "directory" in network ? [join(network.directory, "wiring.json")] : [];
  return run !== undefined || isAnyPrivate([...inputs, ...state]);
}

const EXAMPLES = `
Examples:
  pointsman report -o fleet.html
  pointsman report --plan plan.json -o change.html -o change.md
  pointsman report --run -o change.html
  pointsman report --diagnosis diagnosis.json --watch events.ndjson --run --notes notes.md -o outage.html
  pointsman report --diagnosis diagnosis.json --redact`;

function nameRun(run: string | true, options: ReportOptions): NonNullable<ReportRequest["run"]> {
  const fleet = options.fleet ?? findWorkingState(".").fleet;
  return {
    name: run === true ? null : run,
    stateFolder: stateFolder(options),
    ...(fleet !== null && { defaultFleetPath: fleet }),
  };
}
