import { type HostId, hostId, isDevice } from "#model/index.js";
import { revertOperations } from "#plan/planner/index.js";
import { isWiringHost, type Step } from "#plan/search/index.js";
import { type Action, actionsOf, shellAction } from "#plan/steps/index.js";
import type { HelperMark } from "./helper-stage-marks.js";
import { ipv6ByPhase, type Ways } from "./host-ipv6.js";
import type { PlanFile } from "./schema.js";

/** An action, with the helper stage that it makes or removes. */
export type MarkedAction = Action & { readonly helper?: HelperMark };

/** What is done to one host in one phase. */
export interface RunStep {
  readonly host: HostId;
  /** Only a `host` has a login. */
  readonly place: "host" | "device" | "switch";
  readonly forward: readonly MarkedAction[];
  readonly rollback: readonly Action[];
}

/** The steps of each phase, from the plan's operations and settings alone. IPv6 comes last in both directions. */
export function listRunSteps(plan: PlanFile, ways: Ways): readonly (readonly RunStep[])[] {
  const phases = ways.phases.map(({ steps }, index) =>
    steps.map((step, position) => buildStep(step, ways, plan.phases[index]?.steps[position]?.operations)),
  );
  for (const settings of plan.ipv6 ?? []) {
    const host = hostId(settings.host);
    for (const { index, forward, revert } of ipv6ByPhase(settings, ways)) {
      const steps = phases[index];
      if (steps === undefined || forward.length + revert.length === 0) continue;
      const at = steps.findIndex((step) => step.host === host);
      const step = steps[at] ?? buildStep({ host, fromStage: 0, toStage: 0 }, ways);
      steps[at < 0 ? steps.length : at] = {
        ...step,
        forward: [...step.forward, ...forward.map(shellAction)],
        rollback: [...step.rollback, ...revert.map(shellAction)],
      };
    }
  }
  return phases;
}

function buildStep(
  { host, fromStage, toStage }: Step,
  { changes }: Ways,
  marks: readonly { readonly helper?: HelperMark }[] = [],
): RunStep {
  const { stages = [], operations = [] } = changes.get(host) ?? {};
  const [first, last] = [stages[fromStage], stages[toStage]];
  if (first === undefined || last === undefined) return { host, place: "host", forward: [], rollback: [] };
  return {
    host,
    place: isWiringHost(host) ? "switch" : isDevice(first) ? "device" : "host",
    forward: actionsOf(first, operations.slice(fromStage, toStage)).map((action, index) => {
      const helper = marks[index]?.helper;
      return helper === undefined ? action : { ...action, helper };
    }),
    rollback: actionsOf(last, revertOperations(stages.slice(fromStage, toStage + 1))),
  };
}
