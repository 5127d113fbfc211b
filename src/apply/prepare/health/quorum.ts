import type { HealthReading } from "#apply/engine/index.js";
import type { Cluster, HostId } from "#model/index.js";
import { majorityOf } from "#model/quorum/index.js";
import type { MemberHealth } from "./member.js";
import { say } from "./messages.js";

/** The members of the clusters, by host. */
export type QuorumMembers = ReadonlyMap<HostId, MemberHealth>;

/** What was noted of the servers before the change. */
export interface MembersBefore {
  /** Those with a member that listened. */
  readonly members: readonly HostId[];
  /** Those whose k3s ran without one; missing in notes of older versions. */
  readonly others?: readonly HostId[];
}

/**
 * Whether each cluster keeps quorum: more than half of its voting members are healthy. Learners and servers whose k3s runs without a
 * member do not vote. `before`: their state before the change, or null if it was not checked. A cluster in which no member listened
 * then keeps its state elsewhere (SQLite, an external database), as does a single server without a member. If enough members were not
 * measured, the result is `not-measured`.
 */
export function evaluateQuorum(
  clusters: readonly Cluster[],
  members: QuorumMembers,
  before: MembersBefore | null,
): HealthReading {
  const readings = clusters.map((cluster) => evaluateCluster(cluster, members, before));
  return joinReadings(readings);
}

function evaluateCluster(
  cluster: Cluster,
  members: QuorumMembers,
  before: MembersBefore | null,
): HealthReading {
  const servers = cluster.servers.map(({ host }) => host);
  const states = servers
    .map((host): [HostId, MemberHealth] => [
      host,
      members.get(host) ?? { kind: "not-measured", why: say.notAsked },
    ])
    .filter(([host, state]) => hasVote(host, state, before));
  const isSilent = states.every(([, { kind }]) => kind === "silent" || kind === "absent");
  const hadMembers =
    before === null ? states.length > 1 : servers.some((host) => before.members.includes(host));
  if (isSilent && !hadMembers) return { kind: "healthy" };
  const healthy = states.filter(([, { kind }]) => kind === "healthy").length;
  const unknown = states.filter(([, { kind }]) => kind === "not-measured").length;
  const needed = majorityOf(states.length);
  if (healthy >= needed) return { kind: "healthy" };
  const counted = { cluster: cluster.name, healthy, members: states.length, needed };
  const details = states.flatMap(([host, state]) => wordsOf(host, state));
  if (healthy + unknown >= needed)
    return { kind: "not-measured", why: say.quorumUnknown({ ...counted, details }) };
  return { kind: "unhealthy", what: [say.noQuorum(counted), ...details] };
}

/** A server that had a member has one still, whatever its k3s does meanwhile. */
function hasVote(host: HostId, { kind }: MemberHealth, before: MembersBefore | null): boolean {
  if (kind === "learner") return false;
  const isOther = kind === "absent" || before?.others?.includes(host) === true;
  return !isOther || before?.members.includes(host) === true;
}

/** One sentence for an unhealthy member; none for a healthy one. */
export function wordsOf(host: HostId, state: MemberHealth): readonly string[] {
  switch (state.kind) {
    case "healthy":
    case "absent":
      return [];
    case "learner":
      return [say.learner(host)];
    case "silent":
      return [say.silent(host)];
    case "unhealthy":
      return [say.memberUnhealthy(host, state.what)];
    case "not-measured":
      return [say.memberNotMeasured(host, state.why)];
  }
}

/** The worst of several: unhealthy, then not measured, then healthy. Unhealthy readings are reported together. */
export function joinReadings(readings: readonly HealthReading[]): HealthReading {
  const what = readings.flatMap((reading) => (reading.kind === "unhealthy" ? reading.what : []));
  if (what.length > 0) return { kind: "unhealthy", what };
  const why = readings.flatMap((reading) => (reading.kind === "not-measured" ? [reading.why] : []));
  if (why.length > 0) return { kind: "not-measured", why: why.join("; ") };
  const lags = readings.flatMap((reading) => (reading.kind === "healthy" ? (reading.lagSeconds ?? []) : []));
  return { kind: "healthy", ...(lags.length === 0 ? {} : { lagSeconds: Math.max(...lags) }) };
}
