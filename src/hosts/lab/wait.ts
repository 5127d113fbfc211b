import { setTimeout as sleep } from "node:timers/promises";

const POLL_MS = 20;

/** Polls until the condition holds. Returns false on timeout. */
export async function within(
  timeoutMs: number,
  isSo: () => boolean | Promise<boolean>,
  pollMs = POLL_MS,
): Promise<boolean> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    if (await isSo()) return true;
    if (performance.now() >= end) return false;
    await sleep(pollMs);
  }
}

/** Rejects as soon as the signal is aborted. The work itself goes on. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    signal.addEventListener("abort", reject);
    work.finally(() => signal.removeEventListener("abort", reject)).then(resolve, reject);
  });
}
