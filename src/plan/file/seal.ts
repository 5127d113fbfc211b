import { sha256OfJson } from "#model/index.js";
import { besideMatrices, encodePlan, UNCOMPILED, type WithMatrices } from "./encode-plan.js";
import type { PlanFix } from "./fix-schema.js";
import type { GuardedStep } from "./guarded-schema.js";
import { type LostUse, listLostUses, listUnreachable } from "./lost-uses.js";
import { listNotCovered } from "./not-covered.js";
import { type PlanFile, planFileSchema } from "./schema.js";
import { completeMatrices, shortenMatrices } from "./stored-matrices.js";
import type { Waiver } from "./waivers.js";

/** Completes a plan with the summaries of its caveats and its digest, and checks it against the schema. */
export function seal<T extends WithMatrices & Parameters<typeof listNotCovered>[0]>(body: T): PlanFile {
  const [notCovered, lostUses, unreachable] = [
    listNotCovered(body),
    listLostUses(body),
    listUnreachable(body),
  ];
  const json = encodePlan({
    ...body,
    ...(notCovered.length > 0 && { notCovered }),
    ...(lostUses.length > 0 && { lostUses }),
    ...(unreachable.length > 0 && { unreachable }),
    digest: digestOf({}),
  });
  const stored = besideMatrices(json, (rest) =>
    planFileSchema.parse({ ...rest, digest: digestOf(json) }, UNCOMPILED),
  );
  const phases = completeMatrices(stored.phases);
  if (!phases.ok) throw new RangeError(`cannot store the plan: ${phases.error}`);
  return { ...stored, phases: phases.value };
}

/** Adds caveats that only the finished plan could show. */
export function withCaveats(plan: PlanFile, added: Readonly<NonNullable<PlanFile["caveats"]>>): PlanFile {
  const caveats = [...(plan.caveats ?? []), ...added];
  return seal({ ...plan, phases: shortenMatrices(plan.phases), caveats });
}

/** Records what was waived, and marks the uses that this accepts. */
export function withWaivers(
  plan: PlanFile,
  waived: readonly Waiver[],
  isAccepted: (use: LostUse) => boolean,
): PlanFile {
  const mark = (use: LostUse): LostUse => (isAccepted(use) ? { ...use, isAccepted: true } : use);
  const caveats = (plan.caveats ?? []).map((each) =>
    each.uses ? { ...each, uses: each.uses.map(mark) } : each,
  );
  return seal({ ...plan, phases: shortenMatrices(plan.phases), caveats, waived });
}

/** Marks a plan as a fix. Its guarded steps are one batch, because only all of them together end the outage. */
export function withFix(plan: PlanFile, fix: PlanFix, steps: readonly GuardedStep[] = []): PlanFile {
  const guarded = steps.length === 0 ? {} : { result: "guarded", guarded: { batches: [steps] } };
  return seal({ ...plan, phases: shortenMatrices(plan.phases), fix, ...guarded });
}

/**
 * SHA-256 of the canonical JSON, excluding the digest itself and anything specific to the author's directory: the fleet file's path,
 * and other files.
 */
export function digestOf(json: object): string {
  return `sha256:${sha256OfJson({ ...json, digest: undefined, fleetFile: undefined, unreadFiles: undefined })}`;
}
