import type { Command } from "commander";
import type { RunStatus } from "#apply/engine/index.js";
import {
  attemptRun,
  type FetchRequest,
  fetchHistory,
  fetchRun,
  readStartNote,
} from "#apply/prepare/index.js";
import {
  renderAudit,
  renderRunList,
  renderRunListJson,
  renderStatus,
  renderStatusJson,
} from "#output/results/index.js";
import {
  addReachOptions,
  type CommandContext,
  orFail,
  type ReachOptions,
  readWantedRun,
  usageFailure,
} from "#output/terminal/index.js";
import { listRunsWith } from "./list-runs.js";
import { runStatus } from "./status.js";

interface StatusOptions extends ReachOptions {
  readonly json?: true;
  readonly audit?: true;
  readonly list?: true;
  /** False after `--no-hosts`. */
  readonly hosts: boolean;
}

/** Adds the `status` command. */
export function registerStatus(program: Command, context: CommandContext): void {
  const command = program
    .command("status")
    .argument("[run]", "a run (default: the latest)")
    .summary("show the state of a run and of its hosts")
    .description(
      "Shows the progress of a run and the rollback timer of each host. Safe to use while the run is active.",
    );
  addReachOptions(command)
    .option("--list", "list the fleet's runs from all machines, newest first")
    .option("--no-hosts", "read only the state directory; connect to no host")
    .option("--audit", "print the journal as a Markdown audit log")
    .option("--json", "print JSON")
    .action((run: string | undefined, options: StatusOptions) => showStatus(run, options, context));
}

async function showStatus(
  run: string | undefined,
  options: StatusOptions,
  context: CommandContext,
): Promise<void> {
  if (options.audit === true && options.json === true)
    throw usageFailure("`--audit` and `--json` cannot be used together.", "Omit one of them.");
  const wanted = readWantedRun(run, options, context);
  if (options.list === true) {
    if (run !== undefined || options.audit === true)
      throw usageFailure("`--list` cannot be used with a run or with `--audit`.", "Omit one of them.");
    return showList(wanted, options, context);
  }
  // The audit needs the journal from the hosts, but not their state.
  const audited =
    options.audit && options.hosts ? orFail(await attemptRun(() => fetchRun(wanted, false))) : null;
  const asksHosts = options.hosts && audited === null;
  const status = orFail(await runStatus({ ...wanted, run: audited?.runId ?? wanted.run, asksHosts }));
  await context.print(render(status, options, context));
}

async function showList(
  wanted: FetchRequest,
  options: StatusOptions,
  context: CommandContext,
): Promise<void> {
  const { runs: history = [], silent = [] } = options.hosts ? await fetchHistory(wanted) : {};
  const runs = orFail(await listRunsWith(wanted, history));
  for (const line of silent) context.note(`Warning: The list may be incomplete. ${line}\n`);
  await context.print(options.json === true ? renderRunListJson(runs) : renderRunList(runs));
}

function render(status: RunStatus, { audit, json }: StatusOptions, context: CommandContext): string {
  if (audit === true) return renderAudit(status.entries, readStartNote({ path: status.folder })?.about);
  return json === true ? renderStatusJson(status) : renderStatus(status, context.style);
}
