import { existsSync, mkdirSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import type { Command } from "commander";
import { readHostProgram } from "#apply/prepare/index.js";
import { sudoersFor } from "#hosts/transport/index.js";
import {
  addHostOptions,
  type CommandContext,
  EXIT,
  type HostOptions,
  keepSshConfig,
  orFail,
  readHostOptions,
  seeEntries,
  topicOfSilence,
  usageFailure,
  writeOutputFile,
} from "#output/terminal/index.js";
import { FLEET_FILE } from "#workspace/index.js";
import { addMeasureOption, keepMeasurement } from "../verify/keep-measurement.js";
import { initFleet } from "./init.js";

interface InitOptions extends HostOptions {
  readonly measure?: true;
  readonly sudoers?: string;
  readonly hostProgram?: true;
  readonly output?: string;
}

/** Adds the verb `init`. */
export function registerInit(program: Command, context: CommandContext): void {
  const command = program
    .command("init")
    .summary("write the fleet file from the hosts, or print the files for sudo")
    .description(
      "Asks hosts over SSH what they are, finds the others of the cluster and their neighbours, and writes here: pointsman.yaml, hosts/ (copies of their network configuration without secrets), change.example.yaml, and a snapshot. Changes nothing on hosts. Run again, it shows what has changed and keeps what you wrote.",
    )
    .argument("[hosts...]", "hosts as ssh takes them (default: those of pointsman.yaml)");
  addMeasureOption(addHostOptions(command))
    .option(
      "--sudoers <user>",
      "only print the file for /etc/sudoers.d that lets this user run the host program, and nothing else",
    )
    .option("--host-program", "only print the program that runs on hosts")
    .option("-o, --output <file>", "write what is printed by these two to a file, complete or not at all")
    .addHelpText("after", EXAMPLES)
    .action((hosts: readonly string[], options: InitOptions) => runInit(hosts, options, context));
}

async function runInit(
  hosts: readonly string[],
  options: InitOptions,
  context: CommandContext,
): Promise<void> {
  const { sudoers, hostProgram: program, output } = options;
  if (sudoers === undefined && program === undefined) return findFleet(hosts, options, context);
  if (sudoers !== undefined && program !== undefined)
    throw usageFailure("Expected `--sudoers USER` or `--host-program`, found both.", "Name one of them.");
  if (hosts.length > 0)
    throw usageFailure(
      `Expected no hosts with \`${program === undefined ? "--sudoers" : "--host-program"}\`, found \`${hosts[0]}\`.`,
      "Leave them out: the text is the same for every host.",
    );
  const text = sudoers === undefined ? readHostProgram().text : sudoersText(sudoers);
  await context.print(text, output);
}

async function findFleet(
  hosts: readonly string[],
  options: InitOptions,
  context: CommandContext,
): Promise<void> {
  if (options.output !== undefined)
    throw usageFailure(
      "Expected `--output` with `--sudoers` or `--host-program`, found it alone.",
      "Leave it out: `init HOST...` writes several files into the working folder.",
    );
  const reach = readHostOptions(options, context);
  const note = (text: string): void => context.note(`${text}\n`);
  const result = orFail(await initFleet({ hosts, folder: ".", reach, now: new Date(), note }));
  // What is kept for a fleet file that was deleted is not for the next one.
  if (options.sshConfig !== undefined || !existsSync(FLEET_FILE))
    keepSshConfig(options.sshConfig ?? null, context);
  for (const [path, text] of result.files) {
    mkdirSync(dirname(path), { recursive: true });
    await writeOutputFile(path, [text]);
  }
  for (const path of result.removed) rmSync(path, { force: true });
  context.exitWith(result.isWhole ? EXIT.done : EXIT.notMeasured);
  await context.print(result.summary);
  const topics = result.silent.map(({ login }) => topicOfSilence(login));
  seeEntries(topics, {}, context);
  if (options.measure === true)
    await keepMeasurement({ directory: result.snapshot, fleet: FLEET_FILE, reach }, context);
}

function sudoersText(user: string): string {
  const text = sudoersFor(user);
  if (text.ok) return text.value;
  throw usageFailure(text.error, "Name the user that ssh logs in as.");
}

const EXAMPLES = `
Examples:
  pointsman init root@node-1
  pointsman init root@node-1 root@router --accept-new-host-keys
  pointsman init
  pointsman init --sudoers ops
  pointsman init --host-program -o pointsman-host

Exit codes:
  0  done   9  a host that was named did not answer, the rest is written; or no host answered`;
