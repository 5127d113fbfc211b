import { randomUUID } from "node:crypto";
import { lockHolder } from "#apply/prepare/index.js";
import { err, type Failure, InputError, ok, type Result } from "#model/index.js";
import type { Alarm, AlarmKind, Silence } from "#monitor/watch/index.js";
import { loadFleet } from "#workspace/index.js";
import { findStranger } from "./accept.js";
import { attemptWatch } from "./attempt-watch.js";
import { say } from "./messages.js";
import { SYSTEM_CLOCK } from "./system-clock.js";
import type { WatchPlace } from "./watch.js";
import { WatchFolder } from "./watch-folder.js";

/** What is silenced, and for how long. */
export interface SilenceRequest extends WatchPlace {
  readonly forMs: number;
  /** Empty: all. */
  readonly hosts: readonly string[];
  /** Empty: all. */
  readonly kinds: readonly AlarmKind[];
  /** A reason for readers of the events; may be empty. */
  readonly why: string;
}

/** The status of a watch, read from its files. */
export interface WatchStatus {
  readonly fleet: string;
  readonly folder: string;
  /** The process that watches now, or null. */
  readonly pid: number | null;
  readonly alarms: readonly Alarm[];
  readonly silences: readonly Silence[];
}

/** Silences alerts for a period, whether a watch is running now or starts later. It applies to all shards that share the state directory. */
export function silenceWatch(request: SilenceRequest): Promise<Result<Silence, Failure>> {
  const { forMs, hosts, kinds, why } = request;
  return inFolder(request, hosts, (folder, nowMs) => {
    const untilMs = nowMs + forMs;
    const summary = say.silenced([...kinds, ...hosts], new Date(untilMs).toISOString(), why);
    const silence = { id: randomUUID().slice(0, 8), untilMs, hosts, kinds, summary };
    folder.removeSilences(nowMs);
    folder.addSilence(silence);
    return silence;
  });
}

/** Ends all silences except those of runs, and returns them. */
export function unsilenceWatch(place: WatchPlace): Promise<Result<readonly Silence[], Failure>> {
  return inFolder(place, [], (folder, nowMs) => {
    const ended = folder.readSilences(nowMs);
    folder.removeSilences(Number.POSITIVE_INFINITY);
    return ended;
  });
}

/** The status that a watch last saved. Contacts no host. */
export function watchStatus(place: WatchPlace): Promise<Result<WatchStatus, Failure>> {
  const read = (folder: WatchFolder, nowMs: number, fleet: string): WatchStatus => {
    const refusal =
      folder.checkShard() ?? (folder.wantedStamp() === null ? say.noWatch(fleet, folder.path) : null);
    if (refusal !== null) throw new InputError(refusal);
    return {
      fleet,
      folder: folder.path,
      pid: lockHolder(folder.lock)?.pid ?? null,
      alarms: folder.readMemory()?.standing.alarms.open ?? [],
      silences: folder.readSilences(nowMs),
    };
  };
  return inFolder(place, [], read, noStatus);
}

/** A script that asks whether a watch is running gets the same exit code whether one has stopped or none has started. */
function noStatus(fleet: string, folder: string): Failure {
  return { ...say.noWatch(fleet, folder), kind: "unknown" };
}

/** If no watch has ever run here, the state directory is the wrong one, and a silence in it would have no effect. */
function inFolder<T>(
  { source, stateFolder, shard, clock = SYSTEM_CLOCK }: WatchPlace,
  hosts: readonly string[],
  work: (folder: WatchFolder, nowMs: number, fleet: string) => T,
  unwatched = say.noWatch,
): Promise<Result<T, Failure>> {
  return attemptWatch(async () => {
    const fleet = loadFleet(source.file);
    if (!fleet.ok) return fleet;
    const { name } = fleet.value.fleet;
    const folder = new WatchFolder(stateFolder, name, shard);
    const isUnused = folder.wantedStamp() === null && folder.listShards().length === 0;
    const refusal = isUnused ? unwatched(name, folder.path) : findStranger(fleet.value.fleet, hosts);
    return refusal === null ? ok(work(folder, clock.nowMs(), name)) : err(refusal);
  });
}
