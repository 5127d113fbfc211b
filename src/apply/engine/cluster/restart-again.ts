import { factsOfService, type HostId } from "#model/index.js";
import { hostsThat, notesIn } from "../journal/where-it-stood.js";
import { askHost } from "../kubernetes/ask-cluster.js";
import { note, type RunContext, standingOf } from "../rounds/context.js";
import { waitForAll } from "../rounds/keep-trying.js";
import { type BatchSide, type ClusterBatch, isMove, type NodeRestart } from "../terms/cluster-batch.js";
import type { RunPhase } from "../terms/run-program.js";
import { inspectBatches } from "./inspect-batches.js";
import { say } from "./messages.js";

/** Why a second restart is not done. */
export interface RestartTrouble {
  readonly why: string;
  /** If not, the cluster was not healthy enough for it. */
  readonly wasTried: boolean;
}

/**
 * Restarts the moved nodes of a distribution that `restartsTwice`, once the cluster shows their addresses of that side: servers one by one,
 * then the agents. Their network policies are off until then, so neither a stop nor an abort ends it. Finished work is not repeated.
 */
export async function restartAgain(
  run: RunContext,
  batches: readonly ClusterBatch[],
  side: BatchSide,
): Promise<RestartTrouble | null> {
  for (const batch of batches.flatMap((each) => splitDue(run, each, side))) {
    const hosts = batch.restarts.map(({ host }) => host);
    const settle = (): Promise<string | null> =>
      waitForAll(run, "back", () => inspectBatches(run, { turns: [batch] }, side));
    const ill = await settle();
    if (ill !== null) return { why: say.notRestartedAgain(hosts, ill), wasTried: false };
    await note(run, "restarting-again", say.restartingAgain(hosts));
    const down = (await restartUnits(run, batch)) ?? (await settle());
    if (down !== null) return { why: say.notRestartedAgain(hosts, down), wasTried: true };
    await note(run, "restarted-again", say.restartedAgain(hosts), { kind: "restarted-again", hosts, side });
  }
  return null;
}

/**
 * The batches for `restartAgain` after the rollback of a phase. A node whose link had its old MTU only for its first restart waits until
 * phase 1 is rolled back, or flannel would read the new MTU again.
 */
export function batchesAfterRollback(
  phases: readonly RunPhase[],
  { number, turns = [] }: RunPhase,
): readonly ClusterBatch[] {
  const steps = phases.flatMap((phase) => phase.steps);
  const waits = ({ host }: NodeRestart): boolean =>
    steps.some(
      (step) => step.host === host && step.revert.some(([first, , link]) => first === "node-restart" && link),
    );
  const all = number === 1 ? phases.flatMap((phase) => phase.turns ?? []) : [];
  return turns.map((batch) => {
    const own = all.filter(({ servers }) => servers[0]?.host === batch.servers[0]?.host);
    const late = own.flatMap(({ restarts }) => restarts).filter(waits);
    return { ...batch, restarts: [...batch.restarts.filter((each) => !waits(each)), ...late] };
  });
}

function splitDue(run: RunContext, batch: ClusterBatch, side: BatchSide): readonly ClusterBatch[] {
  const done = notesIn(run.ports.journal.entries(), "restarted-again").flatMap((each) =>
    each.side === side ? each.hosts : [],
  );
  const due = batch.restarts
    .filter((each) => isMove(each) && factsOfService(each.unit).restartsTwice)
    .filter(({ host }) => !done.includes(host) && (side === "after" || hasBegunMove(run, host)));
  const servers = due.filter(({ host }) => batch.servers.some((server) => server.host === host));
  return [...servers.map((each) => [each]), due.filter((each) => !servers.includes(each))]
    .filter((restarts) => restarts.length > 0)
    .map((restarts) => ({ ...batch, restarts }));
}

/** Under `full-stop` a move belongs to no single phase. */
function hasBegunMove(run: RunContext, host: HostId): boolean {
  const moving = run.program.phases.find(({ turns = [] }) =>
    turns.some(({ restarts }) => restarts.some((each) => each.host === host && isMove(each))),
  );
  const records = standingOf(run).records.filter(
    ({ phase }) => moving === undefined || phase === moving.number,
  );
  return hostsThat(records, (words) => words.has("switch")).includes(host);
}

/** Each request names the start that it ends, so it may be repeated. */
function restartUnits(run: RunContext, { restarts }: ClusterBatch): Promise<string | null> {
  const starts = new Map<HostId, string>();
  const restart = async (node: NodeRestart): Promise<readonly string[]> => {
    const old = starts.get(node.host);
    const answer = await askHost(run, node, old === undefined ? ["started"] : ["restart", old]);
    if (!answer.ok) return [say.notAsked(node.host, answer.error)];
    const start = /^started (\w+)/m.exec(answer.value)?.[1];
    if (start === undefined || start === old) return [say.notStarted(node.host)];
    if (old !== undefined) return [];
    starts.set(node.host, start);
    return restart(node);
  };
  return waitForAll(run, "back", async () => (await Promise.all(restarts.map(restart))).flat());
}
