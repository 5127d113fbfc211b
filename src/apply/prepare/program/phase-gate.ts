import type { ClusterTurn, RunPhase } from "#apply/engine/index.js";

/** The cloud controller of k3s writes a node's address once a minute, and kube-proxy may then end the unit once more. */
const AFTER_RESTART_SECONDS = 240;

/** While a member of a tight cluster stands still the quorum has no spare: the gate agrees as often, and neither waits nor hopes for long. */
const TIGHT = { settleSeconds: 1, timeoutSeconds: 30 };

/** The gate of a plan's phase as a run keeps it. */
export function fitGate(
  gate: RunPhase["gate"],
  { turns, stopsTightMember }: { readonly turns: readonly ClusterTurn[]; readonly stopsTightMember: boolean },
): RunPhase["gate"] {
  if (turns.some(({ restarts }) => restarts.length > 0))
    return { ...gate, timeoutSeconds: Math.max(gate.timeoutSeconds, AFTER_RESTART_SECONDS) };
  if (!stopsTightMember) return gate;
  return {
    consecutive: gate.consecutive,
    settleSeconds: Math.min(gate.settleSeconds, TIGHT.settleSeconds),
    timeoutSeconds: Math.min(gate.timeoutSeconds, TIGHT.timeoutSeconds),
  };
}
