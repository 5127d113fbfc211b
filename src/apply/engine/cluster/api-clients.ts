import { askHost } from "../kubernetes/ask-cluster.js";
import { note, type RunContext } from "../rounds/context.js";
import { waitUntil } from "../rounds/wait-until.js";
import { type BatchSide, onlyAt } from "../terms/cluster-batch.js";
import { say } from "./messages.js";

/** A client that names the address itself is back by then, and can be reported. */
const RECONNECT_MS = 5000;

/**
 * Resets the connections to the API servers that have left their address of one side. Pods that connect while a server starts still
 * follow kube-proxy's old rules, and never close that connection. A server that cannot do it keeps them.
 */
export async function disconnectApiClients(
  run: RunContext,
  left: BatchSide,
  isDue: (address: string) => boolean = () => true,
): Promise<void> {
  const moved = run.program.phases
    .flatMap(({ turns = [] }) => turns)
    .flatMap(({ servers, restarts }) =>
      restarts.filter(({ host }) => servers.some((each) => each.host === host)),
    )
    .flatMap((server) =>
      onlyAt(server, left)
        .filter(isDue)
        .map((address) => ({ server, address })),
    );
  for (const { server, address } of moved) {
    const answer = await askHost(run, server, ["disconnect", address]);
    const count = answer.ok ? Number(/^closed (\d+)/m.exec(answer.value)?.[1] ?? 0) : 0;
    if (count === 0) continue;
    await note(run, "disconnected", say.disconnected(address, count));
    await waitUntil(run, run.ports.clock.monotonicMs() + RECONNECT_MS, {
      for: say.reconnecting(),
      endedBy: [],
    });
  }
}
