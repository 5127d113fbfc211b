import { look } from "../host-client/verbs.js";
import { messages } from "../wording/messages.js";
import { type RunContext, speakTo, standingOf } from "./context.js";
import { stopIfTakenOver } from "./stopped.js";

/**
 * Asks all hosts that are switched by a record whether they still are as they were switched: a daemon may put its old state back, or somebody
 * work on them. A host that does not answer says nothing; the gate and the dead-men see to it.
 *
 * @returns null, or what has changed on the first of them.
 * @throws TakenOver where a host hears another controller of the run instead.
 */
export async function findChange(run: RunContext, record: string): Promise<string | null> {
  const hosts = standingOf(run).records.find(({ id }) => id === record)?.hosts ?? new Map();
  const switched = [...hosts].flatMap(([host, words]) => (words.get("switch") === "done" ? [host] : []));
  const replies = await Promise.all(
    switched.map(async (host) => ({ host, reply: await look(speakTo(run, host), record) })),
  );
  for (const { host, reply } of replies) {
    stopIfTakenOver(reply);
    if (reply.kind === "refused" && reply.reason?.code !== "busy")
      return messages.notLeftAlone(host, reply.why);
  }
  return null;
}
