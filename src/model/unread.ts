import type { Host } from "./host.js";

/** The code of the issue that marks a host of the fleet whose state was not collected. */
const NO_STATE = "live/no-state";

/** Whether a host was not reached. Its addresses and routes are then what its files say, and nothing about its present state follows from them. */
export function isUnread({ unmodelled }: Host): boolean {
  return unmodelled.some(({ code }) => code === NO_STATE);
}
