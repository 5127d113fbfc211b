import { type Failure, ok, type Result } from "#model/index.js";
import {
  type Caveat,
  type Gap,
  type PlanFile,
  type PlannedText,
  type Reproof,
  reprovePlan,
  reproveWayBack,
} from "#plan/file/index.js";
import { loadPlan } from "#workspace/index.js";
import { deriveCaveats, deriveGaps, findOmitted } from "../show/derive-caveats.js";
import { compareCheckout, type FleetFit } from "./compare-checkout.js";

/** A plan file with what became of its proof. */
export interface ProveResult {
  readonly plan: PlanFile;
  readonly reproof: Reproof;
  /** What is not proved of the way back of a proved plan, in words. */
  readonly wayBack: readonly string[];
  /** What the proof does not cover, as far as that follows from the networks and steps of a proved plan. */
  readonly caveats: readonly Caveat[];
  /** Those of them of which the file's own list says nothing. */
  readonly omitted: readonly Caveat[];
  /** The losses that the steps of a proved plan bring, whether or not its file lists them. */
  readonly gaps: readonly Gap[];
  /** The files that a proved plan writes, as the checkout has them; null: none was looked at. */
  readonly checkout: readonly PlannedText[] | null;
  /** Whether a proved plan is about the fleet of the checkout; null: none was looked at. */
  readonly fit: FleetFit | null;
}

/**
 * Judges a plan file again from nothing but its own text: it need not come from this program. With a fleet file, its networks, its invariants
 * and the files that it writes are compared with that checkout.
 */
export function prove(path: string, fleetFile?: string): Result<ProveResult, Failure> {
  const read = loadPlan(path);
  if (!read.ok) return read;
  const { plan } = read.value;
  const reproof = reprovePlan(read.value);
  if (reproof.kind !== "proved")
    return ok({ plan, reproof, wayBack: [], caveats: [], omitted: [], gaps: [], checkout: null, fit: null });
  const checkout = fleetFile === undefined ? ok(null) : compareCheckout(read.value, fleetFile);
  if (!checkout.ok) return checkout;
  const caveats = deriveCaveats(read.value);
  const [wayBack, omitted] = [reproveWayBack(read.value), findOmitted(plan, caveats)];
  const { texts = null, fit = null } = checkout.value ?? {};
  return ok({ plan, reproof, wayBack, caveats, omitted, gaps: deriveGaps(read.value), checkout: texts, fit });
}
