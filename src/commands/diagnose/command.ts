import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Command } from "commander";
import type { Failure, Result } from "#model/index.js";
import type { Diagnosis } from "#monitor/diagnose/index.js";
import { renderDiagnosisText, renderJson } from "#output/results/index.js";
import {
  addFormatOptions,
  addHostOptions,
  addOutputFiles,
  addTreeOptions,
  type CommandContext,
  CommandFailure,
  EXIT,
  type FormatOptions,
  type Formats,
  orFail,
  readHostOptions,
  readPrinter,
  type SourceOptions,
  seeEntries,
  usageFailure,
  writeOutputFile,
  writeOutputTree,
} from "#output/terminal/index.js";
import {
  DIAGNOSIS_FILE,
  decodePaste,
  FLEET_FILE,
  type FleetSource,
  inheritApplied,
  isSnapshotFolder,
  loadFleet,
  MAX_PASTE,
  newSnapshotFolder,
  openNetwork,
  say,
} from "#workspace/index.js";
import { diagnose, type Investigation, investigate, type StateSource } from "./diagnose.js";
import { examine } from "./examine.js";
import { type FixOptions, saveFix } from "./save-fix.js";

const FORMATS: Formats<Diagnosis> = { text: renderDiagnosisText, json: renderJson };

interface DiagnoseOptions extends SourceOptions, FixOptions, FormatOptions {
  readonly out?: string;
}

/** Adds the `diagnose` command. */
export function registerDiagnose(program: Command, context: CommandContext): void {
  const command = program
    .command("diagnose")
    .summary("explain an outage, from the hosts or from pasted output")
    .description(
      "Shows the likeliest causes, with evidence and a command to confirm each. Without pasted output or --snapshot, it reads and pings the hosts, and saves the fix as a plan for `apply`. Changes nothing on them, unless you pass --pin-arp. Exits 8 if it finds no cause.",
    )
    .argument("[paste...]", "files or directories with command output; `-` for standard input")
    .option("--fleet <file>", "the fleet file (default: ./pointsman.yaml)")
    .option("--snapshot <dir>", "diagnose this snapshot instead of connecting to hosts");
  addHostOptions(addTreeOptions(command))
    .option("--out <dir>", "a new or empty directory for the snapshot (default: under `snapshots/`)")
    .option("--pin-arp", "reach a lost host by pinning its ARP entry on a neighbour for a moment")
    .option("--fix-out <file>", "save the fix here: its plan as `.json`, or its change file as `.yaml`")
    .option("--way-out <file>", "same as --fix-out");
  addFormatOptions(command, FORMATS)
    .addHelpText("after", EXAMPLES)
    .action((pastes: readonly string[], options: DiagnoseOptions) => runDiagnose(pastes, options, context));
}

async function runDiagnose(
  pastes: readonly string[],
  options: DiagnoseOptions,
  context: CommandContext,
): Promise<void> {
  const print = readPrinter(options, FORMATS, context);
  const result = await explain(pastes, options, context);
  await print(result);
  if (result.causes.length > 0) return;
  seeEntries(["no-cause-is-found"], options, context);
  context.exitWith(EXIT.unknown);
}

function explain(
  pastes: readonly string[],
  options: DiagnoseOptions,
  context: CommandContext,
): Promise<Diagnosis> {
  const [first, ...more] = pastes;
  if (first === undefined) return ofFleet(options, context);
  return more.length === 0 && options.snapshot === undefined && isSnapshotFolder(first)
    ? ofFleet({ ...options, snapshot: first }, context)
    : ofPastes(pastes, options, context);
}

async function ofPastes(
  pastes: readonly string[],
  { fleet, snapshot, tree, out, fixOut, wayOut, lab, sshConfig, pinArp }: DiagnoseOptions,
  context: CommandContext,
): Promise<Diagnosis> {
  if (
    [fleet, snapshot, tree, out, fixOut, wayOut, lab, sshConfig, pinArp].some((given) => given !== undefined)
  )
    throw usageFailure(
      "Pasted output cannot be combined with options for a fleet or snapshot.",
      "Run `pointsman diagnose` once for each. `pointsman report` can show the results together.",
    );
  const paths = pastes.filter((each) => each !== "-");
  return orFail(diagnose(pastes.includes("-") ? { paths, text: await readInput(context) } : { paths }));
}

