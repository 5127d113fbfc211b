import {
  comparePackets,
  findInterruptions,
  guardPhase,
  isCertainLoss,
  listWatchedIn,
  type PacketComparison,
  refuseLosses,
} from "#plan/differential/index.js";
import {
  avoidFailedStarts,
  type BrokenFlow,
  type DifferingFlow,
  findPlan,
  findUnforwarded,
  keepFilters,
  type NetworkEnds,
  named,
  newWorkBudget,
  type PhaseGuard,
  type PlanIntent,
  type PlanOutcome,
  refused,
  type WorkBudget,
} from "#plan/planner/index.js";
import type { Strategy, TemporaryKind } from "#plan/search/index.js";
import { listUses, type Use } from "#plan/uses/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";

/** What a search may do, and what is known of the running network. */
interface OrderOptions {
  /** `auto`, the default, picks the least disruptive strategy that can be proved, but never `full-stop`. */
  readonly strategy?: Strategy | "auto";
  /** The kinds of temporary settings allowed if no order is safe. Defaults to all. */
  readonly helpers?: readonly TemporaryKind[];
  /** Defaults to what the two networks show, without the scans of other programs' files. */
  readonly uses?: readonly Use[];
  /** The flows whose measurement differs from the simulation. */
  readonly measured?: readonly DifferingFlow[];
  readonly observe?: (what: string) => void;
}

/** An order or the reason why there is none, with what the change does to all packets. */
export interface SafeOrder {
  readonly outcome: PlanOutcome;
  readonly packets: PacketComparison;
}

const STRATEGIES: readonly Strategy[] = ["live", "rolling-stop", "full-stop"];

const NO_PACKETS: PacketComparison = { losses: [], watched: [], watchedApart: () => [], isComplete: true };

const UNFORWARDED = {
  kind: "refused",
  name: "unforwarded",
  why: "The new router may not forward everything that the old one does. If it does, list those networks under the device's `routes` in the fleet file. A change file can also list them under `routers`.",
  findings: [],
} as const;

/**
 * Searches for an order that keeps the planner's flows and all that is in use. The classes of packets beyond those flows are tried on the
 * order that it finds. Only if one fails in between is the search repeated with them.
 */
export function findSafeOrder(ends: OpenedChange, stated: PlanIntent, options: OrderOptions = {}): SafeOrder {
  const intent = { ...stated, budget: newWorkBudget() };
  const { outcome, packets } = weighPackets(planFlows(ends, intent, options), ends, intent, options.uses);
  if (outcome.kind !== "proved") return { outcome, packets };
  const interrupted = findInterruptions(outcome, listWatchedIn(packets, outcome.phases), intent);
  if (interrupted.length === 0) return { outcome, packets };
  const watched = listWatchedIn(packets, null);
  const again = planFlows(ends, intent, { ...options, strategy: outcome.strategy }, guardPhase(watched));
  if (again.kind === "proved" && findInterruptions(again, watched, intent).length === 0)
    return { outcome: again, packets };
  return {
    outcome: refuseLosses(interrupted) ?? outcome,
    packets: { ...packets, losses: [...packets.losses, ...interrupted] },
  };
}

/** A certain loss of traffic in use is a refusal, whatever else is unknown. No command changes the firewalls. */
export function weighPackets(
  outcome: PlanOutcome,
  ends: OpenedChange,
  intent: PlanIntent,
  uses?: readonly Use[],
): SafeOrder {
  if (outcome.kind === "refused" || outcome.kind === "impossible" || outcome.kind === "nothing-to-do")
    return { outcome, packets: NO_PACKETS };
  const packets = compareTarget(ends, intent, uses ?? listUses(ends, intent));
  return { outcome: refuseLosses(packets.losses) ?? outcome, packets };
}

/** What the target does to all packets, under the present firewall rules. */
export function compareTarget(
  { before, after }: NetworkEnds,
  intent: PlanIntent,
  uses: readonly Use[],
): PacketComparison {
  const snapshot = keepFilters(before.snapshot, after.snapshot);
  return comparePackets({ before, after: { ...after, snapshot } }, intent, uses);
}

/** The flows for which an order is refused although they may well keep working: it takes them another way, or interrupts them. */
export function listDoubtedFlows(
  { before, after }: NetworkEnds,
  { invariants }: PlanIntent,
  { outcome, packets }: SafeOrder,
): readonly BrokenFlow[] {
  if (outcome.kind !== "refused") return [];
  const unsure = refuseLosses(packets.losses.filter((loss) => !isCertainLoss(loss)));
  return unsure?.broken ?? findUnforwarded(before, after, invariants);
}

function planFlows(
  { before, after }: NetworkEnds,
  intent: PlanIntent & { readonly budget: WorkBudget },
  { strategy = "auto", helpers, measured = [], observe }: OrderOptions,
  guard?: PhaseGuard,
): PlanOutcome {
  const unforwarded = findUnforwarded(before, after, intent.invariants);
  if (unforwarded.length > 0) return { ...UNFORWARDED, broken: unforwarded };
  const planBy = (strategies: readonly Strategy[]): PlanOutcome =>
    findPlan({
      ...intent,
      strategies,
      measured,
      guard,
      before: before.snapshot,
      after: after.snapshot,
      ...(helpers === undefined ? {} : { helpers }),
      observe: (proofs, walks) =>
        observe?.(`Searching for a safe order: ${proofs} phases tried, ${walks} packets simulated`),
    });
  const files = { before: before.configurations, after: after.configurations };
  if (strategy !== "auto") return avoidFailedStarts(planBy, [strategy], files);
  const outcome = avoidFailedStarts(planBy, STRATEGIES, files);
  return outcome.kind === "proved" && outcome.strategy === "full-stop" ? refuseFullStop(outcome) : outcome;
}

/**
 * Nobody gets an outage without asking for it. The plan with the cluster stopped was searched only so that the advice is tested.
 *
 * @objection `needs-full-stop`: The whole cluster would have to stop. Split the change, or pass `--strategy full-stop`.
 */
function refuseFullStop({ tried }: Extract<PlanOutcome, { kind: "proved" }>): PlanOutcome {
  const why =
    "No plan was found that keeps the cluster running. There is one that stops it on all nodes while the network changes: to get it, pass `--strategy full-stop`.";
  return {
    ...named("needs-full-stop", refused(why)),
    tried: tried.filter(({ outcome }) => outcome !== "proved"),
  };
}
