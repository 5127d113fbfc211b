import { dirname, join, relative } from "node:path";
import type { Command } from "commander";
import { attemptRun } from "#apply/prepare/index.js";
import { fewQuoted } from "#model/text/index.js";
import { wrap } from "#output/results/index.js";
import {
  addReachOptions,
  type CommandContext,
  EXIT,
  findFleet,
  orFail,
  type ReachOptions,
  withKeptSshConfig,
} from "#output/terminal/index.js";
import { loadFleet } from "#workspace/index.js";
import { adoptDrift } from "../checkout/adopt-drift.js";
import { renderSync } from "../checkout/render-sync.js";
import { syncCheckout } from "../checkout/sync.js";
import type { DifferingFile } from "../checkout/sync-files.js";
import { openRun, type RunToFollow } from "../checkout/sync-run.js";
import { refresh } from "../refresh/refresh.js";

/** Adds the `sync` command. */
export function registerSync(program: Command, context: CommandContext): void {
  const command = program
    .command("sync")
    .argument("[run]", "take only the edits of this run")
    .summary("give your checkout what has changed on the hosts")
    .description(
      "Writes the edits of the latest run's change file to your config files, or takes them out after a rollback. Then adopts each file that was changed on a host. Also updates the fleet file and the snapshot. Changes nothing on hosts. Exits 3 if you must edit a file by hand.",
    );
  addReachOptions(command).action(async (name: string | undefined, options: ReachOptions) => {
    const run = await attemptRun(async () => openRun(name, options));
    const synced =
      run.ok || name !== undefined
        ? await followRun(orFail(run), name === undefined, context)
        : await followHosts(options, context);
    await context.print(synced.text || "Nothing to do.\n");
    if (synced.files.some(({ kind }) => kind !== "behind")) context.exitWith(EXIT.refused);
  });
}

interface Synced {
  readonly text: string;
  readonly files: readonly DifferingFile[];
}

async function followRun(run: RunToFollow, adopts: boolean, context: CommandContext): Promise<Synced> {
  const request = { ...run, writes: "all" } as const;
  const result = await syncCheckout(request);
  const snapshot = result.snapshot?.directory ?? null;
  if (!adopts || snapshot === null)
    return { text: renderSync(request, result, "", context.style), files: result.files };
  const adopted = await adopt(run, snapshot, context);
  // The hosts' files say better than an old run what is left to do.
  const files = result.files.filter(({ kind }) => kind !== "edited");
  const text = renderSync(request, { ...result, files }, "", context.style) + adopted.text;
  return { text, files: [...files, ...adopted.files] };
}

async function followHosts(options: ReachOptions, context: CommandContext): Promise<Synced> {
  const reached = withKeptSshConfig({ ...options, fleet: findFleet(options.fleet).file }, context);
  const snapshot = await refresh({ ...reached, followsHosts: true }, context);
  return adopt(
    { fleet: orFail(loadFleet(reached.fleet)).fleet, fleetFile: reached.fleet },
    snapshot,
    context,
  );
}

async function adopt(
  checkout: Pick<RunToFollow, "fleet" | "fleetFile">,
  snapshot: string,
  { style }: CommandContext,
): Promise<Synced> {
  const files = await adoptDrift(checkout, snapshot);
  const lines = Object.entries(ADOPTED).flatMap(([kind, say]) => {
    const paths = files.flatMap((file) =>
      file.kind === kind ? relative(".", join(dirname(checkout.fleetFile), file.path)) : [],
    );
    return paths.length === 0 ? [] : `${wrap(say(fewQuoted(paths)), style)}\n`;
  });
  return { text: lines.join(""), files };
}

const ADOPTED: Readonly<Record<DifferingFile["kind"], (names: string) => string>> = {
  behind: (names) => `Took the hosts' version of ${names}. Review and commit the edits.`,
  hidden: (names) =>
    `Next: Edit ${names} by hand: the host's version has another secret, which is not copied.`,
  edited: (names) =>
    `Next: Merge the hosts' version into ${names} by hand, because that has changed on both sides. Or move your version away, and run \`pointsman sync\` again.`,
};
