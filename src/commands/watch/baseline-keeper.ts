import { errorMessage, type HostId } from "#model/index.js";
import {
  type Baseline,
  type BaselinePair,
  buildRing,
  findUnreadIpv6,
  type Heard,
  hostsOfShard,
  learn,
  mergeBaseline,
  type Ring,
  type RunAnnouncement,
  type Shard,
  type ShardHosts,
  type Taking,
  takingHosts,
  takingIpv6,
  takingRun,
  type WatchReading,
  withinFleet,
  withKnownIpv6,
} from "#monitor/watch/index.js";
import { say } from "./messages.js";
import type { KnownRun, RunsSince, WatchClock, WatchedFleet } from "./ports.js";
import type { WatchFolder } from "./watch-folder.js";

/** The inputs that the baseline follows. */
export interface KeeperParts {
  readonly fleet: WatchedFleet;
  readonly shard?: Shard | undefined;
  readonly folder: WatchFolder;
  readonly runs: RunsSince;
  readonly clock: WatchClock;
  /** Whether a pair has a place in the ring. */
  readonly isAsked: (pair: BaselinePair) => boolean;
  /** Called when the baseline changes. */
  readonly onChange: (summary: string) => void;
  readonly onTrouble: (text: string) => void;
}

/** A run silences alerts for this long after it ends, because earlier inspections and probes are still in flight. */
const GRACE_MS = 30_000;
/** The limit while the run's hosts have not been read yet. Renumbered hosts need new sessions. */
const UNREAD_MS = 120_000;
const RETRY_MS = 30_000;
/** Remote hosts answer a few at a time for many rounds, and each update rewrites the whole baseline. */
const LEARN_MS = 60_000;

/**
 * The baseline of a running watch. It is updated by `accept`, finished runs, hosts that answer for the first time, and what the watch
 * learns.
 */
export class BaselineKeeper {
  readonly #parts: KeeperParts;
  #baseline: Baseline;
  #ring: Ring;
  #stamp: string | null;
  #isAdopting = false;
  #isStopped = false;
  #retryMs = Number.NEGATIVE_INFINITY;
  #trouble = "";
  #learnMs = Number.NEGATIVE_INFINITY;
  /** First replies of remote hosts that are not in the baseline yet. */
  #replies: readonly WatchReading[] = [];
  /** Hosts of other shards without probes. They may have joined the fleet since, so their addresses are looked up once. */
  #joined: readonly HostId[];

  constructor(parts: KeeperParts, baseline: Baseline) {
    this.#parts = parts;
    this.#stamp = parts.folder.wantedStamp();
    this.#baseline = withinFleet(baseline, parts.fleet.fleet(), this.hosts);
    this.#ring = buildRing(this.#baseline.pairs.filter(parts.isAsked));
    this.#joined = this.#findUnprobed();
  }

