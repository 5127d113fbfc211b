import { look } from "../host-client/verbs.js";
import { hostsThat } from "../journal/where-it-stood.js";
import { messages } from "../wording/messages.js";
import { type RunContext, standingOf } from "./context.js";
import { askEach } from "./round.js";
import { stopIfTakenOver } from "./stopped.js";

/**
 * Asks all hosts that are switched by a record whether they still are as they were switched: a daemon may put its old state back, or somebody
 * work on them. A host that does not answer says nothing; the gate and the dead-men see to it.
 *
 * @returns null, or what has changed on the first of them.
 * @throws TakenOver where a host hears another controller of the run instead.
 */
export async function findChange(run: RunContext, record: string): Promise<string | null> {
  const records = standingOf(run).records.filter(({ id }) => id === record);
  const switched = hostsThat(records, (words) => words.get("switch") === "done");
  for (const [host, reply] of await askEach(run, switched, (to) => look(to, record))) {
    stopIfTakenOver(reply);
    if (reply.kind === "refused" && reply.reason?.code !== "busy")
      return messages.notLeftAlone(host, reply.why);
  }
  return null;
}
