import {
  describeLostLogins,
  type HealthReading,
  type HostServices,
  type LoginErrors,
  type MeasureHealth,
} from "#apply/engine/index.js";
import { inParallel, type SessionOf } from "#hosts/probe/index.js";
import type { Cluster, HostId } from "#model/index.js";
import { type HealthBaseline, noteBaseline, type PlannedAddresses } from "./baseline.js";
import { type AbsentHost, discountNodes } from "./down-nodes.js";
import { evaluateKubernetes } from "./evaluate-kubernetes.js";
import { evaluateLogs } from "./evaluate-logs.js";
import { evaluateUnits } from "./evaluate-units.js";
import { askKubernetes, type KubernetesView } from "./kubernetes.js";
import { askLogs } from "./logs.js";
import { askMember } from "./member.js";
import { say } from "./messages.js";
import { evaluateQuorum, joinReadings, type QuorumMembers } from "./quorum.js";
import { askUnits, type HostUnits } from "./units.js";

/** The subject of the health measurement. */
export interface HealthRequest {
  readonly clusters: readonly Cluster[];
  readonly sessionOf: SessionOf;
  readonly lostLogins?: (() => LoginErrors) | undefined;
  /** Units that are stopped during the run and must be running at the end; their stop and start messages do not count as distress. */
  readonly services: readonly HostServices[];
  /** Whether nodes restart in the run; their log messages until the cluster is healthy again do not count as distress. */
  readonly hasRestarts?: boolean;
  /** Hosts that the run does without. Their nodes and pods say nothing about the change. */
  readonly down?: readonly AbsentHost[] | undefined;
  /** What was noted before anything changed; null: not yet, or it was lost with the controller. */
  readonly baseline: HealthBaseline | null;
}

/** The health of the clusters of one run. */
export interface ClusterHealth {
  readonly measure: MeasureHealth;
  /** Records members, units, nodes, pods and clocks before anything changes; anything unhealthy then is ignored later. */
  readonly takeBaseline: (planned?: PlannedAddresses) => Promise<HealthBaseline>;
}

type Clocks = Readonly<Record<string, number>>;

const AT_ONCE = 16;

/**
 * Watches the health of clusters over probe sessions. `quorum`: more than half of each cluster's etcd members are healthy; `all`: that,
 * the k3s units, and nodes and pods as before if kubectl answered before; `logs`: no distress messages in the journals since the
 * baseline or, if the run stops or restarts services, since `all` last passed. Never throws and always terminates.
 */
export function watchHealth(request: HealthRequest): ClusterHealth {
  const { services, down = [] } = request;
  let { baseline } = request;
  let since: Clocks | null = services.length === 0 ? (baseline?.clocks ?? null) : null;

  const all = async (): Promise<HealthReading> => {
    const units = await askAllUnits(request);
    const reading = joinReadings([
      evaluateQuorum(request.clusters, await askMembers(request), baseline),
      ...[...units].map(([host, seen]) => evaluateUnits({ host, seen, services, baseline })),
      ...(await askKubernetesOf(request)).map(([cluster, view]) =>
        evaluateKubernetes(cluster, discountNodes(view, down, "ready"), baseline),
      ),
    ]);
    const isDisturbed = services.length > 0 || request.hasRestarts;
    if (reading.kind === "healthy" && (since === null || isDisturbed)) since = clocksOf(units);
    return reading;
  };

  const quorum = async (without: readonly HostId[]): Promise<HealthReading> => {
    const members = await askMembers(request);
    const reading = evaluateQuorum(request.clusters, withoutThese(members, without), baseline);
    return blameLogins(reading, request, members.keys());
  };

  return {
    measure: async (aspect, without = []) => {
      switch (aspect) {
        case "quorum":
          return quorum(without);
        case "all":
          return blameLogins(await all(), request, hostsOf(request));
        case "logs":
          return readJournals(request, baseline, since);
      }
    },
    takeBaseline: async (planned) => {
      const [members, units, views] = await Promise.all([
        askMembers(request),
        askAllUnits(request),
        askKubernetesOf(request),
      ]);
      const byName = new Map(views.map(([{ name }, view]) => [name, discountNodes(view, down, "unready")]));
      baseline = noteBaseline({ members, units, views: byName, planned });
      if (services.length === 0) since = baseline.clocks;
      return baseline;
    },
  };
}

