/**
 * What a watch probes in a round, and which results raise an alert.
 *
 * For: the baseline, shards, the ring of peers, findings, alerts, silences, and the texts of events and metrics.
 * Not for: querying hosts, timing, files and sockets (`commands/watch`).
 * Law: an alert opens and clears only on evidence, so a silent host clears none; state managed by pods and daemons is not compared.
 */
export type { Alarm } from "./alerts.js";
export {
  type AnnouncedParts,
  findAnnounced,
  type RunAnnouncement,
  type RunIntent,
  takingRun,
} from "./announcement.js";
export { type Baseline, type BaselinePair, buildBaseline, pairId } from "./baseline.js";
export {
  evaluateRound,
  isThere,
  NO_STANDING,
  type RoundQuestion,
  type WatchStanding,
} from "./evaluate-round.js";
export {
  ALERT_KINDS,
  type AlarmKind,
  eventSchema,
  type News,
  type WatchEvent,
  watchEventJsonSchema,
} from "./event.js";
export {
  findDifferences,
  HOST_SETTINGS,
  IPV6_SETTINGS,
  LINK_SETTINGS,
  type WatchDifference,
} from "./facts.js";
export { mentions, type WatchFinding } from "./finding.js";
export { say as sayOfWatch } from "./messages.js";
export { type Counts, countHosts, metricsOf, ROUND_BUCKETS, type WatchView } from "./metrics.js";
export { type MetricFamily, type MetricsFormat, renderMetrics } from "./metrics-text.js";
export { isRed } from "./red-pairs.js";
export {
  acceptReadings,
  findUnreadIpv6,
  learn,
  mergeBaseline,
  type Taking,
  takingHosts,
  takingIpv6,
  type WatchReading,
  withinFleet,
  withKnownIpv6,
} from "./revise-baseline.js";
export { buildRing, choosePairs, type Ring } from "./ring.js";
export { formatShard, hostsOfShard, ONLY_SHARD, type Shard, type ShardHosts } from "./shard.js";
export { type Heard, type NetworkSight, networkSightOf, type Sight } from "./sight.js";
export type { Silence } from "./silence.js";
export type { Lens } from "./steady-part.js";
export {
  baselineSchema,
  memorySchema,
  parseBaseline,
  parseMemory,
  parseSilence,
  renderBaseline,
  renderMemory,
  renderSilence,
  silenceSchema,
  type WatchMemory,
} from "./stored.js";
