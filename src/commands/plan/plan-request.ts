import type { PlanFile } from "#plan/file/index.js";
import type { VerdictOptions } from "#verdict/index.js";
import type { NetworkSource, NixUse } from "#workspace/index.js";
import type { GivenInputs } from "./name-inputs.js";

/** The start and target to plan for, as the operator names them. */
export interface PlanRequest extends PlanChoices {
  readonly from: NetworkSource;
  readonly to: NetworkSource;
}

/** The choices for a change that is open already, and where it was read from. */
export interface PlanSetup extends PlanChoices {
  /** Missing if the networks exist only in memory. */
  readonly inputs?: GivenInputs | undefined;
  /** How the files were read, and must be read again. Defaults to `auto`. */
  readonly nix?: NixUse | undefined;
}

/** How disruptive a plan may be, and the provenance recorded in its file. */
export interface PlanChoices extends VerdictOptions {
  /** The names of the start and target in the plan file. Defaults to their paths relative to the fleet file, or their commits. */
  readonly names?: { readonly from: string; readonly to: string };
  /** The commits that those names resolve to, if they are git revisions. */
  readonly commits?: PlanFile["commits"];
  /** The program version recorded in the plan file. Defaults to this package's version. */
  readonly version?: string;
}
