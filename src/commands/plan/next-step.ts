import { dirname, join } from "node:path";
import { foreseeRefusal, readRun, selectRuns } from "#apply/prepare/index.js";
import { isFoundInFiles } from "#hosts/discover/index.js";
import { type Failure, loginsOf, tryRead } from "#model/index.js";
import { wrap } from "#output/results/index.js";
import { type CommandContext, stateFolder } from "#output/terminal/index.js";
import { FLEET_FILE, readNamedFile } from "#workspace/index.js";
import type { MadePlan } from "./make-plan.js";
import { say } from "./messages.js";
import type { PlanOptions } from "./plan-options.js";
import { describeNext, needsRunbook } from "./print-plan.js";

/** The last line of a new plan: `apply`, unless that is known to fail. null if there is nothing to do. */
export function describeNextStep(made: MadePlan, context: CommandContext): string | null {
  if (!made.isAccepted) return "Next:   Fix what --strict refused, then plan again.";
  const obstacle = made.outdated ?? findObstacle(made);
  if (obstacle === null) return describeNext(made.view(), made.options, context);
  return wrap(`Next:   ${obstacle.message} ${obstacle.hint}`, context.style, 8);
}

function findObstacle(made: MadePlan): Failure | null {
  const { file, ways, result, options } = made;
  if (file.result === "nothing-to-do" || options.runbook !== undefined || needsRunbook(file)) return null;
  return (
    findMissingLogins(made) ??
    findUnfinishedRun(options) ??
    foreseeRefusal(file, ways, result.change.before.fleet)
  );
}

/** `init` has found these hosts in files, and none of them has ever been reached. */
function findMissingLogins({ options: { fleet: file, snapshot }, result }: MadePlan): Failure | null {
  const { fleet } = result.change.before;
  if (file === undefined || snapshot !== undefined || fleet === null) return null;
  const text = readNamedFile(join(dirname(file), FLEET_FILE), "fleet file");
  if (!text.ok || !isFoundInFiles(text.value)) return null;
  const logins = loginsOf(fleet).filter((host) => host !== fleet.operator);
  const missing = fleet.hosts.filter(({ id, ssh }) => ssh === null && logins.includes(id));
  return missing.length === 0 ? null : say.noLogins(missing.map(({ id }) => id));
}

/** A refresh has asked the hosts, which know better. The state directory need not be readable for a plan. */
function findUnfinishedRun(options: PlanOptions): Failure | null {
  const { fleet, refresh } = options;
  if (fleet === undefined || refresh === true) return null;
  return tryRead(() => {
    const runs = selectRuns({ stateFolder: stateFolder(options), fleetPath: fleet, run: null });
    const last = runs.ok ? runs.value.at(-1) : undefined;
    const run = last && readRun(last);
    return run?.ok && run.value.summary.canResume ? say.unfinished(run.value.folder.runId) : null;
  });
}
