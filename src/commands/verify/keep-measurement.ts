import { join } from "node:path";
import type { Command } from "commander";
import { renderMeasurement } from "#formats/measured/index.js";
import type { CollectReach } from "#hosts/collect/index.js";
import { renderVerifyVerdict } from "#output/results/index.js";
import { type CommandContext, orFail, writeOutputFile } from "#output/terminal/index.js";
import { MEASURED_FILE, type NixUse } from "#workspace/index.js";
import { verify } from "./verify.js";

/** A state that was just written, and how its hosts are reached. */
export interface StateToMeasure {
  readonly directory: string;
  readonly fleet: string;
  readonly reach: CollectReach;
  readonly nix?: NixUse;
}

/** Adds `--measure` to commands that save the state of hosts. */
export function addMeasureOption(command: Command): Command {
  return command.option("--measure", "also run `verify`, and save its results in the snapshot");
}

/** Measures every pair of a state, stores the results with it and gives a one-line summary. `verify` has the details. */
export async function keepMeasurement(
  { directory, fleet, reach, nix = "auto" }: StateToMeasure,
  context: CommandContext,
): Promise<void> {
  const files = { kind: "fleet", file: fleet, tree: null, nix } as const;
  const source = { kind: "live", directory, fleet: files } as const;
  const result = orFail(await verify({ source, reach, hosts: null, hasPorts: true }));
  const path = join(directory, MEASURED_FILE);
  await writeOutputFile(path, renderMeasurement(result.measurement), { isPrivate: true });
  context.note(`Saved the measurement to \`${path}\`. ${renderVerifyVerdict(result)}\n`);
}
