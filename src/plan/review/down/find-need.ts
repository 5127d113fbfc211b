import {
  type Cluster,
  type Host,
  type HostId,
  type Invariant,
  isOfCutover,
  isOfEtcd,
  type Route,
  roleOf,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { contains, FAMILIES, type Family, formatIp, type Ip } from "#model/ip/index.js";
import { majorityOf } from "#model/quorum/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import {
  buildWorldIn,
  findInvariant,
  findOutsideAddresses,
  indexOwners,
  isDelivered,
  stageHosts,
} from "#plan/planner/index.js";
import { findAway, isWiringHost, type QuorumQuestion } from "#plan/search/index.js";
import { evaluateFlow, ownedAddresses } from "#simulate/dataplane/index.js";

/** What says which flows are protected. */
interface Protected {
  readonly clusters: readonly Cluster[];
  readonly invariants: readonly Invariant[];
}

/** Explains why traffic of the other hosts needs one that is down; null if none does. `states` have all hosts. */
export function findRouteNeed(
  down: readonly HostId[],
  states: readonly Snapshot[],
  intent: Protected,
): string | null {
  for (const state of new Set(states))
    for (const family of FAMILIES)
      for (const id of down) {
        const flow = findCarriedFlow(state, family, { ...intent, id, down });
        if (flow !== null)
          return `\`${id}\` does not answer, and the traffic from \`${flow.from}\` to \`${formatIp(flow.to)}\` goes through it. Bring it back, or exempt that traffic with an \`expect: free\` invariant.`;
      }
  return null;
}

function findCarriedFlow(
  state: Snapshot,
  family: Family,
  { id, down, clusters, invariants }: Protected & { readonly id: HostId; readonly down: readonly HostId[] },
): { readonly from: HostId; readonly to: Ip } | null {
  const view = snapshotIn(state, family);
  const running = [...view.hosts.values()].filter(
    (host) => !down.includes(host.id) && !isWiringHost(host.id),
  );
  const host = view.hosts.get(id);
  const pods = [
    ...clusters.flatMap(({ podCidr, podCidrs = [podCidr] }) => podCidrs),
    ...(host?.owners?.podNetworks ?? []),
  ];
  const isOfPods = (ip: Ip): boolean => pods.some((network) => contains(network, ip));
  // Every node may have a route to this host's own pods.
  const routes = running.flatMap(({ id: other, routes: own }) =>
    clusters.some((cluster) => roleOf(cluster, other) !== null)
      ? own.filter(({ destination }) => !isOfPods(destination.address))
      : own,
  );
  if (host === undefined || !(isNextHop(host, routes) || isSwitch(host, state))) return null;
  const world = buildWorldIn(state, family);
  const staged = stageHosts(view, []);
  const owners = indexOwners(staged);
  const outside = findOutsideAddresses(staged).filter((ip) => !isOfPods(ip));
  const isCarried = (from: HostId, to: Ip): boolean => {
    const expected = findInvariant(invariants, { from, to }, owners)?.expect ?? "delivered";
    if (expected !== "delivered") return false;
    const { verdicts, paths, backs } = evaluateFlow(world, { host: world.indexOf.get(from) ?? 0, to }, false);
    const works = isDelivered(verdicts) || verdicts.includes("unknown") || outside.includes(to);
    return works && [...paths, ...backs].some((path) => path.includes(id));
  };
  const targets = [...ownedAddresses(running), ...outside];
  for (const { id: from } of running) {
    const to = targets.find((each) => isCarried(from, each));
    if (to !== undefined) return { from, to };
  }
  return null;
}

function isNextHop({ addresses }: Host, routes: readonly Route[]): boolean {
  const own = new Set(addresses.map(({ ip }) => ip));
  return routes
    .flatMap((route) => [route, ...(route.nextHops ?? [])])
    .some(({ gateway }) => gateway !== null && own.has(gateway));
}

function isSwitch({ id, links }: Host, { segments }: Snapshot): boolean {
  const wired = segments.flatMap(({ ports }) => ports.filter(({ host }) => host === id));
  return wired.length > 1 && links.some(({ type }) => type.kind === "bridge");
}

/** A cluster with the servers that it depends on: its etcd members, or all servers if it has no etcd. */
export interface Voters {
  readonly cluster: string;
  readonly members: readonly HostId[];
  readonly hasEtcd: boolean;
}

/** What a plan does to the servers that run. */
interface ServerWork extends Pick<QuorumQuestion, "strategy" | "changes"> {
  readonly guarded: readonly Pick<GuardedStep, "host">[];
}

/** Explains why a cluster needs a server that is down, now or for this work; null if none does. */
export function findQuorumNeed(
  down: readonly HostId[],
  clusters: readonly Voters[],
  work: ServerWork,
): string | null {
  for (const voters of clusters) {
    const lost = voters.members.filter((host) => down.includes(host));
    const why = lost.length === 0 ? null : explainNeed(voters, down, work);
    if (why === null) continue;
    const [verb, pronoun] = lost.length === 1 ? ["does", "it"] : ["do", "them"];
    return `${fewQuoted(lost)} ${verb} not answer, and cluster \`${voters.cluster}\` needs ${pronoun}: ${why}. Bring ${pronoun} back first.`;
  }
  return null;
}

function explainNeed({ members, hasEtcd }: Voters, down: readonly HostId[], work: ServerWork): string | null {
  const running = members.filter((host) => !down.includes(host));
  if (!hasEtcd) return running.length === 0 ? "it has no other server" : null;
  const needed = majorityOf(members.length);
  const count = (left: number): string => `${left} of ${members.length} members left, ${needed} needed`;
  if (running.length < needed) return `etcd has no quorum (${count(running.length)})`;
  const own = work.changes.filter(({ host }) => running.includes(host));
  if (own.some(({ operations }) => operations.some(isOfEtcd)))
    return "every etcd member must learn the new peer addresses";
  if (running.length > needed) return null;
  const [away] = [
    ...findAway(running, work),
    ...(work.strategy === "full-stop" ? running : []),
    ...own.flatMap(({ host, operations }) => (operations.some(isOfCutover) ? host : [])),
    ...running.filter((host) => work.guarded.some((step) => step.host === host)),
  ];
  if (away === undefined) return null;
  return `the change may take \`${away}\` down too, and etcd would lose quorum (${count(running.length - 1)})`;
}
