import { type LabPlaces, labDown, labNetworkWords, labUp } from "#hosts/lab/index.js";
import type { HostId } from "#model/index.js";
import { type Controller, startController } from "./controller.js";
import type { Fault } from "./fault.js";
import { type WatchedFlow, type WatchedGaps, watchFlows } from "./flow-watch.js";
import { isAsPromised, type RehearsedRun, type TwinState } from "./rehearsal.js";
import { giveSmallDisk, lift, strike } from "./strike.js";
import type { Twin } from "./twin.js";
import { type ReachedMoment, reachedMoment } from "./watch-journal.js";

/** What every run of one rehearsal shares. */
export interface Stage {
  readonly twin: Twin;
  readonly places: LabPlaces;
  readonly flows: readonly WatchedFlow[];
  /** Words that run this program, before its verb. */
  readonly program: readonly [string, ...string[]];
  readonly planPath: string;
  /** A folder for the journals of a run; a new one for each. */
  readonly newStateFolder: () => string;
  /** Does at devices what a run with this state folder asks a person for, by one of its events. */
  readonly helpPerson: (event: unknown, stateFolder: string) => Promise<void>;
  /** Asks the hosts of the twin what they have. */
  readonly judge: () => Promise<TwinState>;
  /** Of the dead-men: as short as the plan's gates allow, for whoever rehearses waits for them. */
  readonly deadlineSeconds: number;
  /** Aborted: the operator has seen enough. */
  readonly signal: AbortSignal;
}

/** One run, and how many entries its journal had. */
export interface PlayedRun {
  readonly run: RehearsedRun;
  readonly entries: number;
}

/**
 * Builds the twin, carries the plan out on it with this fault, judges it, and takes it down, whatever happens. Rejects where the signal is
 * aborted on the way.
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

/** `options` are those of `apply` for this twin. */
async function play(stage: Stage, fault: Fault | null, options: readonly string[]): Promise<PlayedRun> {
  const { places, flows } = stage;
  const { name } = stage.twin.specification;
  const watch = watchFlows(flows, (host, words) => labNetworkWords(name, host, words, places));
  const state = stage.newStateFolder();
  const begun = performance.now();
  try {
    const apply = ["apply", stage.planPath, "--yes", "--deadline", String(stage.deadlineSeconds), ...options];
    const first = await carryOut(stage, apply, state, fault);
    stage.signal.throwIfAborted();
    if (fault !== null && fault.kind !== "controller-killed") await lift(fault, name, places);
    const second = needsAnother(first.code) ? await carryOut(stage, ["resume"], state, null) : null;
    const { code, said } = second ?? first;
    const secondsToWhole = (performance.now() - (first.struckAt ?? begun)) / 1000;
    const twin = await stage.judge();
    const promised = isAsPromised(code, twin, fault) && (fault !== null || code === DONE);
    const run = {
      fault,
      exitCode: code,
      wasResumed: second !== null,
      state: twin,
      secondsToWhole,
      isAsPromised: promised,
      said: promised ? "" : said,
      ...sumUp(await watch.stop(), twin.absent),
    };
    return { run, entries: first.entries };
  } finally {
    await watch.stop();
  }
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
    // It is waited for below, as the blow is.
    helping.catch(() => undefined);
    const moment = reachedMoment(event);
    if (moment === null) return;
    entries = Math.max(entries, moment.entry);
    if (fault === null || struckAt !== null || !isTime(fault, moment)) return;
    struckAt = performance.now();
    striking = strike(fault, { lab: name, places, controller });
    // It is waited for below; until then its failure is nobody's.
    striking.catch(() => undefined);
  });
  const code = await controller.ended;
  await striking;
  await helping;
  return { code, said: controller.said(), entries, struckAt };
}

/** Carried on by another controller, as an operator would: nobody is left to do it, or it could not tell. */
function needsAnother(code: number | null): boolean {
  return code === null || code === UNKNOWN || code === INTERRUPTED;
}

/** Without a fault, nothing else will do. */
const DONE = 0;
const UNKNOWN = 8;
const INTERRUPTED = 130;

function isTime(fault: Fault, moment: ReachedMoment): boolean {
  if (fault.kind === "controller-killed") return moment.entry >= fault.entry;
  const verb = fault.moment === "armed" ? "arm" : "switch";
  return moment.verb === verb && moment.phase === fault.phase;
}

type Sums = Pick<RehearsedRun, "worst" | "lostEchoes" | "sentEchoes">;

/** What was sent by or to a host without power is no loss of the plan's making. */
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
