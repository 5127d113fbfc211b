import { describeReadings, type JournalNote, type RunProgram } from "#apply/engine/index.js";
import { type Failure, ok, type Result, type Snapshot } from "#model/index.js";
import { type Cell, type CellReading, nameOfCell } from "#model/probes/index.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { openAccepted } from "../program/accepted-cells.js";
import { withAwaitedTunnels } from "../program/find-awaited.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { surveyWorkloads, WORKLOADS } from "../workloads/survey-workloads.js";
import { noteWorkloads } from "../workloads/workload-cells.js";
import { expectProbed, findGateProbes } from "./gate-probes.js";
import { surveyFleet } from "./survey.js";
import { nameSwitchPorts, withSwitchSteps } from "./switch-gates.js";

/** A run whose gates expect what works before it. The notes name what could not be measured. */
interface FittedRun {
  readonly program: RunProgram;
  readonly notes: readonly JournalNote[];
}

/** Measures what the gates have to protect. Changes nothing. */
export async function fitGates(
  { ready, program }: { readonly ready: ReadyPlan; readonly program: RunProgram },
  live: Snapshot,
  hosts: OpenedHosts,
  skipped: readonly string[],
): Promise<Result<FittedRun, Failure>> {
  const [survey, workloads] = await Promise.all([
    surveyFleet(hosts.sessionOf, live, ready.plan, program),
    skipped.includes(WORKLOADS) ? [] : surveyWorkloads(hosts.sessionOf, ready.plan, program),
  ]);
  if (!survey.ok) return survey;
  const probes = findGateProbes(ready, program, { live, survey: survey.value, workloads, skipped });
  const cells = probes.flatMap(({ baseline }) => baseline);
  // A fix starts in an outage: silent hosts are expected, and time is short.
  const { readings, notes } = await measureBefore(cells, hosts.measure, program.fix === undefined ? 3 : 1);
  const steps = await nameSwitchPorts(ready.plan.switchSteps ?? [], program.hosts, hosts.sessionOf);
  const target = ready.states.at(-1) ?? ready.states[0];
  const probed = withSwitchSteps(openAccepted(expectProbed(program, probes, readings), ready), steps, target);
  const hasBalancers = workloads.some(({ balanced = [] }) => balanced.length > 0);
  const covered = workloads.length === 0 ? [] : [noteWorkloads(probed, hasBalancers)];
  return ok({ program: withAwaitedTunnels(probed, [live, target]), notes: [...notes, ...covered] });
}

/** A cell without a result is in no gate, so it is tried again, and the operator is told if that does not help. */
export async function measureBefore(
  cells: readonly Cell[],
  measure: OpenedHosts["measure"],
  attempts: number,
): Promise<{ readonly readings: readonly CellReading[]; readonly notes: readonly JournalNote[] }> {
  const readings = new Map<string, CellReading>();
  let open = cells;
  let unmeasured: readonly CellReading[] = [];
  for (let attempt = 0; attempt < attempts && open.length > 0; attempt += 1) {
    const measured = await measure(open);
    for (const reading of measured) readings.set(nameOfCell(reading.cell), reading);
    unmeasured = measured.filter(({ observed, isGone }) => observed === "not-measured" && !isGone);
    open = unmeasured.map(({ cell }) => cell);
  }
  const detail = `The gates leave out what could not be measured before the change: ${describeReadings(unmeasured, 3).join("; ")}.`;
  return {
    readings: [...readings.values()],
    notes: open.length === 0 ? [] : [{ what: "baseline-excused", detail }],
  };
}
