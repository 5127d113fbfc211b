import { err, type HostId, ok, type Result } from "#model/index.js";
import type { NoteName } from "../journal/note-fields.js";
import { notesIn } from "../journal/where-it-stood.js";
import { leaveIfWished, note, type RunContext, speakTo } from "../rounds/context.js";
import { stopIfTakenOver } from "../rounds/stopped.js";
import type { ClusterBatch, ClusterUnit } from "../terms/cluster-batch.js";
import { messages } from "./messages.js";
import { type KubeNodes, type KubePod, parseNodes, parsePods } from "./parse-objects.js";

/** The answer of a host without kubectl. */
const ABSENT = "absent";

/** Returns the nodes, or null if no server has kubectl, which is noted once in the journal. A silent server may have it. */
export async function askNodes(
  run: RunContext,
  restartBatch: ClusterBatch,
): Promise<Result<KubeNodes | null, string>> {
  const servers = restartBatch.servers.map(({ host }) => host);
  const noted = notesIn(run.ports.journal.entries(), "no-kubectl");
  if (noted.some((each) => String(each.servers) === String(servers))) return ok(null);
  const answer = await askInTurn(run, restartBatch, ["nodes"]);
  if (answer.ok) return ok(parseNodes(answer.value));
  const isAbsent = answer.error.length > 0 && answer.error.every(([, why]) => why === null);
  if (!isAbsent) return err(messages.noAnswer(answer.error));
  await note(run, "kubernetes-not-measured", messages.noKubectl(servers), { kind: "no-kubectl", servers });
  return ok(null);
}

/** The pods of one namespace, or all. */
export async function askPods(
  run: RunContext,
  restartBatch: ClusterBatch,
  namespace?: string,
): Promise<Result<readonly KubePod[], string>> {
  const answer = await askCluster(
    run,
    restartBatch,
    namespace === undefined ? ["pods"] : ["pods", namespace],
  );
  return answer.ok ? ok(parsePods(answer.value)) : answer;
}

/** The pods of one node or, for null, those that wait for a node. The API server selects them, so the size of the cluster does not matter. */
export async function askPodsOn(
  run: RunContext,
  restartBatch: ClusterBatch,
  node: string | null,
): Promise<Result<readonly KubePod[], string>> {
  const answer = await askCluster(run, restartBatch, node === null ? ["pods-on"] : ["pods-on", node]);
  return answer.ok ? ok(parsePods(answer.value)) : answer;
}

/** Sends a request to one server after the other until one carries it out; each request may be carried out twice. */
export async function askCluster(
  run: RunContext,
  restartBatch: ClusterBatch,
  words: readonly string[],
): Promise<Result<string, string>> {
  const answer = await askInTurn(run, restartBatch, words);
  return answer.ok ? answer : err(messages.noAnswer(answer.error));
}

/** The error has each server with its reason; null: it has no kubectl. */
async function askInTurn(
  run: RunContext,
  restartBatch: ClusterBatch,
  words: readonly string[],
): Promise<Result<string, readonly (readonly [HostId, string | null])[]>> {
  const rank = ({ host }: ClusterUnit): number =>
    (restartBatch.restarts.some((each) => each.host === host) ? 2 : 0) +
    (host === run.cluster.lastServer ? 0 : 1);
  const failures: (readonly [HostId, string | null])[] = [];
  for (const server of restartBatch.servers.toSorted((one, other) => rank(one) - rank(other))) {
    const answer = await askHost(run, server, words);
    if (answer.ok && answer.value.trim() !== ABSENT) {
      run.cluster.lastServer = server.host;
      return answer;
    }
    failures.push([server.host, answer.ok ? null : answer.error]);
  }
  return err(failures);
}

/**
 * Sends one `kube` request to one host.
 *
 * @throws TakenOver if the host now obeys another controller of the run.
 */
export async function askHost(
  run: RunContext,
  { host, unit }: ClusterUnit,
  words: readonly string[],
): Promise<Result<string, string>> {
  leaveIfWished(run);
  const reply = await speakTo(run, host).client.tell(["kube", run.program.runId, unit, ...words]);
  stopIfTakenOver(reply);
  return reply.kind === "done" ? ok(reply.value) : err(reply.why);
}

/** Writes a note unless the journal has the same one. This only spares readers a repetition: no decision depends on it. */
export async function noteOnce(run: RunContext, what: NoteName, detail: string): Promise<void> {
  const notes = run.ports.journal.entries().filter((entry) => entry.kind === "note");
  if (!notes.some((each) => each.what === what && each.detail === detail)) await note(run, what, detail);
}
