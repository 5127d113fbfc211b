import { existsSync, readdirSync, rmdirSync } from "node:fs";
import { dirname, relative } from "node:path";
import type { Command } from "commander";
import { readHostProgram } from "#apply/prepare/index.js";
import { removeFile, resolveInside } from "#disk/index.js";
import { sudoersFor } from "#hosts/transport/index.js";
import { breakLines } from "#model/text/index.js";
import {
  addHostOptions,
  addOutputFiles,
  type CommandContext,
  EXIT,
  type HostOptions,
  keepSshConfig,
  markLogin,
  noNixOption,
  orFail,
  readHostOptions,
  seeEntries,
  stateFolder,
  topicOfSilence,
  usageFailure,
  writeOutputFile,
} from "#output/terminal/index.js";
import { FLEET_FILE } from "#workspace/index.js";
import { addMeasureOption, keepMeasurement } from "../verify/keep-measurement.js";
import { closeCopies } from "./close-copies.js";
import { initFleet } from "./init.js";
import { initFromFiles, isFleetOfFiles } from "./init-from-files.js";
import { readInventory } from "./read-inventory.js";
import { renderInitJson } from "./render-init.js";

interface InitOptions extends HostOptions {
  readonly measure?: true;
  readonly files?: true;
  readonly inventory?: string;
  readonly remove?: string;
  readonly json?: true;
  readonly sudoers?: string;
  readonly guarded?: true;
  readonly hostProgram?: true;
  readonly output?: string;
}

/** Adds the `init` command. */
export function registerInit(program: Command, context: CommandContext): void {
  const command = program
    .command("init")
    .summary("discover the hosts and write pointsman.yaml")
    .description(
      "With a host, logs in over SSH and discovers the rest of the cluster and its neighbours. Without hosts, searches the config files below this directory instead, unless pointsman.yaml lists hosts and did not come from such a search. Writes pointsman.yaml, hosts/ (copies of the network config files, without secrets), change.example.yaml and a snapshot. Changes nothing on hosts. If you run it again, it shows what changed and keeps your edits.",
    )
    .argument("[hosts...]", "[user@]host[:port] (default: search the files, or refresh pointsman.yaml)");
  addMeasureOption(addHostOptions(command))
    .option("--files", "search the config files, even if pointsman.yaml did not come from them")
    .option("--inventory <file>", "also log in to the hosts of this Ansible inventory")
    .option("--remove <names>", "remove these hosts from pointsman.yaml (comma-separated)")
    .addOption(noNixOption())
    .option("--json", "print JSON")
    .option("--sudoers <user>", "print a sudoers file that lets this user run only Pointsman's host program")
    .option("--guarded", "with --sudoers: also allow guarded changes, which is full root access")
    .option("--host-program", "print the program that Pointsman runs on hosts")
    .option("-o, --output <file>", "write the output of --sudoers or --host-program to a file")
    .addHelpText("after", EXAMPLES)
    .action((hosts: readonly string[], options: InitOptions) => runInit(hosts, options, context));
}

async function runInit(
  hosts: readonly string[],
  options: InitOptions,
  context: CommandContext,
): Promise<void> {
  const { sudoers, hostProgram: program, output, guarded = false } = options;
  if (options.inventory !== undefined && (options.files ?? sudoers ?? program) !== undefined)
    throw usageFailure(
      "`--inventory` does not work with `--files`, `--sudoers` or `--host-program`.",
      "Pass only one of them.",
    );
  if (guarded && sudoers === undefined)
    throw usageFailure("`--guarded` works only with `--sudoers`.", "Add `--sudoers USER`, or remove it.");
  if (sudoers === undefined && program === undefined) return findFleet(hosts, options, context);
  if (sudoers !== undefined && program !== undefined)
    throw usageFailure("`--sudoers` and `--host-program` cannot be used together.", "Pass only one of them.");
  if (options.json ?? options.files)
    throw usageFailure(
      "`--json` and `--files` do not work with `--sudoers` or `--host-program`.",
      "Remove them.",
    );
  if (hosts.length > 0)
    throw usageFailure(
      `\`${program === undefined ? "--sudoers" : "--host-program"}\` takes no hosts, but \`${hosts[0]}\` was given.`,
      "Remove the hosts. The output is the same for all of them.",
    );
  const text = sudoers === undefined ? readHostProgram().text : sudoersText(sudoers, guarded);
  await context.print(text, output);
}

