import type { KeptStep, RollbackReview, RunProgram } from "#apply/engine/index.js";
import { readCollected } from "#hosts/collect/index.js";
import {
  errorMessage,
  foldOverlays,
  type Host,
  type HostId,
  type Snapshot,
  tellOwners,
} from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import type { Cell } from "#model/probes/index.js";
import { fewQuoted, list, plural } from "#model/text/index.js";
import { clustersOf, invariantsOf, type ReadPlan, replayPlan } from "#plan/file/index.js";
import { withoutPods } from "#simulate/live/index.js";
import type { ReadyRun } from "../carry-out.js";
import { excuseBaseline } from "../excuse-baseline.js";
import { type CellEnds, mapGates, nameOfCell } from "../program/gates.js";
import { readPlanOfRun } from "../run-hosts.js";
import { compareFlows } from "./compare-flows.js";
import { findDependants } from "./find-dependants.js";
import { findHarmedGuests, findNewErrors } from "./find-harm.js";
import { predictRollback } from "./predict-rollback.js";

type Review = Omit<RollbackReview, "isForced">;

const MOST_OBJECTIONS = 10;
const MOST_FLOWS = 4;

/**
 * Reads the hosts, and tests the rollback of a finished run against what they hold now. Changes nothing. Never throws: a rollback that
 * cannot be tested has that as its objection, which `--force` overrides like any other.
 */
export async function reviewRollback(
  run: Pick<ReadyRun, "folder" | "program" | "hosts">,
  steps: readonly KeptStep[],
  isForced: boolean,
): Promise<RollbackReview> {
  const { folder, program, hosts } = run;
  const unchanged = { objections: [], isForced, program, leftOut: null };
  const untested = (why: string): RollbackReview => ({
    ...unchanged,
    objections: [`It cannot be tested: ${why}.`],
  });
  if (steps.length === 0) return unchanged;
  try {
    const read = readPlanOfRun(folder);
    if (read === null) return untested("the run has lost its copy of the plan");
    const collected = await hosts.collect(program.hosts, read.after.segments);
    const unread = collected.hosts.filter(({ outcome }) => outcome !== "whole").map(({ host }) => host);
    const needed = unread.filter((host) => steps.some((step) => step.host === host));
    if (needed.length > 0) return untested(`the state of ${fewQuoted(needed)} could not be read`);
    const reading = readCollected(collected, "");
    if (!reading.ok) return untested(reading.error.message.replace(/\.$/, ""));
    const { snapshot } = reading.value;
    const live = new Map(
      [...snapshot.hosts].filter(([id]) => program.hosts.includes(id) && !unread.includes(id)),
    );
    const failing = await findFailing(program, hosts.measure);
    return { ...evaluateRollback({ read, program, steps, failing }, { ...snapshot, hosts: live }), isForced };
  } catch (error) {
    return untested(`the test crashed (${errorMessage(error)}), which is a bug`);
  }
}

/** The probes that passed before and after the run, and fail now. Something else has broken them, so they cannot test the rollback. */
async function findFailing(
  program: RunProgram,
  measure: ReadyRun["hosts"]["measure"],
): Promise<readonly Cell[]> {
  const passed = (cells: readonly Cell[]): readonly Cell[] =>
    cells.filter(({ expected }) => expected === "delivered");
  const afterRun = new Set(passed(program.phases.at(-1)?.expected ?? []).map(nameOfCell));
  const kept = passed(program.baseline).filter((cell) => afterRun.has(nameOfCell(cell)));
  const excused = await excuseBaseline({ ...program, baseline: kept }, measure);
  const working = new Set(excused.program.baseline);
  return kept.filter((cell) => !working.has(cell));
}

/** A run, its steps that are in effect, and its probes that fail already. */
interface FinishedRun {
  readonly failing: readonly Cell[];
  readonly read: ReadPlan;
  readonly program: RunProgram;
  readonly steps: readonly KeptStep[];
}

/**
 * Undoing the run is what the operator has asked for, so whatever the run itself has added or made work may go. Any other loss is an
 * objection.
 */
function evaluateRollback({ read, program, steps, failing }: FinishedRun, live: Snapshot): Review {
  const states = predictRollback(replayPlan(read), steps, asPlanned(live, read, program));
  const { broken, outdated: predicted } = compareFlows(states, program.baseline);
  const outdated = [...new Set([...predicted, ...failing])];
  const all = [
    ...states.hosts.flatMap(findDependants),
    ...findHarmedGuests(states, invariantsOf(read.plan)),
    ...(broken.length === 0 ? [] : [`It would break traffic that works now: ${describeFlows(broken)}.`]),
    ...findNewErrors(states),
  ];
  const more = all.length > MOST_OBJECTIONS ? [`And ${all.length - MOST_OBJECTIONS} more.`] : [];
  const objections = [...all.slice(0, MOST_OBJECTIONS), ...more];
  if (outdated.length === 0) return { objections, program, leftOut: null };
  const names = new Set(outdated.map(nameOfCell));
  return {
    objections,
    program: mapGates(program, ({ cells }) => cells.filter((cell) => !names.has(nameOfCell(cell)))),
    leftOut: `The network has changed since the run, so the tests left out ${plural(outdated.length, "probe")}: ${describeFlows(outdated)}`,
  };
}

/** The live hosts in the form that the plan has them in: without single pods, and with what other software owns. */
function asPlanned(
  live: Snapshot,
  { plan, after }: ReadPlan,
  program: RunProgram,
): ReadonlyMap<HostId, Host> {
  const told = tellOwners(foldOverlays(withoutPods(live)), clustersOf(plan));
  const moving = program.movingAddresses.flatMap((text) => parseIp(text) ?? []);
  const withOwners = (host: Host): Host => {
    const owners = after.hosts.get(host.id)?.owners ?? host.owners;
    return owners
      ? { ...host, owners: { ...owners, virtualAddresses: [...owners.virtualAddresses, ...moving] } }
      : host;
  };
  return new Map([...told.hosts].map(([id, host]) => [id, withOwners(host)]));
}

function describeFlows(cells: readonly CellEnds[]): string {
  return list(
    cells.map(({ from, to }) => `\`${from}\` to ${to}`),
    MOST_FLOWS,
  );
}
