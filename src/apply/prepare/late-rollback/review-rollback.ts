import type { KeptStep, PreflightCheck, RollbackReview, RunProgram } from "#apply/engine/index.js";
import { readCollected } from "#hosts/collect/index.js";
import { inParallel } from "#hosts/probe/index.js";
import {
  errorMessage,
  foldOverlays,
  type Host,
  type HostId,
  InputError,
  need,
  type Snapshot,
  tellOwners,
} from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { type Cell, isOfHolder, nameOfCell } from "#model/probes/index.js";
import { fewQuoted, list, plural } from "#model/text/index.js";
import { clustersOf, invariantsOf, listRenames, type ReadPlan, replayPlan } from "#plan/file/index.js";
import { wordOfLink } from "#simulate/boot/index.js";
import { withoutPods } from "#simulate/live/index.js";
import type { ReadyRun } from "../carry-out.js";
import { excuseBaseline } from "../excuse-baseline.js";
import type { CellEnds } from "../program/gates.js";
import { readPlanOfRun } from "../run-hosts.js";
import { type CheckedRun, checkRollback, type PredictedRollback } from "./check-rollback.js";
import { compareProbes } from "./compare-probes.js";
import { describeLostProbes, describeNewErrors } from "./describe-harms.js";
import { findDependants } from "./find-dependants.js";
import { findHarmedGuests, findNewErrors } from "./find-harm.js";
import { findLaterFiles } from "./later-files.js";
import { findLaterValues } from "./later-values.js";
import { reviewPodNetwork } from "./pod-network.js";
import { predictRollback, type RollbackStates } from "./predict-rollback.js";
import { type RollbackBaseline, saveRollbackBaseline, withoutProbes } from "./rollback-baseline.js";

type ReviewedRun = Pick<ReadyRun, "folder"> & CheckedRun;

/** What the simulator says of a rollback. */
interface Simulated extends Pick<RollbackReview, "objections" | "waivers" | "isWaivable" | "warnings"> {
  /** The probes that would no longer give the result of before the run. */
  readonly outdated: readonly CellEnds[];
}

const MOST_OBJECTIONS = 10;
const MOST_FLOWS = 4;

/**
 * Tests the rollback of a finished run against what the hosts hold now, and saves its baseline. Changes no host. A rollback that cannot
 * be tested has that as its objection, which `--force` overrides like any other.
 */
export async function reviewRollback(
  run: ReviewedRun,
  steps: readonly KeptStep[],
  today: RollbackBaseline,
  isForced: boolean,
): Promise<RollbackReview> {
  const failing = await findFailing(run);
  const { outdated, ...found } = await simulateRollback(run, steps, failing);
  const probes = [...new Set([...outdated, ...failing])];
  const leftOut = probes.map(nameOfCell);
  saveRollbackBaseline(run.folder, { ...today, leftOut });
  return {
    ...found,
    isForced,
    program: withoutProbes(run.program, leftOut),
    leftOut:
      probes.length === 0
        ? null
        : `The network has changed since the run, so the tests left out ${plural(probes.length, "probe")}: ${describeFlows(probes)}`,
  };
}

async function simulateRollback(
  run: ReviewedRun,
  steps: readonly KeptStep[],
  failing: readonly Cell[],
): Promise<Simulated> {
  const { folder, program, hosts } = run;
  const untested = (why: string): Simulated => ({
    objections: [`It cannot be tested: ${why}.`],
    outdated: [],
  });
  if (steps.length === 0) return { objections: [], outdated: [] };
  try {
    const read = readPlanOfRun(folder);
    if (read === null) return untested("the run has lost its copy of the plan");
    const collected = await hosts.collect(program.hosts, read.after.segments);
    const unread = collected.hosts.filter(({ outcome }) => outcome !== "whole").map(({ host }) => host);
    const needed = unread.filter((host) => steps.some((step) => step.host === host));
    if (needed.length > 0) return untested(`the state of ${fewQuoted(needed)} could not be read`);
    const { snapshot } = need(
      readCollected({ ...collected, files: withPlannedNames(collected.files, read) }, ""),
    );
    const live = new Map(
      [...snapshot.hosts].filter(([id]) => program.hosts.includes(id) && !unread.includes(id)),
    );
    const whole = { ...snapshot, hosts: live };
    const states = predictRollback(replayPlan(read), steps, asPlanned(whole, read, program));
    const { harms, ...evaluated } = evaluateRollback({ read, program, failing }, states);
    const ofFiles = await inParallel(states.hosts, 32, (host) =>
      findLaterFiles(host, program, hosts.sessionOf),
    );
    const all = [...harms, ...states.hosts.flatMap(findLaterValues), ...ofFiles.flat()];
    const checks = await checkRollback(run, { plan: read.plan, steps, live: whole, states, harms: all });
    return withChecks(evaluated, [...states.hosts.flatMap(reviewPodNetwork), ...checks]);
  } catch (error) {
    if (error instanceof InputError) return untested(error.message.replace(/\.$/, ""));
    return untested(`the test crashed (${errorMessage(error)}), which is a bug`);
  }
}

