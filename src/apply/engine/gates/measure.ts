import { contains, parseIp, parseIpPrefix } from "#model/ip/index.js";
import {
  type Cell,
  type CellReading,
  isOfHolder,
  readCellTarget,
  readWorkloadTarget,
} from "#model/probes/index.js";
import { leaveIfWished, note, type RunContext } from "../rounds/context.js";
import { servicesHeld } from "../rounds/services.js";
import { describeLostLogins } from "../terms/lost-logins.js";
import type { RunPhase } from "../terms/run-program.js";
import { describeAwaited } from "../wording/describe-awaited.js";
import { describeReadings } from "../wording/describe-readings.js";
import { messages } from "../wording/messages.js";
import { type FailureWatch, type GateOutlook, LASTING_MS } from "./lasting-failures.js";

/** What must agree, how many times, and by when. */
export interface GateAsk {
  /** 0: the baseline. */
  readonly phase: number;
  readonly cells: readonly Cell[];
  readonly consecutive: number;
  readonly settleSeconds: number;
  /** In the controller's monotonic milliseconds. */
  readonly untilMs: number;
  /** An earlier end for a gate that fails. One that agrees by then may finish its count. */
  readonly failsAtMs?: number;
  /** Ends the gate still earlier, once a failure is seen to last. */
  readonly watch?: FailureWatch | null;
  /** Whether agreement reached after `untilMs` counts. By default it does not, since a rollback timer is running. */
  readonly mayBeLate?: true;
  /** Another measurement of the same cells has just agreed, so that a ping that must fail needs no second timeout. */
  readonly isRepeated?: boolean;
  /** No step can have changed the cells since they were last measured. */
  readonly isUnchanged?: boolean;
  /** Whether etcd, corosync and Ceph must have their quorums each time. */
  readonly withQuorum: boolean;
  /** Whether an abort request ends it. During rollback that request is already being honoured, and the network needs time. */
  readonly endsOnAbort: boolean;
  /**
   * Returns what has changed on hosts that have applied, or null; such a change ends the gate at once. It is asked from the first
   * measurement on that could pass the gate. Omitted if no host has applied.
   */
  readonly findChange?: () => Promise<string | null>;
  /** Lists the cluster's remaining problems. If omitted, only quorum is checked. */
  readonly lookAtCluster?: () => Promise<readonly string[]>;
  /** Awaited after each measurement that another will follow, with the time until the gate fails. */
  readonly betweenRounds?: (readings: readonly CellReading[], leftMs: number) => Promise<void>;
}

/** Whether it agreed; `what` says what did not, or how often it did. */
export interface GateAnswer {
  readonly passed: boolean;
  readonly what: readonly string[];
  /** Of the last measurement. */
  readonly disagreements: readonly CellReading[];
}

/** A measurement for which agreeing once is enough. */
export interface SingleAsk extends Omit<GateAsk, "consecutive" | "settleSeconds" | "untilMs" | "mayBeLate"> {
  readonly withinSeconds: number;
}

/** Measures until all cells agree once, or the time is over. The last measurement counts, however long it takes. */
export function agreeOnce(run: RunContext, { withinSeconds, ...ask }: SingleAsk): Promise<GateAnswer> {
  const untilMs = run.ports.clock.monotonicMs() + withinSeconds * 1000;
  return passGate(run, { ...ask, consecutive: 1, settleSeconds: 0, untilMs, mayBeLate: true });
}

/** The timeout of a measurement if no phase sets one. */
const WITHOUT_PHASE_SECONDS = 10;

/** How long the matrix around a phase may take to agree. */
export function patienceOf(phase: RunPhase | undefined): number {
  return phase?.gate.timeoutSeconds ?? WITHOUT_PHASE_SECONDS;
}

const SHORTEST_INTERVAL_MS = 250;
const LONGEST_PAUSE_MS = 5000;
/** The maximum number of cells listed; the rest are counted. */
const MOST_NAMED = 8;

/**
 * Measures until all cells agree `consecutive` times in a row over at least `settleSeconds`, time runs out, a failure lasts, or the
 * operator aborts (if that ends this gate). An unmeasured cell or quorum never agrees, unless its pods or its Service are gone. One
 * disagreement resets the count.
 */
