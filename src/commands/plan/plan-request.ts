import type { Caveat, PlanFile } from "#plan/file/index.js";
import type { BadState, PlanOutcome } from "#plan/planner/index.js";
import type { ChangedLine, CheckedChange } from "#plan/review/index.js";
import type { Strategy, TemporaryKind } from "#plan/search/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { ChangeEnds, NetworkSource, NixUse } from "#workspace/index.js";
import type { GivenInputs } from "./name-inputs.js";

/** The start and target to plan for, as the operator names them. */
export interface PlanRequest extends PlanChoices {
  readonly from: NetworkSource;
  readonly to: NetworkSource;
  /** The inputs from which two open networks were read. */
  readonly inputs?: GivenInputs;
  /** How two open networks were read. */
  readonly nix?: NixUse | undefined;
}

/** How disruptive a plan may be, and the provenance recorded in its file. */
export interface PlanChoices {
  /** The names of the start and target in the plan file. Defaults to their paths relative to the fleet file, or their commits. */
  readonly names?: { readonly from: string; readonly to: string };
  /** The commits that those names resolve to, if they are git revisions. */
  readonly commits?: PlanFile["commits"];
  /** `auto`, the default, picks the least disruptive strategy that can be proved. */
  readonly strategy?: Strategy | "auto";
  /** The kinds of temporary settings allowed if no order is safe. Defaults to all. */
  readonly helpers?: readonly TemporaryKind[];
  /** The program version recorded in the plan file. Defaults to this package's version. */
  readonly version?: string;
  /** Plan although the checks refuse the target; the findings stay in the result. */
  readonly overridesChecks?: boolean;
  /** Guard what cannot be proved, instead of answering `unknown`. Never overrides a refusal. */
  readonly guarded?: boolean;
  /** An optional callback that receives the search's progress as short, human-readable text. */
  readonly observe?: (what: string) => void;
}

/** A plan or the reason why there is none, with everything found during planning. */
export interface PlanResult {
  readonly outcome: PlanOutcome;
  /** For `unknown` and `gave-up`: whether the choice `guarded` would give a plan. */
  readonly isGuardable?: boolean;
  readonly checked: CheckedChange;
  readonly assumptions: readonly string[];
  /** What the outcome does not cover. */
  readonly caveats: readonly Caveat[];
  /** The changed lines of the hosts' files that are not modelled; with one of these there is no proved plan. */
  readonly unmodelledLines: readonly ChangedLine[];
  /** Lines for the fleet file that would make a plan possible, or null. */
  readonly wayOut: string | null;
  readonly before: Network;
  /** For a guarded plan, the network after its proved phases. */
  readonly after: Network;
  /** For a guarded plan, the network after all of its steps. */
  readonly target?: Network;
  /** null unless there is a plan. */
  readonly file: PlanFile | null;
  /** The counterexample, as a state that a script can build; null if there is none. */
  readonly badState: BadState | null;
}

/** Wraps two open networks as the start and target of a request. */
export function asSources({ before, after }: ChangeEnds): Pick<PlanRequest, "from" | "to"> {
  return { from: { kind: "open", network: before }, to: { kind: "open", network: after } };
}

/** How the files of a request were read, and must be read again. */
export function nixUseOf({ nix, from }: PlanRequest): NixUse {
  const files = from.kind === "live" ? from.fleet : from;
  return (files.kind === "fleet" ? files.nix : nix) ?? "auto";
}
