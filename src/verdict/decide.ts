import { findOtherHosts, type OpenedChange } from "#simulate/boot/index.js";
import { collectObjections } from "./collect-objections.js";
import { coverRest } from "./cover-rest.js";
import { stopAtLostUses } from "./lost-uses.js";
import { planOtherHosts } from "./plan-other-hosts.js";
import type { DecidedChange, VerdictRequest } from "./request.js";
import { reviewChange } from "./review-change.js";
import { searchChange, searchWithOpenFirewalls } from "./search-change.js";
import { stopAtReloads } from "./settle-plan.js";

/** The verdict on a change, with its plan if there is one. */
export function decide(request: VerdictRequest, opened: OpenedChange): DecidedChange {
  return collectObjections(request, opened, (round, change) =>
    stopAtLostUses(round, runSteps(round, change)),
  );
}

function runSteps(request: VerdictRequest, opened: OpenedChange): DecidedChange {
  const others = findOtherHosts(opened);
  if (others !== null) return planOtherHosts(request, opened, others);
  const change = request.ports.withQuorums(opened);
  const searched = searchWithOpenFirewalls(request, change) ?? searchChange(request, change);
  const reviewed = reviewChange(searched);
  if (reviewed.outcome.kind === "refused" || reviewed.outcome.kind === "impossible")
    return { ...reviewed, file: null };
  const covered = coverRest(searched, reviewed);
  return stopAtReloads(request, change, covered);
}
