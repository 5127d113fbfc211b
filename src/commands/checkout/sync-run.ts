import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { RunReport } from "#apply/engine/index.js";
import {
  type HostsRequest,
  hostsOfRun,
  isCopy,
  readPlanOfRun,
  readRun,
  readStartNote,
  selectRun,
} from "#apply/prepare/index.js";
import { err, type Failure, type Fleet, failure, InputError, ok, type Result } from "#model/index.js";
import { shellQuote } from "#model/text/index.js";
import {
  type CommandContext,
  CommandFailure,
  findKeptSshConfig,
  type ReachOptions,
  readReach,
  readSelection,
  type WatchOptions,
} from "#output/terminal/index.js";
import { loadFleet } from "#workspace/index.js";
import { listLabs } from "../lab/lab.js";
import { renderSync } from "./render-sync.js";
import { type SyncRequest, syncCheckout } from "./sync.js";

/**
 * Follows the report of a run. After a saved plan, config files are written only for `--sync` or at a terminal, because a script may go
 * on to edit them itself. A problem here is a warning: the exit code describes the hosts.
 */
export async function syncAfterRun(
  { runId, outcome }: RunReport,
  options: WatchOptions & { readonly yes?: true },
  context: CommandContext,
  plan: "saved" | "fresh" = "saved",
): Promise<void> {
  if (!["done", "rolled-back"].includes(outcome.kind) || options.sync === false) return;
  const isAttended = context.terminal.isInteractive && options.yes !== true;
  const writes = options.sync ? "all" : isAttended || plan === "fresh" ? "home" : "none";
  const text = await syncRun(runId, { ...options, writes }, context);
  if (options.json === true || options.events === "-") context.note(text);
  else await context.print(text && `\n${text}`);
}

/** Updates the checkout after a run that has ended, and returns what to tell the operator. A problem is printed as a warning. */
export async function syncRun(
  runId: string,
  options: ReachOptions & Pick<WatchOptions, "sync"> & Pick<SyncRequest, "writes">,
  context: CommandContext,
): Promise<string> {
  const given = (["state", "fleet"] as const).flatMap((key) =>
    options[key] ? [`--${key}`, options[key]] : [],
  );
  const command = ["pointsman", "sync", runId, ...given].map((word) => shellQuote(word)).join(" ");
  try {
    const opened = openRun(runId, options);
    if (!opened.ok || (options.sync !== true && (await isOfReplica(opened.value)))) return "";
    context.note("Reading the hosts for a new snapshot.\n");
    const request = { ...opened.value, writes: options.writes };
    return renderSync(request, await syncCheckout(request), command, context.style);
  } catch (error) {
    context.note(
      `Warning: Your checkout was not fully updated. ${describeError(error)}\nNext: Fix this, then run \`${command}\`.\n`,
    );
    return "";
  }
}

function describeError(error: unknown): string {
  return error instanceof CommandFailure || error instanceof InputError ? error.failure.message : `${error}.`;
}

/** A run whose edits a checkout can follow. */
export type RunToFollow = Omit<SyncRequest, "writes">;

/** Opens the named run, or else the latest. Fails unless it has left its hosts at one end of its plan. */
export function openRun(name: string | undefined, options: ReachOptions): Result<RunToFollow, Failure> {
  const selection = readSelection(name, options);
  const folder = selectRun(selection);
  const run = folder.ok ? readRun(folder.value) : folder;
  if (!run.ok) return run;
  const { summary, program } = run.value;
  const refuse = (why: string, hint: string) =>
    err(failure("refused", `Run ${program.runId} ${why}.`, { hint }));
  const outcome = summary.ended?.kind;
  if (outcome !== "done" && outcome !== "rolled-back")
    return refuse("is neither done nor rolled back", "See `pointsman status`.");
  if (isCopy(run.value.folder)) return refuse("was started on another machine", OTHERS_EDITS);
  if (program.policy.persist === "never" || program.phases.length === 0)
    return refuse("wrote no files", "To refresh the snapshot, run `pointsman collect`.");
  const read = readPlanOfRun(run.value.folder);
  if (read === null) return refuse("has lost its copy of the plan", "Run `pointsman init` instead.");
  const fleetFile = options.fleet ?? readStartNote(run.value.folder)?.fleetPath ?? read.plan.fleetFile ?? "";
  const loaded = existsSync(fleetFile) ? loadFleet(fleetFile) : null;
  if (loaded?.ok === false) return loaded;
  if (loaded?.value.fleet.name !== program.fleet)
    return refuse("has no fleet file here", "Pass `--fleet FILE`.");
  const hosts = hostsOfRun(run.value, { ...selection, reach: readReach(options) });
  if (!hosts.ok) return hosts;
  const end = outcome === "done" ? "after" : "before";
  return ok({
    folder: run.value.folder,
    read,
    end,
    hosts: hosts.value.request,
    fleet: loaded.value.fleet,
    fleetFile,
  });
}

async function isOfReplica({ hosts, fleet, fleetFile, read }: RunToFollow): Promise<boolean> {
  // `diagnose` has made the outage of these hosts the newest snapshot.
  if (read.plan.fix !== undefined && read.plan.files.length === 0) return false;
  return isReplica(hosts, fleet, fleetFile);
}

/** A lab's copy of the fleet says nothing about the real hosts. A lab that `init` has discovered is the fleet itself. */
export async function isReplica(
  { reach }: Pick<HostsRequest, "reach">,
  fleet: Fleet,
  fleetFile: string,
): Promise<boolean> {
  if (reach.kind !== "ssh") return fleet.hosts.some(({ ssh }) => ssh !== null);
  if (reach.configFile === null) return false;
  const file = resolve(reach.configFile);
  const labs = findKeptSshConfig(fleetFile)?.file === file ? null : await listLabs();
  return labs?.ok === true && labs.value.some(({ lab }) => lab?.sshConfig === file);
}

/** The advice after a run of another machine. The hosts keep no path or text of a checkout. */
export const OTHERS_EDITS =
  "Pull or revert its commit. To take the hosts' files instead, run `pointsman sync`.";
