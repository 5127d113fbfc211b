import type { Command } from "commander";
import type { HostId, Source } from "#model/index.js";
import {
  countFindings,
  renderCheckJson,
  renderCheckJUnit,
  renderCheckMarkdown,
  renderCheckSarif,
  renderCheckText,
} from "#output/results/index.js";
import {
  addFormatOptions,
  addRefreshOptions,
  addSourceOptions,
  type CommandContext,
  EXIT,
  type FormatOptions,
  type Formats,
  orFail,
  type RefreshChoice,
  readPrinter,
  readSource,
  type SourceOptions,
  seeEntries,
  withProgress,
} from "#output/terminal/index.js";
import type { Network } from "#simulate/boot/index.js";
import { openNetwork } from "#workspace/index.js";
import { type Check, checkNetwork } from "./check.js";
import { readHostsFirst } from "./read-first.js";

const FORMATS: Formats<Check & { readonly network: Network; readonly isVerbose: boolean }> = {
  text: (result, style) => renderCheckText(result, style, result.isVerbose),
  json: renderCheckJson,
  sarif: (result, _, { version }) =>
    renderCheckSarif(result, {
      version,
      rules: result.rules,
      defaultSource: (host) => sourceOfHost(result.network, host),
    }),
  junit: (result) => renderCheckJUnit(result, result.rules),
  markdown: renderCheckMarkdown,
};
interface CheckOptions extends SourceOptions, FormatOptions, RefreshChoice {
  readonly verbose?: true;
}

/** Adds the `check` command. */
export function registerCheck(program: Command, context: CommandContext): void {
  const command = program
    .command("check")
    .summary("find problems in the network, and suggest fixes")
    .description(
      "Runs all checks on the network, and compares the hosts with your checkout. Exits 3 if it finds an error, such as drift, or else 8 if a host or an input could not be checked.",
    );
  addFormatOptions(addRefreshOptions(addSourceOptions(command)), FORMATS)
    .option("--verbose", "show every finding in full, with its evidence, and all assumptions")
    .addHelpText("after", EXAMPLES)
    .action((options: CheckOptions) => runCheck(options, context));
}

async function runCheck(options: CheckOptions, context: CommandContext): Promise<void> {
  const print = readPrinter(options, FORMATS, context);
  const source = readSource(await readHostsFirst(options, context), context, "live/no-files");
  const result = withProgress(context, "Checking the network and testing fixes", () => {
    const network = orFail(openNetwork(source));
    return { ...checkNetwork(network), network, isVerbose: options.verbose === true };
  });
  await print(result);
  if (countFindings(result.findings).error > 0) {
    seeEntries(["a-check-finds-an-error"], options, context);
    context.exitWith(EXIT.refused);
  } else if (result.unchecked.length > 0) context.exitWith(EXIT.unknown);
}

/** The host's entry in the fleet file, or else one of its snapshot files. Without either, that of another host. */
function sourceOfHost({ fleet, snapshot, issues, placeOf }: Network, host: HostId | null): Source {
  const places = [
    ...(fleet?.hosts ?? []),
    ...[...snapshot.hosts.values()].map(({ id, links }) => ({ id, source: links[0]?.source ?? null })),
    ...issues.map(({ source }) => ({ id: undefined, source })),
  ].filter(({ source }) => source !== null);
  const place = places.find(({ id }) => id === host) ?? places[0];
  return placeOf(place?.source ?? { file: "wiring.json", line: 1, column: 1 });
}

const EXAMPLES = `
Examples:
  pointsman check --refresh
  pointsman check --snapshot state/
  pointsman check --fleet pointsman.yaml --tree before
  pointsman check --fleet pointsman.yaml --format sarif -o findings.sarif`;
