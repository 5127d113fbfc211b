import type { Snapshot } from "#model/index.js";
import { intentOf, measuredOf, type PlanFile } from "#plan/file/index.js";
import {
  type BrokenFlow,
  buildProve,
  findBrokenFlows,
  findUnknownFlows,
  podLifeUnder,
  type RatedChange,
  rateMeasured,
} from "#plan/planner/index.js";
import {
  askEnd,
  askPhases,
  buildEndRequirements,
  type HostChange,
  type Phase,
  type PhaseQuestion,
  type Strategy,
  stageChange,
  withPeers,
} from "#plan/search/index.js";

/** The replayed steps of a plan file between its two networks, which share one wiring. */
export interface ReplayedOrder {
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** The target with its own wiring. */
  readonly target?: Snapshot;
  readonly changes: readonly HostChange[];
  readonly phases: readonly Phase[];
}

/** Such an order with all that its plan requires of it. */
export type StoredOrder = ReplayedOrder &
  Parameters<typeof rateMeasured>[0] &
  ReturnType<typeof intentOf> & { readonly strategy: Strategy };

type Answer = ReturnType<ReturnType<typeof buildProve>>;

/** One part of the proof of an order. */
export type OrderCheck =
  /** The flows that the target loses, and those about which it leaves doubt. */
  | {
      readonly kind: "ends";
      readonly broken: readonly BrokenFlow[];
      readonly unknown: ReturnType<typeof findUnknownFlows>;
    }
  /** `phase` counts from 0. */
  | {
      readonly kind: "phase";
      readonly phase: number;
      readonly question: PhaseQuestion;
      readonly answer: Answer;
    }
  /** The final state, with the cache entries that the last phase leaves. */
  | { readonly kind: "memories"; readonly phase: number; readonly answer: Answer };

/** Joins replayed steps with the requirements in their plan file. */
export function orderOf(plan: PlanFile, replayed: ReplayedOrder): StoredOrder {
  const strategy = plan.strategy ?? "live";
  return {
    ...replayed,
    ...intentOf(plan),
    strategy,
    measured: measuredOf(plan),
    pods: podLifeUnder([strategy]),
  };
}

/** Proves a given order: both ends, then each phase. A part is computed only when the caller asks for it. */
export function* checkOrder(
  order: StoredOrder,
  rated: RatedChange = rateMeasured(order),
): Generator<OrderCheck, void> {
  const { after, phases, clusters, strategy } = order;
  yield { kind: "ends", broken: findBrokenFlows(rated, after), unknown: findUnknownFlows(rated) };
  if (phases.length === 0) return;
  const staged = stageChange(order, rated.rate);
  const prove = withPeers(buildProve(rated), { clusters, strategy, rate: rated.rate });
  const ask = askPhases(staged, phases);
  for (const phase of phases.keys()) {
    const question = ask(phase);
    yield { kind: "phase", phase, question, answer: prove(question) };
  }
  const answer = buildProve(rated)(askEnd(staged, phases, buildEndRequirements(rated.rate)));
  yield { kind: "memories", phase: phases.length - 1, answer };
}
