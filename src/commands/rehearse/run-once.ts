import { ACTIVATION_SECONDS, DEFAULT_POLICY } from "#apply/prepare/index.js";
import { type LabPlaces, labDown, labNetworkWords, labUp, slowness } from "#hosts/lab/index.js";
import type { HostId } from "#model/index.js";
import { type Controller, startController } from "./controller.js";
import type { EvaluateReplica } from "./evaluate-replica.js";
import type { Fault } from "./fault.js";
import { type WatchedFlow, type WatchedGaps, watchFlows } from "./flow-watch.js";
import { isAsPromised, type RehearsedRun } from "./rehearsal.js";
import type { Replica } from "./replica.js";
import { giveSmallDisk, lift, strike } from "./strike.js";
import { type ReachedMoment, reachedMoment } from "./watch-journal.js";

/** What every run of one rehearsal shares. */
export interface Stage {
  readonly twin: Replica;
  readonly places: LabPlaces;
  readonly flows: readonly WatchedFlow[];
  /** The command line that starts this program, up to the subcommand. */
  readonly program: readonly [string, ...string[]];
  readonly planPath: string;
  /** Returns a new directory for each run's journals. */
  readonly newStateFolder: () => string;
  /** Performs the manual steps on devices that an event requests, for the run with this state directory. */
  readonly helpPerson: (event: unknown, stateFolder: string) => Promise<void>;
  readonly onEvent: ((event: unknown) => void) | undefined;
  /** Called before each run. */
  readonly observe: () => Promise<EvaluateReplica>;
  /** The rollback timeout, as short as the plan's gates allow, because the operator has to wait for it; null for that of `apply`. */
  readonly deadlineSeconds: number | null;
  /** Aborted if the operator interrupts the rehearsal. */
  readonly signal: AbortSignal;
}

/** One run, and how many entries its journal had. */
export interface PlayedRun {
  readonly run: RehearsedRun;
  readonly entries: number;
}

/**
 * Builds the replica, applies the plan with this fault, checks the result and always tears the replica down. Rejects if the signal is
 * aborted meanwhile.
 */
export async function runOnce(stage: Stage, fault: Fault | null): Promise<PlayedRun> {
  const { twin, places } = stage;
  const { name } = twin.specification;
  await labUp(twin.specification, places, stage.signal);
  try {
    if (fault?.kind === "disk-full") await giveSmallDisk(name, fault.host, places);
    return await play(stage, fault, await twin.makeReady(stage.signal));
  } finally {
    await labDown(name, places);
  }
}

/** `options` are the `apply` options for this replica. */
async function play(stage: Stage, fault: Fault | null, options: readonly string[]): Promise<PlayedRun> {
  const { places, flows } = stage;
  const { name } = stage.twin.specification;
  const evaluate = await stage.observe();
  const watch = watchFlows(flows, (host, words) => labNetworkWords(name, host, words, places));
  const state = stage.newStateFolder();
  const begun = performance.now();
  try {
    const deadline = stage.deadlineSeconds === null ? [] : ["--deadline", String(stage.deadlineSeconds)];
    const apply = ["apply", stage.planPath, "--yes", "--guarded", ...deadline, ...longerLimits(), ...options];
    const first = await carryOut(stage, apply, state, fault);
    stage.signal.throwIfAborted();
    if (fault !== null && fault.kind !== "controller-killed") await lift(fault, name, places);
    const second = needsAnother(first.code) ? await carryOut(stage, ["resume"], state, null) : null;
    const { code, said } = second ?? first;
    const secondsToWhole = (performance.now() - (first.struckAt ?? begun)) / 1000;
    const replica = await evaluate(code === DONE);
    const promised = isAsPromised(code, replica, fault) && (fault !== null || code === DONE);
    const run = {
      fault,
      exitCode: code,
      wasResumed: second !== null,
      state: replica,
      secondsToWhole,
      isAsPromised: promised,
      said: promised ? "" : said,
      ...sumUp(await watch.stop(), replica.absent),
    };
    return { run, entries: first.entries };
  } finally {
    await watch.stop();
  }
}

function longerLimits(): readonly string[] {
  const factor = slowness();
  const seconds = { request: DEFAULT_POLICY.requestTimeoutMs / 1000, activation: ACTIVATION_SECONDS };
  return factor === 1
    ? []
    : Object.entries(seconds).map(([name, usual]) => `--${name}-timeout=${usual * factor}`);
}

interface CarriedOut {
  readonly code: number | null;
  readonly said: string;
  readonly entries: number;
  readonly struckAt: number | null;
}

async function carryOut(
  stage: Stage,
  command: readonly string[],
  state: string,
  fault: Fault | null,
): Promise<CarriedOut> {
  const { program, places } = stage;
  const { name } = stage.twin.specification;
  let entries = 0;
  let struckAt: number | null = null;
  let striking: Promise<void> = Promise.resolve();
  let helping: Promise<void> = Promise.resolve();
  const words = [...program, ...command, "--lab", name, "--state", state, "--events", "-"] as const;
  const controller: Controller = startController(words, stage.signal, (event) => {
    helping = helping.then(() => stage.helpPerson(event, state));
    // Awaited below, like the fault injection.
    helping.catch(() => undefined);
    stage.onEvent?.(event);
    const moment = reachedMoment(event);
    if (moment === null) return;
    entries = Math.max(entries, moment.entry);
    if (fault === null || struckAt !== null || !isTime(fault, moment)) return;
    struckAt = performance.now();
    striking = strike(fault, { lab: name, places, controller });
    // Awaited below. Until then a rejection would be unhandled.
    striking.catch(() => undefined);
  });
  const code = await controller.ended;
  await striking;
  await helping;
  return { code, said: controller.said(), entries, struckAt };
}

/** Whether to resume with another controller, as an operator would: the first one is gone or could not determine the outcome. */
function needsAnother(code: number | null): boolean {
  return code === null || code === UNKNOWN || code === INTERRUPTED;
}

/** The only acceptable exit code without a fault. */
const DONE = 0;
const UNKNOWN = 8;
const INTERRUPTED = 130;

function isTime(fault: Fault, moment: ReachedMoment): boolean {
  if (fault.kind === "controller-killed") return moment.entry >= fault.entry;
  const command = fault.moment === "armed" ? "arm" : "switch";
  return moment.verb === command && moment.phase === fault.phase;
}

type Sums = Pick<RehearsedRun, "worst" | "lostEchoes" | "sentEchoes">;

/** Losses from or to a powered-off host are not caused by the plan. */
function sumUp(watched: readonly WatchedGaps[], absent: readonly HostId[]): Sums {
  const gone = new Set(absent);
  const counted = watched.flatMap(({ from, to, owner, gaps }) =>
    gaps === null || gone.has(from) || gone.has(owner) ? [] : [{ from, to, owner, gaps }],
  );
  const longest = counted.reduce<(typeof counted)[number] | null>(
    (worst, each) => (each.gaps.longestGapMs > (worst?.gaps.longestGapMs ?? 0) ? each : worst),
    null,
  );
  return {
    worst: longest === null ? null : { flow: longest, longestGapMs: longest.gaps.longestGapMs },
    lostEchoes: counted.reduce((sum, { gaps }) => sum + gaps.lost, 0),
    sentEchoes: counted.reduce((sum, { gaps }) => sum + gaps.sent, 0),
  };
}