/** A host without a login fails the query of its member, its units and its API server alike. */
function blameLogins(
  reading: HealthReading,
  { lostLogins }: HealthRequest,
  asked: Iterable<HostId>,
): HealthReading {
  if (reading.kind !== "not-measured") return reading;
  return { ...reading, why: describeLostLogins(lostLogins?.(), asked).join("; ") || reading.why };
}

async function askMembers({ clusters, sessionOf }: HealthRequest): Promise<QuorumMembers> {
  const servers = clusters.flatMap((cluster) => cluster.servers.map(({ host }) => host));
  return new Map(
    await inParallel(servers, AT_ONCE, async (host) => [host, await askMember(sessionOf, host)] as const),
  );
}

/** A lone member has no others that could do without it. */
function withoutThese(members: QuorumMembers, away: readonly HostId[]): QuorumMembers {
  const voters = [...members].filter(([, { kind }]) => kind !== "absent");
  if (voters.length < 2) return members;
  const gone = voters.flatMap(([host]) => (away.includes(host) ? [[host, { kind: "silent" }] as const] : []));
  return new Map([...members, ...gone]);
}

async function askAllUnits(request: HealthRequest): Promise<ReadonlyMap<HostId, HostUnits>> {
  const { sessionOf, services } = request;
  const answers = await inParallel(hostsOf(request), AT_ONCE, async (host) => {
    const units = services.flatMap((service) => (service.host === host ? service.units : []));
    return [host, await askUnits(sessionOf, host, units)] as const;
  });
  return new Map(answers);
}

/** The members of the clusters that are not down, and hosts with stopped services. */
function hostsOf({ clusters, services, down = [] }: HealthRequest): readonly HostId[] {
  const members = clusters.flatMap(({ servers, agents }) => [...servers, ...agents].map(({ host }) => host));
  return [...new Set([...members, ...services.map(({ host }) => host)])].filter(
    (id) => !down.some(({ host }) => host === id),
  );
}

function askKubernetesOf({
  clusters,
  sessionOf,
}: HealthRequest): Promise<readonly (readonly [Cluster, KubernetesView])[]> {
  return Promise.all(
    clusters.map(async (cluster) => [cluster, await askServers(sessionOf, cluster)] as const),
  );
}

/** The first server with an answer counts; if one has none, the others are asked too. */
async function askServers(sessionOf: SessionOf, { servers }: Cluster): Promise<KubernetesView> {
  let last: KubernetesView = { kind: "absent" };
  for (const { host } of servers) {
    const view = await askKubernetes(sessionOf, host);
    if (view.kind === "seen") return view;
    if (view.kind === "not-measured") last = view;
  }
  return last;
}

function clocksOf(units: ReadonlyMap<HostId, HostUnits>): Clocks {
  return Object.fromEntries(
    [...units].flatMap(([host, seen]) => (seen.kind === "seen" ? [[host, seen.clock]] : [])),
  );
}

/** Only from hosts known to run k3s units; the others have no such journal. */
async function readJournals(
  request: HealthRequest,
  baseline: HealthBaseline | null,
  since: Clocks | null,
): Promise<HealthReading> {
  const stopped = new Set(request.services.map(({ host }) => host));
  const hosts = hostsOf(request).filter(
    (host) => baseline === null || stopped.has(host) || (baseline.units[host]?.length ?? 0) > 0,
  );
  const readings = await inParallel(hosts, AT_ONCE, async (host): Promise<HealthReading> => {
    const start = since?.[host];
    if (start === undefined) return { kind: "not-measured", why: say.logs(host, say.noStart) };
    return evaluateLogs(host, await askLogs(request.sessionOf, host, start));
  });
  const isHopeless = readings.every((reading) => reading.kind === "not-measured" && reading.isHopeless);
  if (readings.length === 0) return { kind: "not-measured", why: say.noServices, isHopeless };
  return { ...joinReadings(readings), ...(isHopeless ? { isHopeless } : {}) };
}
