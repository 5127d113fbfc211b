import type { Snapshot } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import type { FailedFlow } from "./flow-cause.js";

/**
 * The first advice to give if flows end at a next hop that no host owns: it is silent only in the model, and may well be up. Otherwise
 * null.
 */
export function adviseOnStranger(snapshot: Snapshot, failed: readonly FailedFlow[]): string | null {
  const address = failed
    .map(({ drop }) => drop.unanswered ?? "")
    .find((asked) => {
      const ip = parseIp(asked);
      return ip !== null && topologyOf(snapshot).ownersOf(ip).length === 0;
    });
  if (address === undefined) return null;
  return `No known host has \`${address}\`, so it does not reply in the simulation. The real network was not tested. If it exists, add it with \`pointsman init root@${address}\`, or as a \`device\` in the fleet file if you cannot log in to it.`;
}
