import type { Caveat, PlanFile } from "#plan/file/index.js";
import type { BadState, PlanOutcome } from "#plan/planner/index.js";
import type { ChangedLine, CheckedChange } from "#plan/review/index.js";
import type { HelperKind, Strategy } from "#plan/search/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { ChangeEnds, NetworkSource } from "#workspace/index.js";
import type { GivenInputs } from "./name-inputs.js";

/** What to plan: both ends, as the operator names them. */
export interface PlanRequest extends PlanChoices {
  readonly from: NetworkSource;
  readonly to: NetworkSource;
  /** What two open networks were read from. */
  readonly inputs?: GivenInputs;
}

/** How much a plan may disturb, and what its file says of its making. */
export interface PlanChoices {
  /** What the plan file calls the two ends; missing: their paths from the fleet file, or their commits. */
  readonly names?: { readonly from: string; readonly to: string };
  /** The commits that those two name, where they are revisions of git. */
  readonly commits?: PlanFile["commits"];
  /** `auto`, or missing: the least disruptive that is proved. */
  readonly strategy?: Strategy | "auto";
  /** The kinds of helper stages that may be used where no order is safe; missing: all of them. */
  readonly helpers?: readonly HelperKind[];
  /** Of the program; it stands in the plan file. Missing: that of this package. */
  readonly version?: string;
  /** Plan although the checks refuse the target; the findings stay in the result. */
  readonly overridesChecks?: boolean;
  /** Hears what the search is at, as a short text for a person; missing: nobody listens. */
  readonly observe?: (what: string) => void;
}

/** A plan or the reason why there is none, with all that was found on the way. */
export interface PlanResult {
  readonly outcome: PlanOutcome;
  readonly checked: CheckedChange;
  readonly assumptions: readonly string[];
  /** What the outcome does not cover. */
  readonly caveats: readonly Caveat[];
  /** The changed lines of the hosts' files that are not modelled; with one of these there is no plan. */
  readonly unmodelledLines: readonly ChangedLine[];
  /** Lines for the fleet file with which there is a plan, or null. */
  readonly wayOut: string | null;
  readonly before: Network;
  readonly after: Network;
  /** null unless there is a plan. */
  readonly file: PlanFile | null;
  /** What stands in the way, as a state that a script can build; null where nothing does. */
  readonly badState: BadState | null;
}

/** Two networks that are open already, as the ends of a request. */
export function asSources({ before, after }: ChangeEnds): Pick<PlanRequest, "from" | "to"> {
  return { from: { kind: "open", network: before }, to: { kind: "open", network: after } };
}
