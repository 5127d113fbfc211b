import { type Failure, ok, type Result } from "#model/index.js";
import { type Caveat, type Gap, type PlanFile, type PlannedText, requireCurrent } from "#plan/file/index.js";
import type { Effort } from "#plan/proof/index.js";
import { type Reproof, reprovePlan, reproveRollback } from "#plan/safety/index.js";
import { loadPlan, type NixUse } from "#workspace/index.js";
import { deriveCaveats, deriveGaps, findOmitted } from "../show/derive-caveats.js";
import { compareCheckout, type FleetFit } from "./compare-checkout.js";

/** A plan file with the result of its proof. */
export interface ProveResult {
  readonly plan: PlanFile;
  /** `guarded`: the phases are proved, and the guarded steps that follow them are in a valid order. */
  readonly reproof: Reproof | { readonly kind: "guarded"; readonly phases: readonly Effort[] };
  /** Messages about the unproved parts of a proved plan's rollback. */
  readonly wayBack: readonly string[];
  /** What the proof does not cover, as far as that follows from the networks and steps of a proved plan. */
  readonly caveats: readonly Caveat[];
  /** The caveats missing from the file's own list. */
  readonly omitted: readonly Caveat[];
  /** The losses that the steps of a proved plan cause, whether or not its file lists them. */
  readonly gaps: readonly Gap[];
  /** The checkout's version of the files that a proved plan writes; null if no checkout was inspected. */
  readonly checkout: readonly PlannedText[] | null;
  /** Whether a proved plan matches the fleet in the checkout; null if no checkout was inspected. */
  readonly fit: FleetFit | null;
}

/**
 * Proves a plan file again from its own text alone, so it need not come from this program. Given a fleet file, also compares the plan's
 * networks, invariants and written files with that checkout.
 */
export function prove(path: string, fleetFile?: string, nix?: NixUse): Result<ProveResult, Failure> {
  const loaded = loadPlan(path);
  const read = loaded.ok ? requireCurrent(loaded.value, path) : loaded;
  if (!read.ok) return read;
  const { plan } = read.value;
  const reproof = reprovePlan(read.value);
  if (reproof.kind !== "proved")
    return ok({ plan, reproof, wayBack: [], caveats: [], omitted: [], gaps: [], checkout: null, fit: null });
  const compared: PlanFile =
    nix === "never" ? { ...plan, readWith: { ...plan.readWith, noNix: true } } : plan;
  const checkout =
    fleetFile === undefined ? ok(null) : compareCheckout({ ...read.value, plan: compared }, fleetFile);
  if (!checkout.ok) return checkout;
  const caveats = deriveCaveats(read.value);
  const [wayBack, omitted] = [reproveRollback(read.value), findOmitted(plan, caveats)];
  const { texts = null, fit = null } = checkout.value ?? {};
  const kind = plan.result === "guarded" ? "guarded" : "proved";
  return ok({
    plan,
    reproof: { ...reproof, kind },
    wayBack,
    caveats,
    omitted,
    gaps: deriveGaps(read.value),
    checkout: texts,
    fit,
  });
}
