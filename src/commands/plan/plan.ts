import { findRunbookOnly } from "#apply/prepare/index.js";
import { maskForReview } from "#formats/secrets/index.js";
import { attempt, type Failure, need, ok, type Result } from "#model/index.js";
import { diffLines } from "#output/results/index.js";
import { foreseeObjects } from "#plan/guarded/index.js";
import {
  alignIpv6,
  cableSpareNics,
  fromLibraryEnds,
  type Network,
  type OpenedChange,
  toLibraryEnds,
  wholeNetwork,
} from "#simulate/boot/index.js";
import { type DecidedChange, decide, type PlanResult, type VerdictPorts } from "#verdict/index.js";
import {
  holdHosts,
  openScans,
  openWholeNetwork,
  withOtherInputs,
  withPodNetworksAtEnds,
  withQuorums,
} from "#workspace/index.js";
import { nixUseOf, type PlanRequest } from "./plan-request.js";
import { fileOf, namingOf } from "./store-plan.js";

/** Reads both networks, checks the target, finds and proves a plan, and builds the plan file. */
export function plan(request: PlanRequest, mask = maskForReview): Result<PlanResult, Failure> {
  const from = openWholeNetwork(request.from);
  if (!from.ok) return from;
  const to = openWholeNetwork(request.to);
  if (!to.ok) return to;
  const given = alignIpv6(cableSpareNics(fromLibraryEnds({ before: from.value, after: to.value })));
  return attempt(() => {
    const open = (network: Network): Network => need(wholeNetwork(ok(withOtherInputs(network))));
    const read = { ...given, before: open(given.before), after: open(given.after) };
    const opened = foreseeObjects(withPodNetworksAtEnds(read));
    return ok(toPlanResult(decide({ ...request, ports: buildPorts(request, opened, mask) }, opened)));
  });
}

function toPlanResult({ change, whole, ...result }: DecidedChange): PlanResult {
  return { ...result, ...toLibraryEnds(change), ...(whole && { target: toLibraryEnds(whole).after }) };
}

function buildPorts(request: PlanRequest, change: OpenedChange, mask: typeof maskForReview): VerdictPorts {
  const { place, reword } = namingOf(request, change);
  return {
    openScans,
    withQuorums,
    display: { diffLines, mask },
    findRunbookOnly,
    holdHosts: (ends, hosts) => {
      const held = holdHosts(ends, hosts, nixUseOf(request));
      return held.ok ? ok(withPodNetworksAtEnds(held.value)) : held;
    },
    place,
    reword,
    store: (result, parts) => fileOf(request, result, parts),
  };
}
