import { consecutiveRuns, grouped } from "#model/index.js";
import { capitalize, few } from "#model/text/index.js";
import type { RunStep } from "#plan/file/index.js";
import {
  type Action,
  describeSwitchStep,
  instructionOf,
  isDuringTurn,
  renderQuorumPhase,
  type SwitchStep,
  wordSwitchStep,
} from "#plan/steps/index.js";
import type { PlanView } from "./plan-view.js";

/** A plan's manual steps with their phases: on devices without a login, on switches, and for etcd, corosync and Ceph. */
export function listManualSteps(plan: Pick<PlanView, "phases" | "quorums">): readonly string[] {
  const during = plan.phases.flatMap(({ steps }, index) => [
    ...renderQuorumPhase(plan, index + 1, "forward").map((step) => `Phase ${index + 1}: ${step}`),
    ...steps.flatMap((step) =>
      step.forward
        .filter(({ kind }) => kind === "manual")
        .map((action) => `Phase ${index + 1}: ${placedInstruction(step, action)}`),
    ),
  ]);
  return [...during, ...renderQuorumPhase(plan, null, "forward").map((step) => `Afterwards: ${step}`)];
}

/** One manual step and where to perform it. An instruction for a device already names the device. */
export function placedInstruction({ host, place }: RunStep, action: Action): string {
  const where = { host: `For \`${host}\`: `, switch: "At the switch: ", device: "" }[place];
  return `${where}${capitalize(instructionOf(action))}.`;
}

const MOST_PORTS = 6;

/** What the switches must do, when, and how `apply` finds out. Steps that differ only in their VLAN, or host and phase, are listed once. */
export function listSwitchSteps(
  { switchSteps = [] }: Pick<PlanView, "switchSteps">,
  isVerbose: boolean,
): readonly string[] {
  const groups = grouped(switchSteps, (step) => (isVerbose ? step : sameAs(step)));
  return groups.map(([step, ...others]) => {
    const when = isDuringTurn(step) ? "during" : "before";
    const turns = others.map(
      ({ ports, beforePhase }) => `\`${ports[0]?.host}\` ${when} phase ${beforePhase}`,
    );
    const more = step.need === "vlan" ? describeVlans(others) : few(turns);
    return [
      `${capitalize(when)} phase ${step.beforePhase}, ${describeSwitchStep(step, "do", isVerbose ? undefined : MOST_PORTS)}.`,
      ...(turns.length === 0 ? [] : [`Do the same for ${more}.`]),
      describeTest(step),
      ...(isVerbose ? [`Rollback: ${wordSwitchStep(step).undo} the same ports.`] : []),
    ].join(" ");
  });
}

function sameAs(step: SwitchStep): unknown {
  if (step.need === "vlan")
    return JSON.stringify([step.segment, step.ports, step.beforePhase, step.probes.length > 0]);
  return step.bond || isDuringTurn(step) ? `${step.need} ${step.vlan}` : step;
}

function describeVlans(steps: readonly SwitchStep[]): string {
  const ids = steps.flatMap(({ vlan }) => vlan ?? []).toSorted((a, b) => a - b);
  const runs = consecutiveRuns(ids).map(([first, last]) => (first === last ? first : `${first}-${last}`));
  return `${ids.length === 1 ? "VLAN" : "VLANs"} ${runs.join(", ")}`;
}

function describeTest({ need, probes }: SwitchStep): string {
  if (need === "jumbo") return "`apply` tests this with full-size pings.";
  if (need === "lacp" || need === "no-lacp") return "`apply` tells you when, unless the switch is ready.";
  if (need !== "vlan" && need !== "untagged") return "`apply` tells you when.";
  return `Keep the current VLANs.${probes.length === 0 ? "" : " Phase 1 tests this."}`;
}
