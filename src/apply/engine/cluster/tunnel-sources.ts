import { FELIX_RESTART_SECONDS } from "#model/nodes/index.js";
import { askCluster } from "../kubernetes/ask-cluster.js";
import { note, type RunContext } from "../rounds/context.js";
import { keepTrying, type RetryWay } from "../rounds/keep-trying.js";
import { waitUntil } from "../rounds/wait-until.js";
import { listAdmitting } from "../terms/cluster-batch.js";
import { say } from "./messages.js";

const STATES = ["sources-admitting", "sources-admitted", "sources-restored"];

/** A rollback must not wait long for an API that the change may have broken. */
const BACK_SECONDS = 20;

/**
 * Has Calico accept its tunnel from the old and new subnets of the nodes, unless the run has done so already.
 *
 * @returns null, or why that failed.
 */
export async function admitSources(run: RunContext, way: RetryWay): Promise<string | null> {
  const networks = listAdmitting(run.program.phases).flatMap(({ tunnelSources = [] }) => tunnelSources);
  if (networks.length === 0 || lastState(run) === "sources-admitted") return null;
  await note(run, "sources-admitting", networks.join(" "));
  const why = await setSources(run, way, true);
  if (why !== null) return say.notAdmitted(why);
  await note(run, "sources-admitted", say.admitted(networks));
  return null;
}

/** Takes out what the run has added. A failure harms no traffic, so it is only noted. */
export async function restoreSources(run: RunContext, way: RetryWay): Promise<void> {
  if ((lastState(run) ?? "sources-restored") === "sources-restored") return;
  // If this is cut off, a rollback must not take the networks to be admitted.
  await note(run, "sources-admitting", "");
  const why = await setSources(run, way, false);
  if (why === null) await note(run, "sources-restored", say.sourcesRestored());
  else await note(run, "sources-left", say.sourcesLeft(why));
}

function lastState(run: RunContext): string | undefined {
  const notes = run.ports.journal.entries().filter((entry) => entry.kind === "note");
  return notes.findLast(({ what }) => STATES.includes(what))?.what;
}

async function setSources(run: RunContext, way: RetryWay, isOpen: boolean): Promise<string | null> {
  for (const batch of listAdmitting(run.program.phases)) {
    const words = ["admit", ...(isOpen ? (batch.tunnelSources ?? []) : [])];
    const seconds =
      way === "back" ? Math.min(BACK_SECONDS, run.program.policy.healthTimeoutSeconds) : undefined;
    const answer = await keepTrying(run, way, () => askCluster(run, batch, words), seconds);
    if (!answer.ok) return answer.error;
    const restartedMs = run.ports.clock.monotonicMs() + FELIX_RESTART_SECONDS * 1000;
    if (!/^no-felix$/m.test(answer.value))
      await waitUntil(run, restartedMs, { for: say.felixRestarts(), endedBy: [] });
    else if (isOpen) await note(run, "sources-left", say.noFelix());
  }
  return null;
}
