import { groupBy, memoized } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { RoundQuestion, WatchStanding } from "./evaluate-round.js";
import { isHolder, membersOf } from "./find-in-state.js";
import { mentions, type WatchFinding } from "./finding.js";
import type { MetricFamily, MetricSample } from "./metrics-text.js";
import type { Ring } from "./ring.js";
import type { Shard } from "./shard.js";
import type { Sight } from "./sight.js";
import { isSilencedBy } from "./silence.js";

/** The upper bounds of the round duration buckets, in seconds. */
export const ROUND_BUCKETS = [0.1, 0.25, 0.5, 1, 2.5, 5, 10] as const;

/** What a watch has counted since its start. */
export interface Counts {
  /** For each of `ROUND_BUCKETS`, the number of rounds that took at most that long. */
  readonly buckets: readonly number[];
  readonly rounds: number;
  readonly seconds: number;
  readonly overruns: number;
  readonly probes: Readonly<Record<"delivered" | "lost" | "not-measured", number>>;
  readonly failures: Readonly<Record<"disk" | "webhook" | "dropped", number>>;
}

/** A watch as of its last evaluation. */
export interface WatchView {
  readonly fleet: string;
  readonly shard: Shard;
  readonly version: string;
  readonly question: RoundQuestion;
  readonly standing: WatchStanding;
  readonly findings: readonly WatchFinding[];
  /** How many hosts were assigned to probe each target in the last round. */
  readonly incoming: ReadonlyMap<string, number>;
  readonly counts: Counts;
  readonly outbox: number;
  readonly intervalMs: number;
}

/** A fleet-wide failure must not flood the scraper; `alarms` has the full count. */
const MOST_SERIES = 300;

/** The metrics of a watch: four series for each host, and one for each thing that is wrong. Labels are names, since addresses change. */
export function metricsOf(view: WatchView): readonly MetricFamily[] {
  return [
    gauge("build_info", "The version of Pointsman and the name of the fleet.", [
      [{ version: view.version, fleet: view.fleet }, 1],
    ]),
    ...shardMetrics(view),
    ...alertMetrics(view),
    ...hostMetrics(view),
    ...clusterMetrics(view),
    ...ownMetrics(view),
  ];
}

/** The hosts of the fleet, by how closely this shard watches them. */
export function countHosts({
  hosts,
  wanted,
  ring,
}: RoundQuestion): Readonly<Record<"own" | "sampled" | "pinged" | "unprobed", number>> {
  const own = hosts.own.size;
  const sampled = wanted.hosts.filter(({ id }) => !hosts.own.has(id)).length;
  const pinged = countRemote(ring);
  return { own, sampled, pinged, unprobed: hosts.total - own - sampled - pinged };
}

const countRemote = memoized(
  (ring: Ring): number => new Set([...ring.remote.values()].flat().map(({ target }) => target)).size,
);

function gauge(name: string, help: string, samples: readonly MetricSample[]): MetricFamily {
  return { name, type: "gauge", help, samples };
}

function counter(name: string, help: string, samples: readonly MetricSample[]): MetricFamily {
  return { name, type: "counter", help, samples };
}

function shardMetrics(view: WatchView): readonly MetricFamily[] {
  const { fleet, shard, question } = view;
  const labels = { fleet, shard: String(shard.index) };
  return [
    gauge("shards", "The number of shards that this one expects.", [[labels, shard.count]]),
    gauge(
      "shard_hosts",
      "The hosts of the fleet, by how closely this shard watches them.",
      Object.entries(countHosts(question)).map(([scope, count]) => [{ ...labels, scope }, count]),
    ),
    gauge(
      "floating_address",
      "Floating addresses that this shard cannot compare with all hosts.",
      question.hosts.read.length < question.hosts.total ? listFloating(view).slice(0, MOST_SERIES) : [],
    ),
  ];
}

/** Only Prometheus sees the holders in all shards. */
function listFloating({ fleet, question }: WatchView): readonly MetricSample[] {
  return [...sightsOf(question)].flatMap(([node, { network }]) =>
    question.silences.some((one) => isSilencedBy(one, { kind: "duplicate", hosts: [node] }))
      ? []
      : [...network.addresses]
          .filter(([address, place]) => place === "moving" && !mentions(address, question.ignored))
          .map(([address]): MetricSample => [{ fleet, address, node }, 1]),
  );
}

function alertMetrics({ standing, findings, question }: WatchView): readonly MetricFamily[] {
  const { open } = standing.alarms;
  const loud = open.filter(({ isSilenced }) => !isSilenced);
  const drift = groupBy(
    findings.filter(({ difference }) => difference !== undefined),
    ({ key }) => key,
  );
  const cells = groupBy(
    findings.flatMap(({ flow }) => flow ?? []),
    ({ from, to, probe }) => `${from} ${to} ${probe}`,
  );
  const first = <T>(all: Iterable<T>): readonly T[] => [...all].slice(0, MOST_SERIES);
  const alerts = first([...loud, ...open.filter(({ isSilenced }) => isSilenced)]);
  return [
    gauge("alarms", "Firing alerts.", [
      [{ silenced: "false" }, loud.length],
      [{ silenced: "true" }, open.length - loud.length],
    ]),
    gauge(
      "alarm",
      "One series for each firing alert.",
      alerts.map(({ key, kind, isSilenced }) => [{ key, kind, silenced: String(isSilenced) }, 1]),
    ),
    gauge(
      "drift_items",
      "Differences between a host and its baseline. Absent if there are none.",
      first(drift.values()).map((own) => [{ node: own[0].hosts[0] ?? "", kind: own[0].kind }, own.length]),
    ),
    gauge(
      "pair_state",
      "Pairs that are not as expected: 2 is unreachable, 3 is reachable but should not be.",
      first(cells.values()).map(([{ from, to, probe, expected }]) => [
        { src: from, dst: to, probe },
        expected === "lost" ? 3 : 2,
      ]),
    ),
    gauge("silences", "Active silences, including those of runs.", [[{}, standing.silences.size]]),
    gauge(
      "change_phase",
      "The phase of the run in progress.",
      question.runs.map(({ run, phase }) => [{ change: run }, phase]),
    ),
  ];
}

