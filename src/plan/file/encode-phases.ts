import type { Fleet } from "#model/index.js";
import {
  type ExpectedFlow,
  type PlannedPhase,
  type PlanOutcome,
  revertCommands,
} from "#plan/planner/index.js";
import { findSecondRestart, renderAction, renderSteps } from "#plan/steps/index.js";
import type { PlanFilePhase } from "./schema.js";
import { markDifferences, shortenMatrices } from "./stored-matrices.js";
import type { OverlayWriter } from "./stored-overlays.js";
import { storeSwitchSteps, TRIAL_GATE } from "./switch-steps.js";
import { markOf } from "./temporary-setting-marks.js";

type EncodedPhase = Readonly<Record<string, unknown>>;
type ProvedOutcome = Extract<PlanOutcome, { readonly kind: "proved" }>;

/** The phases of a proved plan as its file stores them, with their temporary settings and steps at switches. */
export function encodeWork(
  outcome: ProvedOutcome,
  fleet: Fleet | null,
  overlays: OverlayWriter,
): { readonly helpers: readonly object[]; readonly phases: readonly EncodedPhase[] } {
  return {
    helpers: outcome.helpers.map(({ kind, host, why }) => ({ kind, host, why })),
    phases: shortenMatrices(markDifferences(outcome.phases)).map((phase) =>
      encodePhase(phase, outcome, overlays),
    ),
    ...storeSwitchSteps(outcome.switchSteps ?? [], fleet),
  };
}

function encodePhase(
  phase: PlannedPhase & Pick<PlanFilePhase, "expectedIsDifference">,
  { change, helpers }: ProvedOutcome,
  overlays: OverlayWriter,
): EncodedPhase {
  const changes = new Map(change.changes.map((each) => [each.host, each]));
  return {
    ...(phase.isTrial && { isTrial: true }),
    steps: phase.steps.map(({ host, fromStage, toStage }) => {
      const own = changes.get(host);
      const operations = (own?.operations ?? []).slice(fromStage, toStage);
      const start = own?.stages[fromStage];
      const commands = start === undefined ? [] : renderSteps(start, operations);
      const simulated = operations.map((operation, index) => {
        const helper = markOf(helpers, host, fromStage + index);
        const command = commands[index] ?? "";
        return { command, ...overlays.encode(operation), ...(helper === null ? {} : { helper }) };
      });
      const again = (own ? findSecondRestart(own, { fromStage, toStage }, "forward") : []).map((action) => ({
        command: renderAction(action),
        operation: { kind: action.kind, isRestart: true, nodeIp: action.nodeIp },
      }));
      return {
        host,
        operations: [...simulated, ...again],
        revert: revertCommands(own?.stages.slice(fromStage, toStage + 1) ?? []),
      };
    }),
    gate: phase.isTrial ? TRIAL_GATE : { consecutive: 3, settleSeconds: 5, timeoutSeconds: 120 },
    proof: phase.effort,
    expected: phase.expected.map(encodeFlow),
    ...(phase.expectedIpv6 && { expectedIpv6: phase.expectedIpv6.map(encodeFlow) }),
    ...(phase.expectedIsDifference === true ? { expectedIsDifference: true } : {}),
  };
}

function encodeFlow({ from, to, count, during, after }: ExpectedFlow): object {
  return count === 1 ? { from, to, during, after } : { from, to, count, during, after };
}