async function ofFleet(options: DiagnoseOptions, context: CommandContext): Promise<Diagnosis> {
  const { snapshot, fleet, tree = null, nix } = options;
  const filesOf = (file: string): FleetSource => ({ kind: "fleet", file, tree, nix: nix ? "auto" : "never" });
  const given = (directory: string): Result<Investigation, Failure> =>
    fleet === undefined
      ? withOwnFleet(directory, filesOf(FLEET_FILE), context)
      : investigate({ kind: "live", directory, fleet: filesOf(fleet) });
  const result = orFail(
    snapshot === undefined
      ? investigate(await ask(filesOf(nameFleet(fleet)), options, context))
      : given(snapshot),
  );
  const diagnosis = await saveFix(result, options, context);
  // Once the fault is fixed, it is too late to ask for this with `--json`.
  if (snapshot === undefined)
    await writeOutputFile(join(result.source.directory, DIAGNOSIS_FILE), [renderJson(diagnosis)], {
      isPrivate: true,
    });
  return diagnosis;
}

/** A snapshot may come from any fleet. This directory's fleet file is used only if it is readable and lists all the snapshot's hosts. */
function withOwnFleet(
  directory: string,
  fleet: FleetSource,
  { note }: CommandContext,
): Result<Investigation, Failure> {
  const alone = (why?: string): Result<Investigation, Failure> => {
    if (why !== undefined) note(`Ignoring \`${fleet.file}\`. ${why}\n`);
    return investigate({ kind: "snapshot", directory });
  };
  if (!existsSync(fleet.file)) return alone();
  const loaded = loadFleet(fleet.file);
  if (!loaded.ok) return alone(loaded.error.message);
  const known = new Set(loaded.value.fleet.hosts.map(({ id }) => id));
  const { snapshot } = orFail(openNetwork({ kind: "snapshot", directory }));
  const stranger = [...snapshot.hosts.keys()].find((id) => !known.has(id));
  if (stranger !== undefined) return alone(`It does not list \`${stranger}\`, which is in the snapshot.`);
  const result = investigate({ kind: "live", directory, fleet });
  if (!result.ok) return fleet.tree === null ? alone(result.error.message) : result;
  note(`Using \`${fleet.file}\` and the snapshot \`${directory}\`.\n`);
  return result;
}

function nameFleet(named: string | undefined): string {
  if (named !== undefined || existsSync(FLEET_FILE)) return named ?? FLEET_FILE;
  throw usageFailure(
    "Nothing to diagnose: no input was given, and this directory has no `pointsman.yaml`.",
    "Pass a file with command output, `-` to paste it, `--fleet FILE` or `--snapshot DIR`. To create a fleet file, run `pointsman init HOST`.",
  );
}

async function ask(
  fleet: FleetSource,
  options: DiagnoseOptions,
  context: CommandContext,
): Promise<StateSource> {
  const reach = readHostOptions(options, context);
  orFail(loadFleet(fleet.file));
  const directory = options.out ?? newSnapshotFolder(fleet.file, Date.now());
  // Reports an unwritable directory before any host is contacted.
  await writeOutputTree(directory, new Map(), { tree: options.out ?? dirname(fleet.file) });
  const isElsewhere = options.out !== undefined;
  const source = { kind: "live", directory, fleet } as const;
  context.note(
    `Reading and pinging the hosts in \`${fleet.file}\`. Saving the snapshot to \`${directory}\`.\n`,
  );
  orFail(
    await examine({
      source,
      reach,
      applied: inheritApplied(fleet.file, { isElsewhere }),
      readsFiles: !isElsewhere && (fleet.tree ?? null) === null,
      mayPin: options.pinArp === true,
      tell: (what) => context.note(`${what}\n`),
      keep: (files) => addOutputFiles(directory, files),
    }),
  );
  return source;
}

async function readInput({ input, terminal, note }: CommandContext): Promise<string> {
  if (terminal.isInteractive) note("Paste the output, then press Ctrl-D on an empty line.\n");
  const chunks: Uint8Array[] = [];
  let total = 0;
  for await (const chunk of input) {
    chunks.push(chunk);
    total += chunk.length;
    if (total > MAX_PASTE.bytes) throw new CommandFailure(say.pasteTooLong("-", MAX_PASTE));
  }
  return orFail(decodePaste(Buffer.concat(chunks), "-"));
}

const EXAMPLES = `
Examples:
  pointsman diagnose --fleet pointsman.yaml
  pointsman diagnose --fleet pointsman.yaml --snapshot state/ --fix-out fix.json
  pointsman diagnose evidence.txt
  pointsman diagnose outage/
  (ip address; ip route; ip neigh; journalctl -k -n 500) | pointsman diagnose -`;
