import { describeReadings } from "#apply/engine/index.js";
import { cellOfPeer, PEERS } from "../../gate-probes/peer-cells.js";
import type { PreflightRule } from "./check.js";
import { fine, notApplicable, warning } from "./finding.js";

/**
 * The plan promises to test these peers, so the operator is told which of them the gates will leave out.
 *
 * @preflightWarning `peers`: The peers in use answer. Skipping the check also skips their probes.
 */
export const peers: PreflightRule = {
  name: PEERS,
  isSkippable: true,
  // A rollback has the probes of its run.
  appliesTo: ["proved", "guarded"],
  sendsProbes: true,
  look: async ({ peersInUse = [], measure }) => {
    if (peersInUse.length === 0) return [notApplicable("No host has peers in use.")];
    const readings = await measure(peersInUse.map(cellOfPeer));
    const silent = readings.filter(({ observed }) => observed !== "delivered");
    if (silent.length === 0) return [fine("The peers in use accept connections.")];
    return [
      warning(
        `The gates leave out peers that do not answer now: ${describeReadings(silent, 3).join("; ")}.`,
        "",
      ),
    ];
  },
};
