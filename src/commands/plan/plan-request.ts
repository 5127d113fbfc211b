import type { PlanFile } from "#plan/file/index.js";
import { type OpenedChange, toLibraryEnds } from "#simulate/boot/index.js";
import type { VerdictOptions } from "#verdict/index.js";
import type { NetworkSource, NixUse } from "#workspace/index.js";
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
export interface PlanChoices extends VerdictOptions {
  /** The names of the start and target in the plan file. Defaults to their paths relative to the fleet file, or their commits. */
  readonly names?: { readonly from: string; readonly to: string };
  /** The commits that those names resolve to, if they are git revisions. */
  readonly commits?: PlanFile["commits"];
  /** The program version recorded in the plan file. Defaults to this package's version. */
  readonly version?: string;
}

/** Wraps an open change as the start and target of a request. */
export function asSources(change: OpenedChange): Pick<PlanRequest, "from" | "to"> {
  const { before, after } = toLibraryEnds(change);
  return { from: { kind: "open", network: before }, to: { kind: "open", network: after } };
}

/** How the files of a request were read, and must be read again. */
export function nixUseOf({ nix, from }: PlanRequest): NixUse {
  const files = from.kind === "live" ? from.fleet : from;
  return (files.kind === "fleet" ? files.nix : nix) ?? "auto";
}
