import { distinctBy } from "#model/index.js";
import { type Caveat, type Waiver, withWaivers } from "#plan/file/index.js";
import type { PlanResult } from "./request.js";

/** Writes into a plan what it was allowed to pass over. `flows`: the accepted names that are among its invariants. */
export function recordWaivers(
  result: PlanResult,
  accepted: readonly string[],
  flows: readonly string[],
): PlanResult {
  if (result.file === null) return result;
  const { caveats = [] } = result.file;
  const ofUses = caveats.flatMap(({ uses = [], message }) =>
    uses.filter(({ name }) => accepted.includes(name)).map(({ name }): Waiver => ({ name, why: message })),
  );
  const ofFlows = flows.map(
    (name): Waiver => ({ name, why: findAllowed(caveats, name)?.message ?? UNPROTECTED }),
  );
  const waived = distinctBy([...ofFlows, ...ofUses], ({ name }) => name);
  if (waived.length === 0) return result;
  const file = withWaivers(result.file, waived);
  return { ...result, file, caveats: file.caveats ?? [] };
}

const UNPROTECTED = "Neither the proof nor the gates protect this traffic.";

/** The loss that the name of a flow allows, if one is known. */
export function findAllowed(caveats: readonly Caveat[], name: string): Caveat | undefined {
  return caveats.find(({ waiver }) => waiver === name);
}