async function findFleet(
  hosts: readonly string[],
  options: InitOptions,
  context: CommandContext,
): Promise<void> {
  if (options.output !== undefined)
    throw usageFailure(
      "`--output` works only with `--sudoers` or `--host-program`.",
      "Remove it. `pointsman init HOST` writes several files to the current directory.",
    );
  const { inventory } = options;
  if (options.files ?? (hosts.length === 0 && inventory === undefined && isFleetOfFiles(".")))
    return searchFiles(hosts, options, context);
  const reach = readHostOptions(options, context);
  const note = (text: string): void => context.note(`${text}\n`);
  const listed = inventory === undefined ? [] : [...orFail(await readInventory(inventory, note))];
  const names = new Map(listed.map(([name, ssh]) => [ssh, name]));
  const result = orFail(
    await initFleet({
      hosts: [...hosts, ...names.keys()],
      names,
      remove: namesToRemove(options),
      folder: ".",
      reach,
      stateFolder: stateFolder({}),
      now: new Date(),
      note,
    }),
  );
  checkPlaces(result.files);
  keepSettings(options, context);
  markLogin(options);
  const state = new Map<string, string>();
  for (const [path, text] of result.files) {
    if (path.startsWith(`${result.snapshot}/`)) state.set(relative(result.snapshot, path), text);
    else await writeOutputFile(path, [text], { tree: ".", isPrivate: result.privateFiles.includes(path) });
  }
  closeCopies(".", result.privateFiles);
  await addOutputFiles(result.snapshot, state);
  for (const path of result.removed) removeCopy(path);
  context.exitWith(result.isWhole ? EXIT.done : EXIT.notMeasured);
  const fleetText = result.files.get(FLEET_FILE) ?? "";
  await context.print(
    options.json ? renderInitJson({ ...result, fleetText }) : wrapped(result.summary, context),
  );
  const topics = result.silent.map(({ login }) => topicOfSilence(login));
  seeEntries(topics, {}, context);
  if (options.measure === true)
    await keepMeasurement({ directory: result.snapshot, fleet: FLEET_FILE, reach }, context);
}

function namesToRemove({ remove }: InitOptions): readonly string[] {
  return remove?.split(",").map((name) => name.trim()) ?? [];
}

/** A link that leads outside stops `init` before its first file, so that the files never disagree. */
function checkPlaces(files: ReadonlyMap<string, string>): void {
  for (const path of files.keys()) resolveInside(".", path);
}

/** Also removes the directories that this leaves empty. */
function removeCopy(path: string): void {
  removeFile(path, ".");
  for (
    let folder = dirname(path);
    folder !== "." && readdirSync(folder).length === 0;
    folder = dirname(folder)
  )
    rmdirSync(folder);
}

async function searchFiles(
  hosts: readonly string[],
  options: InitOptions,
  context: CommandContext,
): Promise<void> {
  if (hosts.length > 0)
    throw usageFailure(`\`--files\` takes no hosts, but \`${hosts[0]}\` was given.`, "Remove one of them.");
  if (options.measure)
    throw usageFailure(
      "`--measure` needs hosts, but this run only searches files.",
      "Remove it, and run `pointsman verify` afterwards.",
    );
  const result = orFail(initFromFiles(".", namesToRemove(options)));
  checkPlaces(result.files);
  keepSettings(options, context);
  for (const [path, text] of result.files) await writeOutputFile(path, [text], { tree: "." });
  await context.print(options.json ? renderInitJson(result) : wrapped(result.summary, context));
}

/** Settings saved for a deleted fleet file must not apply to the next one. */
function keepSettings({ sshConfig }: InitOptions, context: CommandContext): void {
  if (sshConfig !== undefined || !existsSync(FLEET_FILE)) keepSshConfig(sshConfig ?? null, context);
}

function wrapped(summary: string, { isWatched, style }: CommandContext): string {
  return isWatched ? breakLines(summary, style.columns) : summary;
}

function sudoersText(user: string, allowsGuarded: boolean): string {
  const text = sudoersFor(user, allowsGuarded);
  if (text.ok) return text.value;
  throw usageFailure(text.error, "Pass the name of the SSH user.");
}

const EXAMPLES = `
Examples:
  pointsman init root@node-1
  pointsman init root@node-1 root@router --accept-new-host-keys
  pointsman init
  pointsman init --inventory inventory.ini
  pointsman init --remove node-4
  pointsman init --sudoers ops
  pointsman init --host-program -o pointsman-host

Exit codes:
  0  success, also if a host of pointsman.yaml is down
  9  a host that you named, or one that is up, gave no login; others are saved`;
