import { existsSync, statSync } from "node:fs";
import { isAbsolute, normalize, resolve } from "node:path";
import type { Command } from "commander";
import { resolveExisting, resolveInside } from "#disk/index.js";
import { tryRead } from "#model/index.js";
import {
  findChangeOfPlan,
  findWorkingState,
  listConfigFiles,
  listSnapshotFiles,
  listSourceFiles,
} from "#workspace/index.js";
import { usageFailure } from "./command-failure.js";
import { isStream } from "./output-file.js";

/** The options that name a file to write. Every other `<file>` is read. */
const OUTPUTS = ["--output", "--runbook", "--witness-script", "--fix-out", "--way-out", "--events"];

interface NamedPath {
  readonly option: string;
  readonly path: string;
}

/** Refuses a command line, before anything runs, if one of its outputs would replace an input or another output. */
export function protectInputs(command: Command): void {
  const named = listNamedPaths(command);
  const outputs = named.filter(({ option }) => OUTPUTS.includes(option));
  const others = named.filter(({ option }) => !OUTPUTS.includes(option));
  for (const { option, path } of outputs) {
    // A path that seems to stay in the working directory must do so.
    if (!isAbsolute(path) && !normalize(path).startsWith("..")) resolveInside(".", path);
    const identity = identify(path);
    if (identity === null) continue;
    const twin = outputs.find((other) => other.option !== option && identify(other.path) === identity);
    if (twin !== undefined)
      throw usageFailure(
        `\`${option}\` and \`${twin.option}\` name the same file.`,
        "Give each its own file.",
        path,
      );
    // Finding all inputs means reading the fleet, which a new file does not need.
    if (!existsSync(path)) continue;
    for (const input of listInputs(command.args, others))
      if (identify(input) === identity)
        throw usageFailure(
          `\`${option}\` would overwrite an input of this command.`,
          "Choose another file. Nothing was written.",
          input,
        );
  }
}

function listNamedPaths(command: Command): readonly NamedPath[] {
  return command.options
    .filter(({ flags }) => /<(?:file|dir)/.test(flags))
    .flatMap((option) => {
      const values: readonly unknown[] = [command.getOptionValue(option.attributeName())].flat();
      return values.flatMap((path) => (typeof path === "string" ? { option: option.long ?? "", path } : []));
    });
}

function listInputs(args: readonly string[], named: readonly NamedPath[]): readonly string[] {
  const pathsOf = (...options: readonly string[]): readonly string[] =>
    named.filter(({ option }) => options.includes(option)).map(({ path }) => path);
  const working = findWorkingState(".");
  const fleets = [...new Set([...pathsOf("--fleet", "--to-fleet"), working.fleet ?? []].flat())];
  const trees = [null, ...pathsOf("--tree", "--from", "--to", "--configuration")];
  const snapshots = [...pathsOf("--snapshot", "--to-snapshot"), working.snapshot?.directory ?? []].flat();
  const ofPlans = [...args, ...pathsOf("--plan")].flatMap((plan) =>
    fleets.flatMap((fleet) => findChangeOfPlan(plan, fleet) ?? []),
  );
  const changes = [...pathsOf("--change"), ...ofPlans];
  return [
    ...args,
    ...named.map(({ path }) => path),
    ...fleets,
    ...fleets.flatMap((fleet) => trees.flatMap((tree) => listConfigFiles(fleet, tree))),
    ...changes,
    ...changes.flatMap(listSourceFiles),
    ...snapshots.flatMap(listSnapshotFiles),
  ];
}

/** The same for all names of one file. null for what is not replaced by writing, such as /dev/null. */
function identify(path: string): string | null {
  const stats = tryRead(() => statSync(path, { bigint: true }));
  if (stats === null) return resolveExisting(resolve(path));
  return stats.isFile() && !isStream(path) ? `${stats.dev}:${stats.ino}` : null;
}