  get hosts(): ShardHosts {
    return hostsOfShard(this.#parts.fleet.fleet(), this.#parts.shard);
  }

  get wanted(): Baseline {
    return this.#baseline;
  }

  get ring(): Ring {
    return this.#ring;
  }

  /** Whether hosts are being read for a new baseline. */
  get isAdopting(): boolean {
    return this.#isAdopting;
  }

  /** Ignores all further responses from hosts. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Updates the baseline and returns the runs that currently silence alerts. Hosts are read in the background if needed. */
  refresh(
    received: ReadonlyMap<HostId, Heard>,
    readings: readonly WatchReading[],
  ): readonly RunAnnouncement[] {
    const { runs, clock } = this.#parts;
    this.#attempt(() => {
      this.#reload();
      const learnt = learn(this.#baseline, this.#takeDue(readings), received);
      if (learnt !== this.#baseline) this.#keep(learnt);
    });
    const recentMs = clock.nowMs() - GRACE_MS;
    const known = runs(Math.min(this.#baseline.sinceMs, recentMs));
    const ended = known.filter(({ endedMs, isWhole }) => isWhole && (endedMs ?? 0) > this.#baseline.sinceMs);
    if (!this.#isAdopting && clock.monotonicMs() >= this.#retryMs) this.#beginAdopting(ended, received);
    const silences = (run: KnownRun): boolean =>
      run.endedMs === null ||
      (run.isWhole && run.endedMs > recentMs) ||
      (ended.includes(run) && (this.#isAdopting || run.endedMs > clock.nowMs() - UNREAD_MS));
    return known.filter(silences).map(({ announcement }) => announcement);
  }

  #takeDue(readings: readonly WatchReading[]): readonly WatchReading[] {
    const nowMs = this.#parts.clock.monotonicMs();
    const first = readings.filter(
      ({ expected, observed }) => expected === "open" && observed === "delivered",
    );
    const all = [...this.#replies, ...first];
    const isDue = nowMs >= this.#learnMs || first.some(({ isRemote }) => !isRemote);
    if (isDue) this.#learnMs = nowMs + LEARN_MS;
    this.#replies = isDue ? [] : all;
    return isDue ? all : [];
  }

  #findUnprobed(): readonly HostId[] {
    const probed = new Set([...this.hosts.read, ...this.#baseline.pairs.map(({ target }) => target)]);
    return this.hosts.pinged.filter((host) => !probed.has(host));
  }

  #reload(): void {
    const { folder, fleet, onChange } = this.#parts;
    const stamp = folder.wantedStamp();
    if (stamp === this.#stamp) return;
    const baseline = folder.readWanted();
    this.#stamp = stamp;
    if (baseline === null) return;
    fleet.reload();
    this.#use(baseline);
    this.#replies = [];
    this.#joined = this.#findUnprobed();
    onChange(say.accepted);
  }

  /** Runs wait until all hosts that they changed answer, except those of other shards that never have. */
  #beginAdopting(ended: readonly KnownRun[], received: ReadonlyMap<HostId, Heard>): void {
    const { own, read } = this.hosts;
    const known = new Set(this.#baseline.hosts.map(({ id }) => id));
    const awake = read.filter((host) => received.get(host)?.kind !== "silent");
    const isReady = ended.every(({ hosts }) =>
      hosts.every((host) => awake.includes(host) || !(own.has(host) || known.has(host))),
    );
    const runs = isReady ? ended : [];
    const newcomers = awake.filter((host) => received.has(host) && !known.has(host));
    const unread = findUnreadIpv6(this.#baseline, received);
    if (runs.length + newcomers.length + unread.length + this.#joined.length === 0) return;
    this.#isAdopting = true;
    void this.#adopt(awake, runs, newcomers, unread).finally(() => {
      this.#isAdopting = false;
    });
  }

  async #adopt(
    awake: readonly HostId[],
    runs: readonly KnownRun[],
    newcomers: readonly HostId[],
    unread: readonly HostId[],
  ): Promise<void> {
    const { fleet, shard, clock, onChange } = this.#parts;
    const fresh = await fleet.read(awake, shard);
    if (this.#isStopped) return;
    this.#retryMs = clock.monotonicMs() + RETRY_MS;
    if (!fresh.ok) return this.#complain(say.notAdopted(fresh.error.message));
    const needed = [...newcomers, ...unread, ...runs.flatMap(({ hosts }) => hosts)].filter((host) =>
      awake.includes(host),
    );
    if (!needed.every((host) => fresh.value.hosts.some(({ id }) => id === host))) return;
    this.#retryMs = Number.NEGATIVE_INFINITY;
    this.#attempt(() => {
      // The operator may have accepted a state meanwhile.
      this.#reload();
      const targets = new Set(fresh.value.pairs.map(({ target }) => target));
      const joined = this.#joined.filter((host) => targets.has(host));
      this.#joined = [];
      if (runs.length + newcomers.length + unread.length + joined.length === 0) return;
      const takings = [
        ...runs.map(({ announcement }) => takingRun(announcement)),
        takingHosts([...newcomers, ...joined]),
        takingIpv6(unread),
      ];
      const changed = runs.flatMap(({ announcement }) => announcement.ipv6);
      const state = withKnownIpv6(fresh.value, this.#baseline, changed);
      const merge = (baseline: Baseline, taking: Taking): Baseline => mergeBaseline(baseline, state, taking);
      const sinceMs = Math.max(this.#baseline.sinceMs, ...runs.map(({ endedMs }) => endedMs ?? 0));
      const names = runs.map(({ announcement }) => announcement.run);
      onChange(say.adopted(names, newcomers, unread, joined));
      this.#keep({ ...takings.reduce(merge, this.#baseline), sinceMs });
    });
  }

  #keep(baseline: Baseline): void {
    this.#use(baseline);
    this.#parts.folder.writeWanted(baseline);
    this.#stamp = this.#parts.folder.wantedStamp();
  }

  #use(baseline: Baseline): void {
    this.#baseline = withinFleet(baseline, this.#parts.fleet.fleet(), this.hosts);
    this.#ring = buildRing(this.#baseline.pairs.filter(this.#parts.isAsked));
  }

  /** If the file cannot be read or written, the watch keeps its current baseline. */
  #attempt(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#complain(say.notAdopted(errorMessage(error)));
    }
  }

  #complain(text: string): void {
    if (text !== this.#trouble) this.#parts.onTrouble(text);
    this.#trouble = text;
  }
}
