import { lastPhaseOf } from "#plan/search/index.js";
import type { PhaseView, PlanView, StepView } from "./plan-view.js";

/** The plan with the commands of IPv6 behind those of the steps that they end; a host that has no other gets a step for them. */
export function withIpv6(plan: PlanView): PlanView {
  const changing = (plan.ipv6 ?? []).flatMap(({ host, commands, revert, steps }) => {
    const last =
      commands.length === 0 ? [] : [{ phase: lastPhaseOf(plan.phases, host) + 1, commands, revert }];
    return (steps ?? last).map((step) => ({ host, ...step }));
  });
  if (changing.length === 0) return plan;
  const phases = plan.phases.map((phase, index): PhaseView => {
    const own = changing.filter((each) => each.phase === index + 1);
    const extra = new Map(own.map((each) => [each.host, each]));
    const steps = phase.steps.map((step): StepView => {
      const ipv6 = extra.get(step.host);
      extra.delete(step.host);
      if (ipv6 === undefined) return step;
      return {
        ...step,
        operations: [...step.operations, ...ipv6.commands.map((command) => ({ command }))],
        revert: [...step.revert, ...ipv6.revert],
      };
    });
    const alone = [...extra.values()].map(({ host, commands, revert }) => ({
      host,
      operations: commands.map((command) => ({ command })),
      revert,
    }));
    return { ...phase, steps: [...steps, ...alone] };
  });
  return { ...plan, phases };
}
