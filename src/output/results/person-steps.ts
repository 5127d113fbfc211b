import type { PlanView } from "./plan-view.js";
import { instruction, isByHand, isInstruction, placedInstruction } from "./wiring-text.js";

/** What of a plan only a person can do, with the phase it belongs to: at devices that nobody logs in to, at switches, for a member of etcd. */
export function listPersonSteps({ phases }: Pick<PlanView, "phases">): readonly string[] {
  return phases.flatMap(({ steps }, index) =>
    steps.flatMap((step) =>
      step.operations
        .filter(({ command }) => isInstruction(command))
        .map(({ command }) => {
          const what = isByHand(step)
            ? placedInstruction(command)
            : `For \`${step.host}\`: ${instruction(command)}`;
          return `Phase ${index + 1}: ${what}`;
        }),
    ),
  );
}

/** The hosts that somebody can log in to. */
export function reachableHosts({ hosts }: Pick<PlanView, "hosts">): readonly PlanView["hosts"][number][] {
  return hosts.filter(({ device }) => device !== true);
}
