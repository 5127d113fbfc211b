import type { RunContext } from "../rounds/context.js";
import { askEach } from "../rounds/round.js";
import type { RunPhase } from "../terms/run-program.js";

/**
 * Has the senders of a phase's probes resolve their neighbours afresh. Cached neighbours and path MTUs would keep traffic to a broken host
 * going for longer than a test lasts. A host that does not answer is left to that test.
 *
 * @param spared the steps whose hosts keep their caches, because their ARP requests would refill those of the others.
 */
export async function forgetNeighbours(
  run: RunContext,
  { expected }: RunPhase,
  spared: RunPhase["steps"] = [],
): Promise<void> {
  const senders = new Set(expected.map(({ from }) => from));
  for (const { host } of spared) senders.delete(host);
  await askEach(run, [...senders], ({ client }) => client.tell(["flush"]));
}
