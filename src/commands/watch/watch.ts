import { takeLock } from "#apply/prepare/index.js";
import { type CollectReach, closeAfter } from "#hosts/collect/index.js";
import { err, type Failure, ok, type Result } from "#model/index.js";
import {
  type Alarm,
  type Baseline,
  hostsOfShard,
  mergeBaseline,
  type Shard,
  takingHosts,
  type WatchEvent,
  withinFleet,
} from "#monitor/watch/index.js";
import type { FleetSource } from "#workspace/index.js";
import { attemptWatch } from "./attempt-watch.js";
import { followRuns } from "./known-runs.js";
import { type ListenAddress, openListener } from "./listener.js";
import { say } from "./messages.js";
import { openFleet } from "./open-fleet.js";
import type { WatchClock, WatchedFleet } from "./ports.js";
import { postEvents } from "./post-events.js";
import { Recorder } from "./recorder.js";
import { Rounds, type RoundsParts, type WatchPace } from "./rounds.js";
import { SYSTEM_CLOCK } from "./system-clock.js";
import { WatchFolder } from "./watch-folder.js";

/** Identifies a watch. */
export interface WatchPlace {
  readonly source: FleetSource;
  /** As for `apply`: a watch keeps its files there, and finds the runs of its fleet. */
  readonly stateFolder: string;
  /** Missing: one process watches the whole fleet. */
  readonly shard?: Shard;
  /** Defaults to the system clock. */
  readonly clock?: WatchClock;
}

/** What to watch and where to send notifications. */
export interface WatchRequest extends WatchPlace {
  readonly reach: CollectReach;
  /** Ends the watch. */
  readonly signal: AbortSignal;
  /** Missing fields default to `DEFAULT_PACE`. */
  readonly pace?: Partial<WatchPace>;
  /** Missing: neither metrics nor the report are served. */
  readonly listen?: ListenAddress;
  /** The URL that gets every event which is not silenced. */
  readonly webhook?: string;
  /** For `pointsman_build_info`. */
  readonly version?: string;
  readonly onEvent?: (event: WatchEvent) => void;
  /** Receives messages for the operator: where data is stored and served, and failures outside the fleet. */
  readonly tell?: (text: string) => void;
}

/** A round every 5 s in which ten hosts probe each host, and the full matrix every 5 minutes. */
export const DEFAULT_PACE: WatchPace = {
  intervalMs: 5000,
  peers: 10,
  fullEveryMs: 300_000,
  hasPorts: true,
  ignored: [],
};

/**
 * Watches a fleet until the signal is aborted, and returns the alerts open at that time. Changes nothing on hosts. If there is no
 * baseline yet, the current state becomes the baseline. Fails only if it cannot start.
 */
export function watch(request: WatchRequest): Promise<Result<readonly Alarm[], Failure>> {
  const { source, reach, clock = SYSTEM_CLOCK } = request;
  return closeAfter(openFleet(source, reach, clock, request.shard), (fleet) => watchFleet(fleet, request));
}

/** The same, with connections that the caller opens and closes. */
export function watchFleet(
  fleet: WatchedFleet,
  request: Omit<WatchRequest, "source" | "reach">,
): Promise<Result<readonly Alarm[], Failure>> {
  const {
    stateFolder,
    shard,
    clock = SYSTEM_CLOCK,
    tell: onTrouble = () => {},
    onEvent = () => {},
  } = request;
  const { name } = fleet.fleet();
  return attemptWatch(async () => {
    const folder = new WatchFolder(stateFolder, name, shard);
    const lock = takeLock(folder.lock, "watch");
    if (lock.kind !== "held") return err(say.locked(name, lock));
    try {
      const pace = { ...DEFAULT_PACE, ...request.pace };
      const { webhook: url } = request;
      const post =
        url === undefined
          ? null
          : postEvents({ url, fleet: name, shard, clock, intervalMs: pace.intervalMs });
      const recorder = new Recorder({ folder, shard, clock, post, onEvent, onTrouble });
      const runs = followRuns(stateFolder, fleet.fleet);
      const version = request.version ?? "";
      return await serve({ fleet, shard, folder, runs, clock, recorder, pace, version, onTrouble }, request);
    } finally {
      lock.lock.release();
    }
  });
}

async function serve(
  parts: RoundsParts,
  { listen, signal, tell, stateFolder }: Pick<WatchRequest, "stateFolder" | "listen" | "signal" | "tell">,
): Promise<Result<readonly Alarm[], Failure>> {
  const { folder, recorder } = parts;
  let rounds: Rounds | null = null;
  const server = listen === undefined ? ok(null) : await openListener(listen, () => rounds?.view ?? null);
  if (!server.ok) return server;
  try {
    const kept = folder.readWanted();
    const whole = kept === null ? new WatchFolder(stateFolder, parts.fleet.fleet().name).readWanted() : null;
    const baseline = kept === null ? await takeFirst(parts, whole, signal) : ok(kept);
    if (signal.aborted) return ok(recorder.standing.alarms.open);
    if (!baseline.ok) return baseline;
    tell?.(say.places(folder.events, server.value?.url ?? null));
    rounds = new Rounds(parts, baseline.value);
    await rounds.run(
      signal,
      kept === null ? say.firstState(baseline.value.hosts.length, whole !== null) : null,
    );
    await recorder.settle();
    return ok(recorder.standing.alarms.open);
  } finally {
    await server.value?.close();
  }
}

/** The signal closes the sessions, so that a stuck host cannot block the watch. A new shard keeps its part of the `whole` fleet's baseline, so that it accepts no drift. */
async function takeFirst(
  { fleet, shard, folder }: RoundsParts,
  whole: Baseline | null,
  signal: AbortSignal,
): Promise<Result<Baseline, Failure>> {
  const giveUp = (): void => void fleet.close();
  signal.addEventListener("abort", giveUp);
  const hosts = hostsOfShard(fleet.fleet(), shard);
  const fresh = await fleet.read(hosts.read, shard);
  signal.removeEventListener("abort", giveUp);
  if (!fresh.ok || signal.aborted) return fresh;
  const baseline =
    whole === null ? fresh.value : inherit(withinFleet(whole, fleet.fleet(), hosts), fresh.value);
  folder.writeWanted(baseline);
  return ok(baseline);
}

function inherit(old: Baseline, fresh: Baseline): Baseline {
  const known = new Set([...old.hosts.map(({ id }) => id), ...old.pairs.map(({ target }) => target)]);
  const all = new Set([...fresh.hosts.map(({ id }) => id), ...fresh.pairs.map(({ target }) => target)]);
  return mergeBaseline(old, fresh, takingHosts([...all].filter((name) => !known.has(name))));
}
