import {
  API_PORT,
  CLUSTER_PORTS,
  type Cluster,
  type ClusterPort,
  type HostId,
  ownersOf,
  type Probe,
  type ProbedPair,
  RKE2_SUPERVISOR,
} from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import {
  buildSnapshotWorld,
  hasMixedMtus,
  judgeFlow,
  ownedAddresses,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import type { VerifyScope } from "./verify-scope.js";

/** What is to be seen of a pair; `any`: nothing is promised. */
export type Expectation = "delivered" | "lost" | "any";

/** One pair that is to be asked, with what is expected of it. */
export interface ExpectedPair extends ProbedPair {
  /** The hosts that own the address; empty for one that nobody in the snapshot has. */
  readonly owners: readonly HostId[];
  readonly expected: Expectation;
  /** All that the simulator says of it, the worst last. */
  readonly verdicts: readonly Verdict[];
}

/**
 * Every sender to every address of a target, in every way that says something: a small packet; a full-size one where the MTUs of the network
 * differ; a TCP connection where the cluster needs one. Sender by sender.
 */
export function expectPairs(scope: VerifyScope): readonly ExpectedPair[] {
  const { snapshot } = scope;
  const hosts = scope.targets.flatMap((id) => snapshot.hosts.get(id) ?? []);
  const virtual = scope.clusters.flatMap((cluster) => virtualAddressOf(cluster, scope) ?? []);
  const judging: Judging = {
    world: buildSnapshotWorld(snapshot),
    owners: ownersOf(snapshot),
    hasSizes:
      scope.hasFullSize === true ||
      hasMixedMtus(
        [...snapshot.hosts.values()].map((host) => ({ id: host.id, stages: [host] })),
        snapshot.segments,
      ),
  };
  const addresses = [...new Set([...ownedAddresses(hosts), ...virtual])];
  return scope.senders.flatMap((from) => [
    ...addresses.flatMap((to) => expectEchoes(judging, from, to)),
    ...connectionsFrom(scope, from).map((connection) => expectConnection(judging, from, connection)),
  ]);
}

interface Judging {
  readonly world: World;
  readonly owners: ReadonlyMap<IPv4, readonly HostId[]>;
  readonly hasSizes: boolean;
}

function expectEchoes(judging: Judging, from: HostId, to: IPv4): readonly ExpectedPair[] {
  const small = expectPair(judging, { from, to, probe: { kind: "echo" } });
  if (!judging.hasSizes || small.expected === "lost" || small.owners.includes(from)) return [small];
  const host = judging.world.indexOf.get(from) ?? 0;
  const full = judgeFlow(judging.world, { host, to, size: "full" }, false);
  if (full.bytes === undefined) return [small];
  const probe: Probe = { kind: "full-size", bytes: full.bytes };
  return [small, { ...small, probe, verdicts: full.verdicts, expected: expectationOf(full.verdicts) }];
}

/** What the simulator says of a small echo or a connection. */
function expectPair({ world, owners }: Judging, pair: ProbedPair): ExpectedPair {
  const host = world.indexOf.get(pair.from);
  const port =
    pair.probe.kind === "tcp" ? { port: { protocol: "tcp", number: pair.probe.port } as const } : {};
  const owning = owners.get(pair.to) ?? [];
  // Whoever holds a virtual address that the snapshot does not have may hold it now.
  const verdicts: readonly Verdict[] =
    host === undefined || owning.length === 0
      ? ["unknown"]
      : judgeFlow(world, { host, to: pair.to, ...port }, false).verdicts;
  return { ...pair, owners: owning, verdicts, expected: expectationOf(verdicts) };
}

/**
 * Verdicts come with the worst last: where the first one is a loss, all are. Where the kernel may choose between an answer and none, or
 * something on the way is not modelled, nothing is expected.
 */
function expectationOf([best, ...others]: readonly Verdict[]): Expectation {
  if (best === undefined || best === "unknown") return "any";
  if (best !== "delivered") return "lost";
  return others.length === 0 ? "delivered" : "any";
}

function expectConnection(
  judging: Judging,
  from: HostId,
  { to, port, isNeeded }: ClusterConnection,
): ExpectedPair {
  const pair = expectPair(judging, { from, to, probe: { kind: "tcp", port } });
  return isNeeded ? pair : { ...pair, expected: "any" };
}

/** A TCP connection that a node of a cluster opens to another one. */
interface ClusterConnection {
  readonly to: IPv4;
  readonly port: number;
  /** Whether it is known to be needed; a distribution that is not known may have other ports in its place. */
  readonly isNeeded: boolean;
}

/** The connections that a host opens to other nodes of its clusters. */
function connectionsFrom(scope: VerifyScope, from: HostId): readonly ClusterConnection[] {
  if (!scope.hasPorts) return [];
  return scope.clusters.flatMap((cluster) => {
    const isNeeded = cluster.distribution === "k3s" || cluster.distribution === "rke2";
    const members = { all: [...cluster.servers, ...cluster.agents], servers: cluster.servers };
    // Other distributions than k3s and RKE2 have the same ports as a rule, and may have been told otherwise.
    const ports = CLUSTER_PORTS.filter((port) => members[port.from].some(({ host }) => host === from));
    const virtual = ports.length === 0 ? null : virtualAddressOf(cluster, scope);
    return [
      ...ports.flatMap((port) =>
        members[port.to]
          .filter(({ host }) => host !== from && scope.targets.includes(host))
          .flatMap(({ host }) => placeOf(scope, host, port) ?? [])
          .map((place) => ({ to: place, port: port.number, isNeeded })),
      ),
      ...(virtual === null ? [] : [{ to: virtual, port: API_PORT, isNeeded }]),
    ];
  });
}

/** The virtual address of a cluster; null where there is none, or none of those who may hold it is looked at. */
function virtualAddressOf({ vip, servers }: Cluster, { targets }: VerifyScope): IPv4 | null {
  return servers.some(({ host }) => targets.includes(host)) ? vip : null;
}

/** Where a port of a member is dialled. A server without a known member of etcd keeps its state elsewhere, or nobody knows where it is. */
function placeOf({ snapshot, nodeAddressOf }: VerifyScope, host: HostId, port: ClusterPort): IPv4 | null {
  const { etcdPeer = null, listening = [] } = snapshot.hosts.get(host) ?? {};
  if (port.number === RKE2_SUPERVISOR && !listening.includes(port.number)) return null;
  // Only etcd is for servers alone. It listens at the address of the member, not at that of the node.
  return port.from === "servers" ? etcdPeer : nodeAddressOf(host);
}
