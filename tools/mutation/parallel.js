import { availableParallelism, loadavg } from "node:os";
import { setTimeout } from "node:timers/promises";

/**
 * Processes the items with limited concurrency, and finishes when no job is running. On a busy machine only one job takes items.
 *
 * @template Item
 * @param {readonly Item[]} items
 * @param {number} jobs
 * @param {(item: Item) => Promise<void>} work
 */
export async function inParallel(items, jobs, work) {
  const waiting = [...items];
  const workers = Array.from({ length: jobs }, async (_, job) => {
    try {
      while (waiting.length > 0)
        if (job > 0 && (loadavg()[0] ?? 0) > 1.5 * availableParallelism()) await setTimeout(1000);
        else await Promise.all(waiting.splice(0, 1).map((item) => work(item)));
    } finally {
      waiting.length = 0;
    }
  });
  for (const ended of await Promise.allSettled(workers)) if (ended.status === "rejected") throw ended.reason;
}
