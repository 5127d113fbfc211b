import { isDoneByApply } from "#formats/iproute2/index.js";
import { renderSteps, revertCommands } from "#plan/planner/index.js";
import { joinWiring } from "#plan/search/index.js";
import type { ReadPlan } from "./read.js";
import { replayPlan } from "./replay.js";
import type { PlanFile, PlanFilePhase } from "./schema.js";

type StoredStep = PlanFilePhase["steps"][number];

/** A plan for whoever follows it without `apply`: what that would do to k3s and RKE2 is a person's then, and told in full. */
export function wordForPerson(read: ReadPlan): PlanFile {
  const { plan } = read;
  if (!plan.phases.some(({ steps }) => steps.some(hasLineOfApply))) return plan;
  const replay = replayPlan({ ...read, ...joinWiring(read.before, read.after) });
  const { changes = [], phases = [] } = replay.kind === "replayed" ? replay : {};
  const ways = new Map(changes.map((change) => [change.host, change]));
  const word = (step: StoredStep, index: number, position: number): StoredStep => {
    const at = phases[index]?.steps[position];
    const way = at === undefined ? undefined : ways.get(at.host);
    const stages = way?.stages.slice(at?.fromStage, (at?.toStage ?? 0) + 1) ?? [];
    const operations = step.operations.map(({ operation }) => operation);
    const there = stages[0] === undefined ? [] : renderSteps(stages[0], operations, "person");
    const back = revertCommands(stages, "person");
    return {
      ...step,
      operations: step.operations.map((each, place) => ({
        ...each,
        command: inFull(each.command, there[place]),
      })),
      revert: step.revert.map((line, place) => inFull(line, back[place])),
    };
  };
  return {
    ...plan,
    phases: plan.phases.map((phase, index) => ({
      ...phase,
      steps: phase.steps.map((step, position) => (hasLineOfApply(step) ? word(step, index, position) : step)),
    })),
  };
}

function hasLineOfApply({ operations, revert }: StoredStep): boolean {
  return operations.some(({ command }) => isDoneByApply(command)) || revert.some(isDoneByApply);
}

/** An edited file that cannot be replayed has no full words. Its lines become a person's all the same: a shell would pass over them. */
function inFull(line: string, full: string | undefined): string {
  return isDoneByApply(line) ? (full ?? `# by hand: ${line.slice(2)}`) : line;
}
