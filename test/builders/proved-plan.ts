import { join } from "node:path";
import { type PlanFile, plan } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import type { Snapshot } from "#model/index.js";
import { buildPlanFile, type ChangedFile, renderPlanFile } from "#plan/file/index.js";
import { findPlan } from "#plan/planner/index.js";
import { acceptingAll } from "./accept-all.js";
import { withFiles } from "./plan-files.js";

/** The plan file that `plan` makes for two networks without a fleet file, or null if there is no plan. */
export function planBetween(before: Snapshot, after: Snapshot): PlanFile | null {
  const files = Object.entries({ before, after }).flatMap(([name, snapshot]) =>
    [...renderSnapshot(snapshot)].map(([path, text]) => [join(name, path), text] as const),
  );
  return withFiles(Object.fromEntries(files), (folder) => {
    const names = { from: join(folder, "before"), to: join(folder, "after") };
    const made = acceptingAll((accepted) =>
      plan({
        from: { kind: "snapshot", directory: names.from },
        to: { kind: "snapshot", directory: names.to },
        names,
        strategy: "live",
        version: "0.0.0",
        accepted,
      }),
    );
    if (!made.ok) throw new Error(made.error.message);
    return made.value.file;
  });
}

/** The text of a live plan between two in-memory networks, which writes `files` from the directory `to`. */
export function renderLivePlan(
  ends: { readonly before: Snapshot; readonly after: Snapshot },
  target: { readonly to: string; readonly files: readonly ChangedFile[] },
): string {
  const outcome = findPlan({ ...ends, clusters: [], operator: null, invariants: [], strategies: ["live"] });
  if (outcome.kind !== "proved" && outcome.kind !== "nothing-to-do") throw new Error(outcome.kind);
  const context = { version: "0.0.0", fleet: null, from: "before", assumptions: [] };
  return renderPlanFile(buildPlanFile(outcome, { ...context, ...ends, ...target }));
}
