import { maskForReview, SECRET_MARK } from "#formats/secrets/index.js";
import { attempt, hasDigest, ok, type Snapshot } from "#model/index.js";
import { lastingStepsOf, type PlanFile } from "#plan/file/index.js";
import { locateEnds } from "./locate-ends.js";
import { openPlannedTree } from "./planned-tree.js";

/** What a checkout has of the files that guarded steps write, by their `source.path`. */
export interface GuardedTexts {
  /** Those without secrets. */
  readonly texts: ReadonlyMap<string, string>;
  /** Those that are missing, or differ from the plan. */
  readonly stale: readonly string[];
}

/** Looks for the sources of a plan's guarded steps in the checkout of a fleet file. `start`: the hosts at the start of the plan. */
export function readGuardedTexts(plan: PlanFile, fleetFile: string, start: Snapshot): GuardedTexts {
  const [texts, stale] = [new Map<string, string>(), new Set<string>()];
  if (plan.guarded === undefined) return { texts, stale: [] };
  const tree = openPlannedTree({ ...locateEnds(plan, fleetFile), start });
  for (const { at, source } of lastingStepsOf(plan).flatMap(({ files }) => files)) {
    if (source === null) continue;
    const read = attempt(() => (tree.ok ? ok(tree.value.read(source.path)) : tree));
    const text = read.ok ? read.value : null;
    if (text === null || !hasDigest(text, source.sha256)) stale.add(source.path);
    else if (maskForReview(at, text)?.includes(SECRET_MARK) === false) texts.set(source.path, text);
  }
  return { texts, stale: [...stale] };
}
