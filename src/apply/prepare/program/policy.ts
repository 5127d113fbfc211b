import type { RunPolicy } from "#apply/engine/index.js";

/** The default policy; the deadline is computed from the budget of the phases. */
export const DEFAULT_POLICY: Omit<RunPolicy, "deadlineSeconds"> = {
  onFailure: "revert-all",
  order: "lock-step",
  pauses: false,
  awaitsConfirmation: false,
  persist: "on-confirm",
  confirmMarginSeconds: 15,
  requestTimeoutMs: 15_000,
  healthTimeoutSeconds: 300,
  logWatchSeconds: 0,
};

/** How long a guarded activation may take by default, unless it restarts a node. */
export const ACTIVATION_SECONDS = 60;

/** The logs after an outage are full of it, whether the fix worked or not. */
export const FIX_POLICY: Partial<RunPolicy> = { logWatchSeconds: 0 };
