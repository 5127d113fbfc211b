import type { EvaluatedRules } from "#edit/firewall/index.js";
import type { PacketComparison, RuledLosses } from "#plan/differential/index.js";
import type { Caveat, GuardedStep } from "#plan/file/index.js";
import type { Change, DifferingFlow } from "#plan/planner/index.js";
import type { AccountedLines, CheckedChange } from "#plan/review/index.js";
import type { Use } from "#plan/uses/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import type { Objected } from "./objection.js";
import type { VerdictRequest } from "./request.js";

/** The start and target of a change, with the findings of the checks. */
export interface CheckedEnds extends OpenedChange {
  readonly request: VerdictRequest;
  readonly checked: CheckedChange;
}

/** The prepared change with those findings and the result of the search. */
export interface OrderedChange extends Change, CheckedEnds, Objected {
  readonly measured: readonly DifferingFlow[];
  readonly uses: readonly Use[];
  readonly packets: PacketComparison;
}

/** The same with its changed lines. What the model does not hold has not been considered yet. */
export interface SearchedChange extends OrderedChange {
  /** As read. */
  readonly opened: OpenedChange;
  readonly lines: AccountedLines;
  /** What becomes of packets once the new firewall rules are loaded; null if they stay the same. `hasDoubts`: for some, that is unknown. */
  readonly underNewRules: (PacketComparison & RuledLosses & { readonly hasDoubts: boolean }) | null;
  /** Only in the proved part of a guarded plan: the guarded steps. */
  readonly guardedSteps?: readonly GuardedStep[];
}

/** The same with what no proved step covers. */
export interface ReviewedChange extends SearchedChange {
  /** Guarded steps follow. */
  readonly isGuarded: boolean;
  /** Both ends, with locations as a plan file has them. */
  readonly placed: OpenedChange;
  readonly differences: readonly Caveat[];
  readonly rules: EvaluatedRules;
}
