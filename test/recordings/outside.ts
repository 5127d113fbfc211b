import { existsSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../repository/root.js";

/** States of nodes that were rebuilt from other people's published rules. They may be beside the checkout, but never in it. */
export const LIVE_STATES = join(ROOT, "..", "shared", "field", "live");

/** Whether `LIVE_STATES` is there. If not, prints that `test` is skipped, and why. */
export function hasLiveStates(test: string): boolean {
  if (existsSync(LIVE_STATES)) return true;
  process.stdout.write(
    `\nSkipped: ${test}. It needs ${LIVE_STATES}, which holds other people's files and so is not in the repository.\n`,
  );
  return false;
}
