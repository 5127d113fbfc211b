import { statSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { renderMeasurement } from "#formats/measured/index.js";
import { isFailed, joinFamilies } from "#monitor/verify/index.js";
import { renderVerifyJson, renderVerifyJUnit, renderVerifyText } from "#output/results/index.js";
import {
  addFormatOptions,
  addHostOptions,
  addSourceOptions,
  type CommandContext,
  EXIT,
  type ExitCode,
  type FormatOptions,
  type Formats,
  type HostOptions,
  orFail,
  readHostOptions,
  readPrinter,
  readSource,
  type SourceOptions,
  seeEntries,
  topicsOfProbes,
  usageFailure,
  writeOutputFile,
} from "#output/terminal/index.js";
import { MEASURED_FILE } from "#workspace/index.js";
import { type VerifyResult, verify } from "./verify.js";

const FORMATS: Formats<VerifyResult> = {
  text: renderVerifyText,
  json: (result) => renderVerifyJson(result, result.measurement.at),
  junit: renderVerifyJUnit,
};

interface VerifyOptions extends SourceOptions, HostOptions, FormatOptions {
  readonly hosts?: string;
  /** False after `--no-tcp`. */
  readonly tcp: boolean;
  readonly out?: string;
}

/** Adds the `verify` command. */
export function registerVerify(program: Command, context: CommandContext): void {
  const command = program
    .command("verify")
    .summary("ping every pair of hosts and compare with the model")
    .description(
      "Probes every address from every host and compares the result with the model. Uses ping, full-size packets if MTUs differ, and the cluster's TCP ports. Changes nothing on hosts.",
    );
  addSourceOptions(command)
    .option("--hosts <names>", "only these hosts (comma-separated)")
    .option("--no-tcp", "skip the cluster's TCP ports, for example if it is stopped");
  addHostOptions(command).option(
    "--out <dir>",
    "save the results in this snapshot directory, as measured.json",
  );
  addFormatOptions(command, FORMATS)
    .addHelpText("after", EXAMPLES)
    .action((options: VerifyOptions) => runVerify(options, context));
}

async function runVerify(options: VerifyOptions, context: CommandContext): Promise<void> {
  const print = readPrinter(options, FORMATS, context);
  const reach = readHostOptions(options, context);
  const keptIn = options.out === undefined ? null : readFolder(options.out);
  const hosts = options.hosts === undefined ? null : readNames(options.hosts);
  const result = orFail(
    await verify({ source: readSource(options, context), reach, hosts, hasPorts: options.tcp }),
  );
  if (keptIn !== null)
    await writeOutputFile(join(keptIn, MEASURED_FILE), renderMeasurement(result.measurement), {
      isPrivate: true,
    });
  context.exitWith(exitCodeOfVerify(result));
  await print(result);
  seeEntries(topicsOfProbes(joinFamilies(result)), options, context);
}

/** A mismatch is definite, so it takes precedence over unmeasured probes. */
function exitCodeOfVerify(result: VerifyResult): ExitCode {
  const { dns = [], components = [] } = result;
  const { counts } = joinFamilies(result);
  if (counts.differs > 0 || dns.some(({ answers }) => !answers) || components.some(isFailed))
    return EXIT.refused;
  return counts["not-measured"] > 0 ? EXIT.unknown : EXIT.done;
}

/** Reports an unwritable path before any host is contacted. */
function readFolder(path: string): string {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return path;
  throw usageFailure(
    "`--out` must be an existing snapshot directory.",
    "Pass the directory that `pointsman collect` wrote.",
    path,
  );
}

function readNames(text: string): readonly string[] {
  const names = text
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
  if (names.length > 0) return names;
  throw usageFailure(
    "`--hosts` is empty.",
    "Pass a comma-separated list, such as `--hosts node-1,node-2`, or omit the option to probe all hosts.",
  );
}

const EXAMPLES = `
Examples:
  pointsman verify
  pointsman verify --hosts node-1,node-2 --no-tcp
  pointsman verify --snapshot state/ --out state/
  pointsman verify --format junit -o verify.xml

Exit codes:
  0  as expected
  3  not as expected
  8  some probes could not run; the rest are as expected`;
