import { withoutReplaced } from "#edit/pins/index.js";
import { NOT_READ } from "#model/inputs/index.js";
import {
  comparePackets,
  describeHarmedUses,
  describeLosses,
  refuseLosses,
} from "#plan/differential/index.js";
import { type Caveat, findChangedFiles } from "#plan/file/index.js";
import {
  type NetworkEnds,
  named,
  planIntent,
  type RefusedOutcome,
  refused,
  unproved,
} from "#plan/planner/index.js";
import {
  checkHosts,
  type EvaluatedHosts,
  evaluateHosts,
  refuseMix,
  refuseNotRead,
} from "#plan/review/index.js";
import { listUses } from "#plan/uses/index.js";
import { alignRouters, type OpenedChange, type OtherHosts } from "#simulate/boot/index.js";
import { changesPools } from "./cover-rest.js";
import { weighLooseFiles } from "./loose-files.js";
import { listWaived, type ObjectionRow, raise, UNOPPOSED } from "./objection.js";
import { TO_PODS } from "./objections.js";
import { findRemovedServers } from "./removed-servers.js";
import { type DecidedChange, hasFile, type VerdictRequest } from "./request.js";
import { reviewChange } from "./review-change.js";
import { searchChange } from "./search-change.js";

/** Objections to adding or removing hosts. Some of these rows also find mere doubts. */
const TO_HOSTS: readonly ObjectionRow<EvaluatedHosts & NetworkEnds>[] = [
  /** @accept `needed-host:HOST`: A host is removed that others need. */
  { name: "needed-host", leadsTo: "refused", isCheck: true, find: ({ needed }) => needed },
  { name: "new-errors", leadsTo: "refused", isCheck: true, find: ({ errors }) => errors },
  ...TO_PODS,
  /** @accept `new-member:HOST`: A host is added that may not join its cluster. */
  { name: "new-member", leadsTo: "refused", isCheck: true, find: ({ newMembers }) => newMembers },
  { name: NOT_READ, leadsTo: "refused", isCheck: true, find: refuseNotRead },
  /**
   * @objection `broken-flows`: Working traffic breaks. Fix that, or add an
   * [invariant](troubleshooting.md#the-target-breaks-flows).
   */
  { name: "broken-flows", leadsTo: "refused", find: ({ flows }) => flows },
];

/** @objection `mixed-change`: Hosts are added or removed while others change too. Split the change. */
const MUST_BE_GUARDED = named(
  "mixed-change",
  unproved(
    "The remaining hosts have changes that must be guarded. Plan those apart from adding or removing hosts.",
  ),
);

/** Such a plan has no steps. Its file has the target on both sides: the network after the operator has done the rest. */
export function planOtherHosts(
  request: VerdictRequest,
  whole: OpenedChange,
  change: OtherHosts,
): DecidedChange {
  const { after } = whole;
  const searched = searchChange(request, change.staying);
  const staying = reviewChange(searched);
  const files = weighLooseFiles(request, searched);
  if (hasFile(staying.outcome) && (searched.lines.dns.length + files.loose.size > 0 || changesPools(whole)))
    return { ...staying, outcome: MUST_BE_GUARDED, file: null };
  if (staying.outcome.kind === "unknown" && staying.unmodelledLines.length > 0)
    return { ...staying, file: null };
  const evaluated =
    staying.outcome.kind === "nothing-to-do" ? raiseToHosts(request, change) : raiseToMix(change);
  const result = {
    ...evaluated,
    objections: [...listWaived(staying), ...listWaived(files), ...evaluated.objections],
    caveats: evaluated.caveats.length === 0 ? [] : [...evaluated.caveats, ...staying.caveats],
    change: whole,
    assumptions: after.assumptions,
    unmodelledLines: staying.unmodelledLines,
    wayOut: null,
    badState: null,
  };
  const written = { files: hasFile(staying.outcome) ? findChangedFiles(staying.change) : [], whole };
  const stored = { ...result, change: { ...whole, before: after } };
  return { ...result, file: request.ports.store(stored, written) };
}

type Evaluated = Pick<DecidedChange, "outcome" | "objections" | "checked" | "caveats">;

function raiseToMix(change: OtherHosts): Evaluated {
  return {
    outcome: named("mixed-change", refuseMix(change)),
    objections: [],
    checked: checkHosts(change),
    caveats: [],
  };
}

function raiseToHosts(request: VerdictRequest, change: OtherHosts): Evaluated {
  const hosts = evaluateHosts(change);
  const raised = {
    ...raise(TO_HOSTS, { ...change, ...hosts, ...UNOPPOSED }, request),
    checked: hosts.checked,
  };
  if (!hasFile(raised.outcome)) return { ...raised, caveats: [] };
  const caveats = [...findRemovedServers(request, change), ...hosts.caveats];
  return compareRouters(request, change, { ...raised, caveats });
}

/** Adds what a replaced router does with all other packets than pings: its firewall, its NAT and its routes out of the fleet. */
function compareRouters({ ports }: VerdictRequest, change: OtherHosts, evaluated: Evaluated): Evaluated {
  if (change.replaced.size === 0) return evaluated;
  const ends = alignRouters(change);
  const intent = planIntent(ends);
  const uses = listUses(
    { ...ends, before: ports.place(ends.before) },
    intent,
    withoutReplaced(ends, ports.openScans(change.before)),
  );
  const packets = comparePackets(ends, intent, uses);
  const losses = [
    ...describeHarmedUses({ ...ends, intent, losses: packets.losses }, uses),
    ...describeLosses(packets),
  ];
  const refusal = refuseLosses(packets.losses) ?? refuseCutOff(losses);
  if (refusal !== null) return { ...evaluated, outcome: refusal, caveats: [] };
  return { ...evaluated, caveats: [...evaluated.caveats, ...losses] };
}

/** No gate follows a swap, so a host that loses a whole network, such as the internet, is more than a caveat. */
function refuseCutOff(losses: readonly Caveat[]): RefusedOutcome | null {
  const whole = losses.find(
    ({ kind, packets = [] }) =>
      kind === "loss" &&
      packets.some(
        ({ effect, sender, ports }) => effect === "lost" && sender === "host" && ports === undefined,
      ),
  );
  return whole === undefined
    ? null
    : refused(`${whole.message} If that is intended, add an invariant with \`expect: free\`.`);
}
