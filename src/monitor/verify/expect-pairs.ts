import { type Cluster, componentOf, type HostId, ownersOf, roleOf, snapshotIn } from "#model/index.js";
import { type Family, familyOf, IPV4, type Ip } from "#model/ip/index.js";
import { CLUSTER_PORTS } from "#model/nodes/index.js";
import type { Probe, ProbedPair } from "#model/probes/index.js";
import {
  buildSnapshotWorld,
  evaluateFlow,
  hasMixedMtus,
  ownedAddresses,
  sortVerdicts,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { type ServedPort, servedPort, virtualPort } from "./served-ports.js";
import type { VerifyScope } from "./verify-scope.js";

/** The expected result for a pair; `any` means no expectation. */
export type Expectation = "delivered" | "lost" | "any";

/** One pair to probe, with its expected result. */
export interface ExpectedPair<To extends Ip = Ip> extends ProbedPair<To> {
  /** The hosts that own the address; empty if no host in the snapshot does. */
  readonly owners: readonly HostId[];
  readonly expected: Expectation;
  /** All simulator verdicts for it, worst last. */
  readonly verdicts: readonly Verdict[];
  /** A firewall rule, route or sysctl blocks it, and no invariant says that it should. */
  readonly isBlocked?: true;
}

/**
 * Pairs every sender with every target address, for each useful probe type: a small packet, a full-size one if the network's MTUs
 * differ, and a TCP connection if the cluster needs one. Ordered by sender.
 *
 * @param pinged replaces the addresses that the targets have in the snapshot.
 */
export function expectPairs(
  scope: VerifyScope,
  family: Family = IPV4,
  pinged?: readonly Ip[],
): readonly ExpectedPair[] {
  const snapshot = snapshotIn(scope.snapshot, family);
  const hosts = scope.targets.flatMap((id) => snapshot.hosts.get(id) ?? []);
  const virtual = scope.clusters.flatMap((cluster) => virtualAddressOf(cluster, scope) ?? []);
  const missing = scope.missing ?? new Map<Ip, HostId>();
  const evaluation: Evaluation = {
    world: buildSnapshotWorld(snapshot),
    owners: ownersOf(snapshot),
    missing,
    hasSizes:
      scope.hasFullSize === true ||
      hasMixedMtus(
        [...snapshot.hosts.values()].map((host) => ({ id: host.id, stages: [host] })),
        snapshot.segments,
      ),
  };
  const addresses = [
    ...new Set([...(pinged ?? ownedAddresses(hosts)), ...virtual, ...missing.keys()]),
  ].filter((to) => familyOf(to) === family);
  const listeners = scope.hasPorts ? scope.clusters.flatMap((cluster) => findListeners(scope, cluster)) : [];
  return scope.senders.flatMap((from) => [
    ...addresses.flatMap((to) => expectPings(evaluation, from, to)),
    ...listeners
      .filter((each) => familyOf(each.address) === family && isClient(from, each))
      .map((each) => expectConnection(evaluation, from, each)),
  ]);
}

interface Evaluation {
  readonly world: World;
  readonly owners: ReadonlyMap<Ip, readonly HostId[]>;
  readonly missing: ReadonlyMap<Ip, HostId>;
  readonly hasSizes: boolean;
}

const ECHO: Probe = { kind: "echo" };

function expectPings(evaluation: Evaluation, from: HostId, to: Ip): readonly ExpectedPair[] {
  const ping = { from, to, probe: ECHO };
  const formerOwner = evaluation.missing.get(to);
  if (formerOwner !== undefined) return [{ ...expectPair(evaluation, ping), owners: [formerOwner] }];
  if (!evaluation.hasSizes || evaluation.owners.get(to)?.includes(from))
    return [expectPair(evaluation, ping)];
  const host = evaluation.world.indexOf.get(from) ?? 0;
  const { bytes, verdicts } = evaluateFlow(evaluation.world, { host, to, size: "full" }, false);
  const expected = expectationOf(verdicts);
  // That walk begins with a small ping, and ends there unless it is answered.
  const small = expectPair(evaluation, ping, expected === "delivered" ? verdicts : undefined);
  if (small.expected === "lost" || bytes === undefined) return [small];
  return [small, { ...small, probe: { kind: "full-size", bytes }, verdicts, expected }];
}

/** The simulator's prediction for a small ping or a connection. `known` spares the walk. */
function expectPair(
  { world, owners }: Evaluation,
  pair: ProbedPair,
  known?: readonly Verdict[],
): ExpectedPair {
  const host = world.indexOf.get(pair.from);
  const port =
    pair.probe.kind === "tcp" ? { port: { protocol: "tcp", number: pair.probe.port } as const } : {};
  const owning = owners.get(pair.to) ?? [];
  // A virtual address that is missing from the snapshot may have a holder by now.
  const verdicts: readonly Verdict[] =
    host === undefined || owning.length === 0
      ? ["unknown"]
      : (known ?? sortVerdicts(evaluateFlow(world, { host, to: pair.to, ...port }, false).verdicts));
  const { from, to, probe } = pair;
  return { from, to, probe, owners: owning, verdicts, expected: expectationOf(verdicts) };
}

/**
 * Verdicts are sorted worst last, so if the first is a loss, all are. There is no expectation if the kernel may choose between a reply
 * and none, or if part of the path is not modelled.
 */
function expectationOf([best, ...others]: readonly Verdict[]): Expectation {
  if (best === undefined || best === "unknown") return "any";
  if (best !== "delivered") return "lost";
  return others.length === 0 ? "delivered" : "any";
}

function expectConnection(
  evaluation: Evaluation,
  from: HostId,
  { address: to, number: port, isNeeded }: Listener,
): ExpectedPair {
  const pair = expectPair(evaluation, { from, to, probe: { kind: "tcp", port } });
  return isNeeded ? pair : { ...pair, expected: "any" };
}

/** A TCP port that nodes of a cluster connect to. */
interface Listener extends Pick<ServedPort, "number" | "from" | "isNeeded"> {
  readonly cluster: Cluster;
  readonly address: Ip;
  /** null at the virtual address. */
  readonly host: HostId | null;
}

function findListeners(scope: VerifyScope, cluster: Cluster): readonly Listener[] {
  const { hosts } = scope.snapshot;
  const members = { all: [...cluster.servers, ...cluster.agents], servers: cluster.servers };
  const own = CLUSTER_PORTS.flatMap((port) =>
    members[port.to].flatMap(({ host }) => {
      const served = scope.targets.includes(host) ? servedPort(cluster, hosts.get(host), port) : null;
      // Only etcd is for servers alone.
      const address = port.from === "servers" ? etcdAddressOf(scope, host) : scope.nodeAddressOf(host);
      return served === null || address === null ? [] : { ...served, cluster, address, host };
    }),
  );
  const address = virtualAddressOf(cluster, scope);
  if (address === null) return own;
  const servers = cluster.servers.flatMap(({ host }) => hosts.get(host) ?? []);
  return [...own, { ...virtualPort(cluster, servers), from: "all", cluster, address, host: null }];
}

/** A member may have another address than its node. One without a process shows none, and refuses connections at any. */
function etcdAddressOf({ snapshot, nodeAddressOf }: VerifyScope, id: HostId): Ip | null {
  const host = snapshot.hosts.get(id);
  const member = componentOf(host, "etcd");
  return host?.etcdPeer ?? (member !== undefined && member.pid === undefined ? nodeAddressOf(id) : null);
}

function isClient(sender: HostId, { cluster, host, from }: Listener): boolean {
  const role = roleOf(cluster, sender);
  return host !== sender && (role === "server" || (role === "agent" && from === "all"));
}

/** The virtual address of a cluster; null if there is none, or if none of its possible holders is a target. */
function virtualAddressOf({ vip, servers }: Cluster, { targets }: VerifyScope): Ip | null {
  return servers.some(({ host }) => targets.includes(host)) ? vip : null;
}