/** The files of a snapshot with the names that the NICs have in the plan's networks. */
function withPlannedNames(
  files: ReadonlyMap<string, string>,
  { plan }: ReadPlan,
): ReadonlyMap<string, string> {
  const texts = new Map(files);
  for (const { host, from, to } of listRenames(plan))
    for (const [path, text] of texts)
      if (path.startsWith(`hosts/${host}/`)) texts.set(path, text.replace(wordOfLink(to), from));
  return texts;
}

/**
 * The probes that had one result before and after the run, and have another now. Something else has changed them, so they cannot test the
 * rollback. An election is no such thing: it may be under way, and the previous state has one holder.
 */
async function findFailing({ program, hosts }: ReviewedRun): Promise<readonly Cell[]> {
  const afterRun = new Map(program.phases.at(-1)?.expected.map((cell) => [nameOfCell(cell), cell.expected]));
  const kept = program.baseline.filter(
    (cell) => afterRun.get(nameOfCell(cell)) === cell.expected && !isOfHolder(cell.to),
  );
  const excused = await excuseBaseline({ ...program, baseline: kept }, hosts.measure);
  const working = new Set(excused.program.baseline);
  return kept.filter((cell) => !working.has(cell));
}

function withChecks({ objections, outdated }: Simulated, checks: readonly PreflightCheck[]): Simulated {
  const failed = checks.filter(({ outcome }) => outcome === "failed");
  return {
    objections: [...failed.map(({ detail, hint }) => `${detail} ${hint}`.trimEnd()), ...objections],
    waivers: failed.flatMap(({ waivers = [] }) => waivers),
    isWaivable: objections.length === 0 && failed.every(({ waivers }) => waivers !== undefined),
    warnings: checks.filter(({ outcome }) => outcome === "warning"),
    outdated,
  };
}

/** A run, and its probes that fail already. */
interface FinishedRun {
  readonly failing: readonly Cell[];
  readonly read: ReadPlan;
  readonly program: RunProgram;
}

/**
 * Undoing the run is what the operator has asked for, so whatever the run itself has added or made work may go. Any other loss is an
 * objection.
 */
function evaluateRollback(
  { read, program, failing }: FinishedRun,
  states: RollbackStates,
): Simulated & Pick<PredictedRollback, "harms"> {
  // What was measured as lost does not work today, whatever the model says.
  const measured = new Set(failing);
  const { lost, outdated } = compareProbes(
    read.plan,
    states,
    program.baseline.filter((cell) => !measured.has(cell)),
  );
  const all = [...states.hosts.flatMap(findDependants), ...findHarmedGuests(states, invariantsOf(read.plan))];
  const more = all.length > MOST_OBJECTIONS ? [`And ${all.length - MOST_OBJECTIONS} more.`] : [];
  const harms = [...describeLostProbes(lost), ...describeNewErrors(findNewErrors(states))];
  return { harms, objections: [...all.slice(0, MOST_OBJECTIONS), ...more], outdated };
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
    const { owners = host.owners, elected } = after.hosts.get(host.id) ?? host;
    if (owners === undefined) return host;
    const virtualAddresses = [...owners.virtualAddresses, ...moving];
    return { ...host, owners: { ...owners, virtualAddresses }, ...(elected && { elected }) };
  };
  return new Map([...told.hosts].map(([id, host]) => [id, withOwners(host)]));
}

function describeFlows(cells: readonly CellEnds[]): string {
  return list(
    cells.map(({ from, to }) => `\`${from}\` to ${to}`),
    MOST_FLOWS,
  );
}
