import { setTimeout as sleep } from "node:timers/promises";
import type { WatchClock } from "./ports.js";

/** The clock of this machine. */
export const SYSTEM_CLOCK: WatchClock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  sleep: (ms, signal) => sleep(ms, undefined, { signal }).catch(() => undefined),
};
