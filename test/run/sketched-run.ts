import { join } from "node:path";
import type { RunPolicy, RunProgram } from "#apply/engine/index.js";
import { buildRunProgram, type ReadyPlan, readReadyPlan } from "#apply/prepare/index.js";
import type { Snapshot } from "#model/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { withFiles } from "../builders/plan-files.js";
import { renderLivePlan } from "../builders/proved-plan.js";

/** The proved plan between two networks. `stated` is added after the proof. */
export function readyBetween(before: Snapshot, after: Snapshot, stated: Partial<PlanFile> = {}): ReadyPlan {
  const text = renderLivePlan({ before, after }, { to: "after", files: [] });
  const ready = withFiles({ "plan.json": text }, (folder) => readReadyPlan(join(folder, "plan.json")));
  if (!ready.ok) throw new Error(ready.error.message);
  return { ...ready.value, plan: { ...ready.value.plan, ...stated } };
}

/** The run of a plan that writes no files. */
export function programOf(ready: ReadyPlan, policy: Partial<RunPolicy> = {}): RunProgram {
  const program = buildRunProgram(ready, {
    runId: "20260101T000000Z-test",
    fleet: null,
    policy: { persist: "never", ...policy },
    openTree: () => {
      throw new Error("the plan has no files");
    },
    systems: new Map(),
  });
  if (!program.ok) throw new Error(program.error.message);
  return program.value;
}

/** A cluster as a plan states it. */
export function clusterOf(servers: string[], agents: string[]): PlanFile["clusters"][number] {
  return { name: "home", servers, agents };
}