export async function passGate(run: RunContext, ask: GateAsk): Promise<GateAnswer> {
  const { clock, emit } = run.ports;
  let agreements = 0;
  let firstMs = 0;
  for (let count = 1; ; count += 1) {
    leaveIfWished(run);
    const startedMs = clock.monotonicMs();
    const isUnchanged = ask.isUnchanged === true || isPastSilence(run, agreements);
    const inspection = await inspectOnce(run, { ...ask, isUnchanged }, count);
    const { readings, disagreements, problems, what, isChanged } = inspection;
    const nowMs = clock.monotonicMs();
    run.lastFailed.cells = disagreements.flatMap(({ cell, observed }) => (observed === "lost" ? cell : []));
    agreements = what.length === 0 ? agreements + 1 : 0;
    if (agreements === 1) firstMs = startedMs;
    const outlook = ask.watch?.(disagreements, startedMs) ?? { kind: "open" };
    const { phase, consecutive: wanted } = ask;
    emit({
      kind: "gate",
      phase,
      agreements,
      wanted,
      disagreements,
      problems,
      ...foresee(ask, outlook, nowMs),
    });
    const isEnough = agreements >= wanted && nowMs - firstMs >= ask.settleSeconds * 1000;
    if (isEnough && isInTime(ask, nowMs)) {
      await noteGone(run, readings);
      return { passed: true, what: [messages.agreed(agreements)], disagreements };
    }
    const pauseMs = pauseOf(ask, nowMs - startedMs, agreements);
    const isOver = outlook.kind === "lasting" || nowMs + pauseMs > endOf(ask, agreements);
    if (isOver || isChanged || isAborted(run, ask))
      return { passed: false, what: explain(what, outlook, nowMs), disagreements };
    await Promise.all([clock.sleep(pauseMs), ask.betweenRounds?.(readings, endOf(ask, 0) - nowMs)]);
  }
}

/** A route takes effect with the next packet. A path that it has opened shows in two measurements, even if an ARP reply is late. */
function isPastSilence({ program }: RunContext, agreements: number): boolean {
  return program.isOfRoutes === true && agreements >= 2;
}

function endOf({ untilMs, failsAtMs = untilMs }: GateAsk, agreements: number): number {
  return agreements > 0 ? untilMs : Math.min(untilMs, failsAtMs);
}

function explain(what: readonly string[], outlook: GateOutlook, nowMs: number): readonly string[] {
  if (outlook.kind === "lasting") return [...what, messages.lasting(nowMs - outlook.sinceMs)];
  return what.length > 0 ? what : [messages.tooLate()];
}

/** For the progress line: how long a failing gate goes on, and why. */
function foresee(
  ask: GateAsk,
  outlook: GateOutlook,
  nowMs: number,
): { secondsLeft: number; awaited?: string } {
  const endMs = Math.min(endOf(ask, 0), "sinceMs" in outlook ? outlook.sinceMs + LASTING_MS : Infinity);
  const secondsLeft = Math.max(0, Math.round((endMs - nowMs) / 1000));
  return outlook.kind === "awaiting"
    ? { secondsLeft, awaited: describeAwaited(outlook.awaited) }
    : { secondsLeft };
}

/** The operator is told once what the gates no longer test. */
async function noteGone(run: RunContext, readings: readonly CellReading[]): Promise<void> {
  const gone = readings.filter(({ isGone }) => isGone);
  if (gone.length === 0) return;
  const detail = `The gate passed, but ${describeReadings(gone, MOST_NAMED).join("; ")}.`;
  const isTold = run.ports.journal
    .entries()
    .some((entry) => entry.kind === "note" && entry.detail === detail);
  if (!isTold) await note(run, "workloads-gone", detail);
}

function isInTime({ untilMs, mayBeLate }: GateAsk, nowMs: number): boolean {
  return mayBeLate === true || nowMs <= untilMs;
}

function isAborted(run: RunContext, { endsOnAbort }: GateAsk): boolean {
  return endsOnAbort && run.ports.control.wish() === "abort";
}

