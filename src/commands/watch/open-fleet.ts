import { type CollectReach, collectSnapshot, openReachTo } from "#hosts/collect/index.js";
import { askHost, measurePairs } from "#hosts/probe/index.js";
import { err, type Failure, ok, type Result, roleOf } from "#model/index.js";
import { hostsOfShard, type Shard } from "#monitor/watch/index.js";
import { type FleetFromHere, type FleetSource, loadFleet, seenFromHere } from "#workspace/index.js";
import { attemptWatch } from "./attempt-watch.js";
import { say } from "./messages.js";
import type { WatchClock, WatchedFleet } from "./ports.js";
import { wantCollected } from "./read-baseline.js";
import { ScanReader } from "./scan-reader.js";
import { SCAN_SCRIPT } from "./scan-script.js";
import { Sessions } from "./sessions.js";

/** The number of pairs grows quadratically, and all are kept. Shards differ in size, so the limit is above their usual one. */
const USUAL_HOSTS = 250;
const MOST_HOSTS = 320;
const SCAN_MS = 15_000;

function loadWatchedFleet(
  file: string,
  reach: CollectReach,
  shard: Shard | undefined,
): Result<FleetFromHere, Failure> {
  const loaded = loadFleet(file);
  if (!loaded.ok) return loaded;
  const fleet = seenFromHere(loaded.value.fleet, reach);
  const { own, total } = hostsOfShard(fleet, shard);
  const shards = Math.max(Math.ceil(total / USUAL_HOSTS), (shard?.count ?? 1) + 1);
  return own.size > MOST_HOSTS ? err(say.tooManyHosts(own.size, MOST_HOSTS, shards)) : ok(fleet);
}

/** Sets up the transport to a fleet's hosts without contacting any. The caller closes it. */
export function openFleet(
  source: FleetSource,
  reach: CollectReach,
  clock: WatchClock,
  shard?: Shard,
): Result<WatchedFleet, Failure> {
  const loaded = loadWatchedFleet(source.file, reach, shard);
  if (!loaded.ok) return loaded;
  let fleet = loaded.value;
  let reader = new ScanReader(fleet.clusters);
  const first = openReachTo(fleet, reach);
  if (!first.ok) return first;
  const newest = (): FleetFromHere => {
    const again = loadWatchedFleet(source.file, reach, shard);
    return again.ok ? again.value : fleet;
  };
  const sessions = new Sessions({ first: first.value, reach, hosts: newest, clock });
  const { sessionOf } = sessions;
  return ok({
    fleet: () => fleet,
    reload: () => {
      fleet = newest();
      reader = new ScanReader(fleet.clusters);
    },
    open: async (host) => {
      const opened = await sessionOf(host);
      return opened.ok ? null : opened.error.why;
    },
    look: async (host, lens) => {
      const words = fleet.clusters.some((cluster) => roleOf(cluster, host) === "server") ? ["etcd"] : [];
      const answer = await askHost(sessionOf, host, { script: SCAN_SCRIPT, words, timeoutMs: SCAN_MS });
      return answer.ok ? reader.read(host, lens, answer.value.stdout) : err(answer.error.why);
    },
    measure: (pairs) => measurePairs(sessionOf, pairs),
    read: async (hosts, part) => {
      const nowMs = clock.nowMs();
      const collected = await collectSnapshot({ sessionOf, hosts, segments: fleet.segments });
      const [one] = collected.hosts;
      if (part !== undefined && hostsOfShard(fleet, part).own.size === 0)
        return ok({ sinceMs: nowMs, hosts: [], pairs: [] });
      if (collected.hosts.every(({ outcome }) => outcome === "not-reached"))
        return err(say.nobodyAnswers(one));
      return attemptWatch(async () => wantCollected(collected, source, nowMs, part));
    },
    close: () => sessions.close(),
  });
}
