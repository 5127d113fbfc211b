import { groupBy, tryRead } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import {
  type Baseline,
  type BaselinePair,
  type Counts,
  choosePairs,
  evaluateRound,
  isThere,
  type Lens,
  mentions,
  ONLY_SHARD,
  ROUND_BUCKETS,
  type Silence,
  type WatchView,
} from "#monitor/watch/index.js";
import { BaselineKeeper, type KeeperParts } from "./baseline-keeper.js";
import { Lanes } from "./lanes.js";
import { say } from "./messages.js";
import type { Recorder } from "./recorder.js";

/** How often and how much a watch probes. */
export interface WatchPace {
  /** From the beginning of one round to that of the next. */
  readonly intervalMs: number;
  /** How many hosts probe each host per round. */
  readonly peers: number;
  /** From one full matrix to the next. */
  readonly fullEveryMs: number;
  /** Whether the clusters' TCP ports are probed. */
  readonly hasPorts: boolean;
  /** Links, addresses and settings that are neither compared nor probed. A trailing `*` matches anything. */
  readonly ignored: readonly string[];
}

/** The dependencies of the rounds. */
export interface RoundsParts extends Omit<KeeperParts, "isAsked" | "onChange"> {
  readonly recorder: Recorder;
  readonly pace: WatchPace;
  readonly version: string;
}

const NO_LENS: Lens = { plugged: [], uplinks: [], stated: [] };
/** If a timer fires later than this, the watch itself has stalled. */
const STALL_MS = 1000;
const GATHER_MS = 100;

/** The main loop of a watch: dispatches rounds to the hosts and has their responses evaluated. */
export class Rounds {
  /** As of the last evaluation; null before the first. */
  view: WatchView | null = null;
  readonly #parts: RoundsParts;
  readonly #lanes: Lanes;
  readonly #keeper: BaselineKeeper;
  readonly #probes = { delivered: 0, lost: 0, "not-measured": 0 };
  #lengths = { buckets: ROUND_BUCKETS.map(() => 0), rounds: 0, seconds: 0, overruns: 0 };
  #incoming: WatchView["incoming"] = new Map();
  #round = 0;
  #fullMs = Number.NEGATIVE_INFINITY;
  /** The last round that was evaluated. */
  #evaluated = -1;
  #isEvaluationLate = false;
  #signal = AbortSignal.abort();