/** The time that a measurement took is part of the settling time. After a failure, the network always gets a moment. */
function pauseOf({ consecutive, settleSeconds }: GateAsk, tookMs: number, agreements: number): number {
  const intervalMs = Math.max(SHORTEST_INTERVAL_MS, (settleSeconds * 1000) / Math.max(1, consecutive - 1));
  const leastMs = agreements > 0 ? 0 : SHORTEST_INTERVAL_MS;
  return Math.min(LONGEST_PAUSE_MS, Math.max(leastMs, intervalMs - tookMs));
}

interface Inspection {
  readonly readings: readonly CellReading[];
  /** The part of `what` that is not about probes. */
  readonly problems: readonly string[];
  readonly disagreements: readonly CellReading[];
  readonly what: readonly string[];
  /** A host has changed since it applied; `what` reports only that. */
  readonly isChanged: boolean;
}

async function inspectOnce(run: RunContext, ask: GateAsk, count: number): Promise<Inspection> {
  const cells = findMeasurable(run, ask.cells);
  const { isRepeated = ask.consecutive > 1, isUnchanged = false } = ask;
  const [readings, quorum, faults = [], change] = await Promise.all([
    cells.length === 0 ? [] : run.ports.measure(cells, { isRepeated, isUnchanged }),
    ask.withQuorum ? run.ports.health("quorum") : ({ kind: "healthy" } as const),
    ask.withQuorum ? run.ports.quorums?.findFaults(ask.phase) : [],
    count < ask.consecutive ? null : (ask.findChange?.() ?? null),
  ]);
  const disagreements = disagreementsOf(cells, readings);
  if (change !== null)
    return { readings, disagreements, problems: [change], what: [change], isChanged: true };
  const unsent = disagreements.filter(({ observed }) => observed === "not-measured");
  const lost = describeLostLogins(
    run.ports.lostLogins?.(),
    unsent.map(({ cell }) => cell.from),
  );
  if (lost.length > 0) {
    // Every other question to these hosts fails for the same reason.
    const problems = [...lost, ...(quorum.kind === "unhealthy" ? [messages.noQuorum(quorum)] : [])];
    const measured = disagreements.filter(({ observed }) => observed !== "not-measured");
    const what = [...problems, ...describeReadings(measured, MOST_NAMED)];
    return { readings, disagreements, problems, what, isChanged: false };
  }
  // Not concurrently with `findChange`: both call the host program, over one session per host.
  const cluster = (await ask.lookAtCluster?.()) ?? [];
  const problems = [
    ...(quorum.kind === "healthy" ? [] : [messages.noQuorum(quorum)]),
    ...[...faults, ...cluster].slice(0, MOST_NAMED),
  ];
  const what = [...describeReadings(disagreements, MOST_NAMED), ...problems];
  return { readings, disagreements, problems, what, isChanged: false };
}

/**
 * Workloads and elections are left out while nodes are stopped. During a full stop with restarts, so is the whole pod network: it follows
 * the change only when the cluster starts.
 */
function findMeasurable(run: RunContext, cells: readonly Cell[]): readonly Cell[] {
  const { starts, podNetworks = [] } = run.program;
  if (servicesHeld(run).length === 0) return cells;
  const networks = starts === undefined ? [] : podNetworks.flatMap((text) => parseIpPrefix(text) ?? []);
  return cells.filter(({ to }) => {
    if (readWorkloadTarget(to) !== null || isOfHolder(to)) return false;
    const ip = parseIp(readCellTarget(to).address);
    return ip === null || !networks.some((network) => contains(network, ip));
  });
}

/** Readings that do not show what was expected; a cell without a reading was not measured. */
function disagreementsOf(cells: readonly Cell[], readings: readonly CellReading[]): readonly CellReading[] {
  const byPair = new Map(readings.map((reading) => [pairOf(reading.cell), reading]));
  return cells
    .map(({ from, to, expected }): CellReading => {
      const cell = { from, to, expected };
      const reading = byPair.get(pairOf(cell));
      return reading === undefined
        ? { cell, observed: "not-measured", why: messages.noReading() }
        : { ...reading, cell };
    })
    .filter(({ cell, observed, isGone }) => !isGone && cell.expected !== "any" && cell.expected !== observed);
}

function pairOf({ from, to }: Cell): string {
  return `${from} ${to}`;
}