/** Only of its own hosts, so that the series of shards add up. */
function sightsOf({ heard, hosts }: RoundQuestion): ReadonlyMap<string, Sight> {
  return new Map(
    [...heard].flatMap(([host, last]) =>
      last.kind === "seen" && hosts.own.has(host) ? [[host, last.sight]] : [],
    ),
  );
}

function hostMetrics({ question, findings, incoming }: WatchView): readonly MetricFamily[] {
  const sights = sightsOf(question);
  const asked = groupBy([...question.ring.turns.values()].flat(), ([first]) => first?.from);
  const lost = findings.flatMap(({ flow }) => (flow?.expected === "delivered" ? [flow] : []));
  const missed = groupBy(lost, ({ from }) => from);
  const reachable = question.hosts.read.flatMap((src): readonly MetricSample[] => {
    const remote = question.ring.remote.get(src)?.filter(({ expected }) => expected === "delivered") ?? [];
    const all = (asked.get(src)?.length ?? 0) + remote.length;
    const failing = new Set(missed.get(src)?.map(({ to }) => to)).size;
    return all === 0 || !sights.has(src) || typeof question.blind.get(src)?.why === "string"
      ? []
      : [[{ src }, 1 - failing / all]];
  });
  const tables = [...sights].flatMap(([node, { connections }]): readonly MetricSample[] =>
    connections === null ? [] : [[{ node }, connections.count / connections.limit]],
  );
  const pairs = [...groupBy(question.ring.byId.values(), ({ expected }) => expected)].map(
    ([expected, own]): MetricSample => [{ expected }, own.length],
  );
  const up = [...question.heard.keys()]
    .filter((node) => question.hosts.own.has(node))
    .map((node): MetricSample => [{ node }, Number(sights.has(node))]);
  return [
    gauge("host_up", "Whether the state of a host could be read.", up),
    gauge("probe_reachable_ratio", "The share of its peers that a host reaches with all probes.", reachable),
    gauge(
      "peers_incoming",
      "How many peers were assigned to probe this host in the last round.",
      [...incoming].map(([dst, count]) => [{ dst }, count]),
    ),
    gauge("pairs", "Probes of all pairs, by expected result. `open` ones have never succeeded.", pairs),
    gauge("conntrack_ratio", "How full the conntrack table is.", tables),
  ];
}

function clusterMetrics({ question }: WatchView): readonly MetricFamily[] {
  const sights = sightsOf(question);
  const holders = question.clusters.flatMap(({ name, vip }): readonly MetricSample[] =>
    vip === null
      ? []
      : [[{ cluster: name }, [...sights.values()].filter((one) => isHolder(one, formatIp(vip))).length]],
  );
  const clusters = question.clusters
    .map((cluster) => ({
      cluster: cluster.name,
      states: membersOf(cluster, question.wanted)
        .filter((host) => question.hosts.own.has(host))
        .map((host) => stateOf(sights.get(host))),
    }))
    .filter(({ states }) => states.length > 0);
  const members = clusters.flatMap(({ cluster, states }) =>
    ["healthy", "leaderless", "down", "unknown"].map(
      (state): MetricSample => [{ cluster, state }, states.filter((one) => one === state).length],
    ),
  );
  return [
    gauge("vip_holders", "How many hosts have the virtual address of a cluster.", holders),
    gauge("etcd_members", "Members of etcd by their state.", members),
    gauge(
      "etcd_has_leader",
      "Whether a member has a leader.",
      clusters.map(({ cluster, states }) => [{ cluster }, Number(states.includes("healthy"))]),
    ),
  ];
}

function stateOf(sight: Sight | undefined): string {
  if (sight === undefined) return "unknown";
  if (sight.etcd === null) return "down";
  return sight.etcd.hasLeader ? "healthy" : "leaderless";
}

function ownMetrics({ counts, question, outbox, intervalMs }: WatchView): readonly MetricFamily[] {
  const by = (label: string, values: Readonly<Record<string, number>>): readonly MetricSample[] =>
    Object.entries(values).map(([name, count]) => [{ [label]: name }, count]);
  const lengths: readonly MetricSample[] = [
    ...ROUND_BUCKETS.map(
      (end, index): MetricSample => [
        { le: Number.isInteger(end) ? `${end}.0` : String(end) },
        counts.buckets[index] ?? 0,
        "_bucket",
      ],
    ),
    [{ le: "+Inf" }, counts.rounds, "_bucket"],
    [{}, counts.rounds, "_count"],
    [{}, counts.seconds, "_sum"],
  ];
  return [
    counter("probes", "Probes by result.", by("result", counts.probes)),
    { name: "round_duration_seconds", type: "histogram", help: "How long rounds take.", samples: lengths },
    counter("round_overruns", "Rounds that a host did not finish within the interval.", [
      [{}, counts.overruns],
    ]),
    gauge("round_interval_seconds", "The time between rounds.", [[{}, intervalMs / 1000]]),
    gauge("last_round_timestamp_seconds", "When the last round was evaluated.", [
      [{}, question.nowMs / 1000],
    ]),
    gauge("webhook_queue_events", "Events waiting to be posted to the webhook.", [[{}, outbox]]),
    counter(
      "watch_failures",
      "Failed file writes, failed posts, and dropped events.",
      by("what", counts.failures),
    ),
  ];
}