  constructor(parts: RoundsParts, baseline: Baseline) {
    this.#parts = parts;
    this.#lanes = new Lanes(parts.fleet, parts.clock, (round) => void this.#evaluateLate(round));
    const onChange = (summary: string): void => {
      this.#fullMs = Number.NEGATIVE_INFINITY;
      parts.recorder.record([{ event: "wanted", summary }]);
    };
    this.#keeper = new BaselineKeeper(
      { ...parts, onChange, isAsked: (pair) => isAsked(pair, parts.pace) },
      baseline,
    );
  }

  /** Resolves soon after the signal. Later responses are dropped, because the hosts' sessions are being closed. */
  async run(signal: AbortSignal, firstState: string | null): Promise<void> {
    const { recorder, fleet, pace, shard } = this.#parts;
    const summary = say.started(fleet.fleet(), pace.intervalMs, shard);
    recorder.record([{ event: "start", fleet: fleet.fleet().name, summary }]);
    if (firstState !== null) recorder.record([{ event: "wanted", summary: firstState }]);
    this.#signal = signal;
    for (; !signal.aborted; this.#round += 1) await this.#runRound(signal);
    this.#keeper.stop();
    recorder.record([{ event: "stop", summary: say.stopped(recorder.standing.alarms.open.length) }]);
  }

  async #runRound(signal: AbortSignal): Promise<void> {
    const { clock, pace } = this.#parts;
    const begunMs = clock.monotonicMs();
    const tick = clock.sleep(pace.intervalMs, signal).then(() => false);
    const { awaited, isBehind } = this.#deal(begunMs);
    const isInTime = await Promise.race([Promise.all(awaited).then(() => true), tick]);
    if (signal.aborted) return;
    const tookMs = clock.monotonicMs() - begunMs;
    if (tookMs > pace.intervalMs + STALL_MS) this.#lanes.forgive();
    this.#countRound(tookMs / 1000, isBehind || !isInTime);
    this.#evaluator();
    this.#evaluated = this.#round;
    await tick;
    if (clock.monotonicMs() - begunMs > pace.intervalMs + STALL_MS) this.#lanes.forgive();
  }

  /** The round does not wait for a host that was silent. */
  #deal(nowMs: number): { readonly awaited: readonly Promise<void>[]; readonly isBehind: boolean } {
    const { pace, recorder } = this.#parts;
    const { heard } = this.#lanes;
    const round = this.#round;
    const isFull = nowMs - this.#fullMs >= pace.fullEveryMs;
    if (isFull) this.#fullMs = nowMs;
    const red = recorder.standing.red.map(({ id }) => id);
    const chosen = choosePairs(this.#keeper.ring, { round, peers: pace.peers, isFull, red });
    const lenses = new Map(this.#keeper.wanted.hosts.map(({ id, lens }) => [id, lens]));
    const lanes = this.#keeper.hosts.read.map((host) => {
      const pairs = (chosen.get(host) ?? []).filter((pair) => isThere(pair, heard));
      const isSilent = heard.get(host)?.kind === "silent";
      const done = this.#lanes.begin(host, { round, lens: lenses.get(host) ?? NO_LENS, pairs });
      return { done, isSilent, targets: isSilent ? [] : [...new Set(pairs.map(({ target }) => target))] };
    });
    const asked = groupBy(
      lanes.flatMap(({ targets }) => targets),
      (target) => target,
    );
    this.#incoming = new Map(
      [...this.#keeper.ring.turns.keys()].map((target) => [target, asked.get(target)?.length ?? 0]),
    );
    const awake = lanes.filter(({ isSilent }) => !isSilent);
    return {
      awaited: awake.flatMap(({ done }) => done ?? []),
      isBehind: awake.some(({ done }) => done === null),
    };
  }

  /** A loss reported after its round was evaluated does not wait for the next round. Losses that arrive together are evaluated together. */
  async #evaluateLate(round: number): Promise<void> {
    if (round > this.#evaluated || this.#isEvaluationLate) return;
    this.#isEvaluationLate = true;
    await this.#parts.clock.sleep(GATHER_MS, this.#signal);
    this.#isEvaluationLate = false;
    if (!this.#signal.aborted) this.#evaluator();
  }

  #evaluator(): void {
    const { fleet, clock, pace, recorder, version, shard = ONLY_SHARD } = this.#parts;
    const { heard, blind } = this.#lanes;
    const readings = this.#lanes.takeReadings();
    for (const { observed } of readings) this.#probes[observed] += 1;
    // The sessions of hosts being read for a new baseline are busy.
    if (this.#keeper.isAdopting) this.#lanes.forgive();
    this.#lanes.noteOverdue(this.#round);
    const runs = this.#keeper.refresh(heard, readings);
    const { name, clusters, segments } = fleet.fleet();
    const { wanted, ring, hosts } = this.#keeper;
    this.#lanes.keepOnly(hosts.read);
    const known = { round: this.#round, nowMs: clock.nowMs(), hosts, clusters, heard, blind, readings };
    const question = {
      ...known,
      segments,
      wanted,
      ring,
      runs,
      silences: this.#silences(),
      ignored: pace.ignored,
    };
    const { standing, news, findings } = evaluateRound(recorder.standing, question);
    recorder.record(news, standing);
    const counts: Counts = { ...this.#lengths, probes: this.#probes, failures: recorder.failures };
    this.view = {
      fleet: name,
      shard,
      version,
      question,
      standing,
      findings,
      incoming: this.#incoming,
      counts,
      outbox: recorder.waiting,
      intervalMs: pace.intervalMs,
    };
  }

  /** Silences that cannot be read silence nothing. */
  #silences(): readonly Silence[] {
    return tryRead(() => this.#parts.folder.readSilences(this.#parts.clock.nowMs())) ?? [];
  }

  #countRound(seconds: number, isOverrun: boolean): void {
    const old = this.#lengths;
    this.#lengths = {
      buckets: ROUND_BUCKETS.map((end, index) => (old.buckets[index] ?? 0) + Number(seconds <= end)),
      rounds: old.rounds + 1,
      seconds: old.seconds + seconds,
      overruns: old.overruns + Number(isOverrun),
    };
  }
}

function isAsked({ probe, to }: BaselinePair, { hasPorts, ignored }: WatchPace): boolean {
  return (hasPorts || probe.kind !== "tcp") && !mentions(formatIp(to), ignored);
}
