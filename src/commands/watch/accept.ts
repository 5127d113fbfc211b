import { type CollectReach, closeAfter } from "#hosts/collect/index.js";
import { err, type Failure, type Fleet, InputError, ok, type Result } from "#model/index.js";
import {
  acceptReadings,
  type Baseline,
  type BaselinePair,
  findDifferences,
  hostsOfShard,
  mergeBaseline,
  pairId,
  sayOfWatch,
  takingHosts,
  type WatchReading,
  withinFleet,
} from "#monitor/watch/index.js";
import { say as sayOfTrace } from "../trace/messages.js";
import { attemptWatch } from "./attempt-watch.js";
import { say } from "./messages.js";
import { openFleet } from "./open-fleet.js";
import type { WatchedFleet } from "./ports.js";
import { wantSnapshot } from "./read-baseline.js";
import { SYSTEM_CLOCK } from "./system-clock.js";
import type { WatchPlace } from "./watch.js";
import { WatchFolder } from "./watch-folder.js";

/** Selects the new baseline. */
export interface AcceptRequest extends WatchPlace {
  readonly reach: CollectReach;
  /** A snapshot directory, or null for the hosts' current state and the measurements between them. */
  readonly snapshot: string | null;
  /** Only these hosts, and the probes from and to them; null: all. */
  readonly hosts: readonly string[] | null;
}

/** What was accepted. */
export interface Accepted {
  /** The hosts whose state was accepted. */
  readonly hosts: readonly string[];
  /** Selected hosts that did not answer. Their baseline is kept. */
  readonly missing: readonly string[];
  /** The changes to the baseline, one per line. */
  readonly changes: readonly string[];
}

/** Makes a state the baseline. A running watch picks it up in its next round. */
export function acceptState(request: AcceptRequest): Promise<Result<Accepted, Failure>> {
  const { source, reach, clock = SYSTEM_CLOCK } = request;
  return closeAfter(openFleet(source, reach, clock, request.shard), (fleet) =>
    attemptWatch(() => acceptFrom(fleet, request)),
  );
}

/** The same, with connections that the caller opens and closes. */
export async function acceptFrom(
  fleet: WatchedFleet,
  request: Omit<AcceptRequest, "reach">,
): Promise<Result<Accepted, Failure>> {
  const { source, snapshot, stateFolder, shard, clock = SYSTEM_CLOCK } = request;
  const folder = new WatchFolder(stateFolder, fleet.fleet().name, shard);
  const refusal = findStranger(fleet.fleet(), request.hosts ?? []) ?? folder.checkShard();
  if (refusal !== null) return err(refusal);
  const part = hostsOfShard(fleet.fleet(), shard);
  const fresh =
    snapshot === null
      ? await fleet.read(part.read, shard)
      : wantSnapshot(snapshot, source, clock.nowMs(), shard);
  if (!fresh.ok) return fresh;
  const named = [...part.own].filter((host) => request.hosts?.includes(host) ?? true);
  const hosts = named.filter((host) => fresh.value.hosts.some(({ id }) => id === host));
  if (hosts.length === 0 && named.length > 0) return err(say.noStateOf(named));
  const taking = takingHosts(request.hosts ?? fleet.fleet().hosts.map(({ id }) => id));
  const isAll = request.hosts === null;
  const old = readOld(() => folder.readWanted(), isAll) ?? { ...fresh.value, hosts: [], pairs: [] };
  // The watch tries remote hosts a few at a time. So what it has learnt is kept, and only failing pings are measured.
  const learnt = new Map(old.pairs.filter(({ isRemote }) => isRemote).map((pair) => [pairId(pair), pair]));
  const failing = new Set(readOld(() => folder.readMemory(), true)?.standing.red.map(({ id }) => id));
  const pairs = fresh.value.pairs.map((pair) =>
    pair.isRemote ? { ...pair, expected: learnt.get(pairId(pair))?.expected ?? pair.expected } : pair,
  );
  const isMeasured = (pair: BaselinePair): boolean =>
    snapshot === null && (!pair.isRemote || failing.has(pairId(pair))) && taking.pair(pair);
  const readings = await fleet.measure(pairs.filter(isMeasured));
  const others = pairs.filter((pair) => !isMeasured(pair));
  const taken = { ...fresh.value, pairs: [...acceptReadings(readings), ...others] };
  const baseline = mergeBaseline(withinFleet(old, fleet.fleet(), part), taken, taking);
  folder.writeWanted(isAll ? { ...baseline, sinceMs: taken.sinceMs } : baseline);
  const changes = [...changedFacts(old, baseline), ...changedPairs(old, readings)];
  return ok({ hosts, missing: named.filter((host) => !hosts.includes(host)), changes });
}

/** The failure for the first name that no host of the fleet has, or null. */
export function findStranger({ hosts }: Fleet, names: readonly string[]): Failure | null {
  const all: readonly string[] = hosts.map(({ id }) => id);
  const stranger = names.find((name) => !all.includes(name));
  return stranger === undefined ? null : sayOfTrace.unknownHost(stranger, all);
}

/** Accepting all hosts is the fix for a damaged file. */
function readOld<T>(read: () => T | null, mayBeDamaged: boolean): T | null {
  try {
    return read();
  } catch (error) {
    if (mayBeDamaged && error instanceof InputError) return null;
    throw error;
  }
}

function changedFacts(old: Baseline, baseline: Baseline): readonly string[] {
  return baseline.hosts.flatMap(({ id, facts, hasEtcd }) => {
    const before = old.hosts.find((host) => host.id === id);
    if (before === undefined) return [];
    const lines = findDifferences(before.facts, facts).map((difference) => say.changedFact(id, difference));
    return before.hasEtcd && !hasEtcd ? [...lines, sayOfWatch.noMember(id)] : lines;
  });
}

function changedPairs(old: Baseline, readings: readonly WatchReading[]): readonly string[] {
  const before = new Map(old.pairs.map((pair) => [pairId(pair), pair.expected]));
  return readings.flatMap((reading) => {
    const expected = before.get(pairId(reading)) ?? reading.expected;
    const isAsBefore =
      expected === "open" || reading.observed === "not-measured" || reading.observed === expected;
    return isAsBefore ? [] : [say.changedPair(pairId(reading), reading.observed)];
  });
}
