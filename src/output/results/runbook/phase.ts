import { batchesAfterRollback, isMove, type RunbookPhase } from "#apply/engine/index.js";
import { guardedStepsAt, orderSteps, type RunStep } from "#plan/file/index.js";
import { isDuringTurn, isOfNode, renderQuorumPhase } from "#plan/steps/index.js";
import { placedInstruction } from "../manual-steps.js";
import { expectations } from "../plan-phases.js";
import type { PhaseView } from "../plan-view.js";
import { runByHand } from "./by-hand.js";
import { checkClusters, checkConnections, disconnectApiClients, finishMoves } from "./cluster.js";
import { listManualFiles } from "./files.js";
import { introduceEarlySteps, testNames } from "./guarded.js";
import type { RunbookPage } from "./logins.js";
import { flushCaches, measureMatrix } from "./matrix.js";
import { applyRecords, confirmRecords, revertRecords } from "./records.js";
import { renderStart, renderStop } from "./services.js";
import { renderSwitchSteps, renderTrial } from "./switch.js";
import { checkbox } from "./words.js";

/** A proved phase, as the plan has it and as the hosts get it. */
interface ProvedPhase {
  readonly phase: PhaseView;
  readonly run: RunbookPhase;
}

/** The proved phases in order. */
export function listProvedPhases({ plan, facts }: RunbookPage): readonly ProvedPhase[] {
  return facts.program.phases.flatMap((run, index) => {
    const phase = plan.phases[index];
    return phase === undefined ? [] : { phase, run };
  });
}

/** One phase with its gate. Steps 6 to 8 test and close the last one. */
export function renderPhase(page: RunbookPage, proved: ProvedPhase): readonly string[] {
  const { plan } = page;
  const { phase, run } = proved;
  const index = run.number - 1;
  const turnsAt = (isDue: (step: RunStep) => boolean): readonly string[] =>
    phase.steps.filter(isDue).flatMap((step) => renderTurn(page, proved, step, "forward"));
  // A change at the switch may cut off the logins that the other steps need, so it comes last.
  const atSwitch = [
    ...turnsAt(({ place }) => place === "switch"),
    ...renderSwitchSteps(plan, index, "do", isDuringTurn),
  ];
  const work = [
    `### Phase ${run.number} of ${plan.phases.length}`,
    ...introduceEarlySteps(guardedStepsAt(plan, index)),
    ...checkConnections(page, run),
    ...renderQuorumPhase(plan, run.number, "forward").map(checkbox),
    // Step 2 has stopped the services of `full-stop`.
    ...(plan.strategy === "rolling-stop" ? renderStop(page, phase) : []),
    ...renderSwitchSteps(plan, index, "do", (step) => !isDuringTurn(step)),
    ...(plan.strategy === "full-stop" && index > 0 ? [flushCaches(page)] : []),
    ...listManualFiles(page, phase, "forward"),
    ...turnsAt(({ place }) => place !== "switch"),
    ...applyRecords(page, run.records, { phase, atSwitch }),
    // Wrong cache entries outlast an outage, and so does a MAC address whose announcement a switch port has dropped.
    ...(plan.fix !== undefined || atSwitch.length > 0 ? [flushCaches(page)] : []),
    ...testNames(guardedStepsAt(plan, index)),
    ...(phase.isTrial ? renderTrial(page) : []),
    ...checkClusters(page, run.turns ?? [], "after"),
  ];
  const gate = `${expectations(phase, plan)}, ${phase.gate.consecutive} times in a row`;
  if (run.number === plan.phases.length)
    return [...work, `Before you continue, run the test in Step 6: ${gate}.`];
  return [
    ...work,
    `Before you continue, run this test: ${gate}.`,
    measureMatrix(page, phase),
    ...closePhase(page, run),
    ...(plan.strategy === "rolling-stop" ? renderStart(page, phase) : []),
  ];
}

/** What follows a test that has passed. */
export function closePhase(page: RunbookPage, { records, turns = [] }: RunbookPhase): readonly string[] {
  return [...confirmRecords(page, records), ...finishMoves(page, turns, "after")];
}

const ROLLBACK_GATE =
  "Test connectivity. If the output contains FAILED or UNEXPECTED, try once more, then continue the rollback either way:";

/** The rollback of one phase. Each stops its services itself, because a rollback can begin at any of them. */
export function rollBackPhase(page: RunbookPage, proved: ProvedPhase): readonly string[] {
  const { plan } = page;
  const { phases } = page.facts.program;
  const { phase, run } = proved;
  const index = run.number - 1;
  const earlier = plan.phases[index - 1];
  const turnsAt = (isDue: (step: RunStep) => boolean): readonly string[] =>
    orderSteps(phase.steps, "rollback")
      .filter(isDue)
      .flatMap((step) => renderTurn(page, proved, step, "rollback"));
  const atSwitch = [
    ...turnsAt(({ place }) => place === "switch"),
    ...renderSwitchSteps(plan, index, "undo", isDuringTurn),
  ];
  const firstMove = phases.find(({ turns = [] }) => turns.some(({ restarts }) => restarts.some(isMove)));
  return [
    `### Roll back phase ${run.number}`,
    ...renderStop(page, phase),
    ...listManualFiles(page, phase, "rollback"),
    ...revertRecords(page, run.records, { phase, atSwitch }),
    ...turnsAt(({ place }) => place !== "switch"),
    ...renderSwitchSteps(plan, index, "undo", (step) => !isDuringTurn(step)),
    ...renderQuorumPhase(plan, run.number, "rollback").map(checkbox),
    flushCaches(page),
    ...(plan.strategy === "rolling-stop" ? renderStart(page, phase) : []),
    ...checkClusters(page, run.turns ?? [], "before"),
    ...finishMoves(page, batchesAfterRollback(phases, run), "before"),
    ...(run === firstMove ? disconnectApiClients(page, "after") : []),
    ...(earlier === undefined ? [] : [ROLLBACK_GATE, measureMatrix(page, earlier)]),
  ];
}

const OWN_FILES = " Leave the files that this page uploads to the host program.";

/** The manual actions of a step, and the commands between them. */
function renderTurn(
  page: RunbookPage,
  { phase, run }: ProvedPhase,
  step: RunStep,
  direction: "forward" | "rollback",
): readonly string[] {
  return (run.manual.get(step.host)?.[direction] ?? []).flatMap((task) => {
    if (task.kind === "manual") {
      const { operation } = task.action;
      const note = step.hasLastRestart && operation !== null && isOfNode(operation) ? OWN_FILES : "";
      return checkbox(`${placedInstruction(step, task.action)}${note}`);
    }
    if (task.kind === "by-hand") return runByHand(page, step.host, task, direction);
    if (direction === "rollback") return revertRecords(page, [task], { phase });
    // No timer may take away an address that the operator has restarted a service with. The new login is the test.
    return [...applyRecords(page, [task], { phase }), ...confirmRecords(page, [task])];
  });
}
