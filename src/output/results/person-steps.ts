import { capitalize } from "#model/text/index.js";
import type { RunStep } from "#plan/file/index.js";
import { type Action, instructionOf } from "#plan/steps/index.js";
import type { PlanView } from "./plan-view.js";

/** What of a plan only a person can do, with the phase it belongs to: at devices that nobody logs in to, at switches, for a member of etcd. */
export function listPersonSteps({ phases }: Pick<PlanView, "phases">): readonly string[] {
  return phases.flatMap(({ steps }, index) =>
    steps.flatMap((step) =>
      step.forward
        .filter(({ kind }) => kind === "manual")
        .map((action) => `Phase ${index + 1}: ${placedInstruction(step, action)}`),
    ),
  );
}

/** One thing to do manually, with the place where it is done. The instruction for a device names that itself. */
export function placedInstruction({ host, place }: RunStep, action: Action): string {
  const where = { host: `For \`${host}\`: `, switch: "At the switch: ", device: "" }[place];
  return `${where}${capitalize(instructionOf(action))}.`;
}
