import type { HostId } from "#model/index.js";
import { type Cell, type NamedTarget, nameTarget, OVER } from "#model/probes/index.js";
import type { ClusterWorkloads } from "./survey-workloads.js";

/** A cell of workloads, with what invariants and gaps are matched against. */
export interface WorkloadTest {
  readonly cell: Cell;
  readonly kind: NamedTarget["kind"];
  /** The destination before the run. */
  readonly address: string;
  /** The node at the far end; missing if a Service chooses it. */
  readonly node?: HostId;
}

type Target = Omit<WorkloadTest, "cell"> & { readonly subject: string };

/** These bound the work of a gate, whatever the size of the cluster. */
const MAX = { nodes: 16, unchanged: 4, peers: 4, services: 4, nodePorts: 2, balancers: 16, clients: 2 };

/**
 * What one gate tests in a cluster. In a large one, mostly `changed` nodes send, and those that probe them. `outsiders` are the
 * clients of node ports and load balancers: a node would serve a load balancer's address itself, even if nothing announces it.
 */
export function listWorkloadTests(
  cluster: ClusterWorkloads,
  changed: ReadonlySet<HostId>,
  outsiders: readonly HostId[],
): readonly WorkloadTest[] {
  const all = [...cluster.nodes.keys()];
  const moved = spread(
    all.filter((node) => changed.has(node)),
    (MAX.nodes - MAX.unchanged) / 2,
  );
  const callers = moved.flatMap((node) => all.at(all.indexOf(node) - 1) ?? []);
  const nodes =
    all.length <= MAX.nodes ? all : [...new Set([...moved, ...callers, ...spread(all, MAX.unchanged)])];
  const exposed = listExposed(withoutPoliced(cluster), nodes);
  const clients = [...outsiders.slice(0, MAX.clients), ...all.slice(0, 1)];
  return [
    ...nodes.flatMap((node) => listFromNode(cluster, node)),
    ...clients.flatMap((from) => exposed.map((target) => buildTest(cluster, from, target, false))),
  ];
}

/** A policy always admits a pod's own node, so a probe with a node's source address may work only while it meets a local endpoint. */
function withoutPoliced(cluster: ClusterWorkloads): ClusterWorkloads {
  const { services, policed } = cluster;
  return {
    ...cluster,
    services: services.filter(({ name }) => !policed.has("") && !policed.has(name.split("/")[0] ?? "")),
  };
}

/** At most that many, evenly apart. */
function spread<T>(list: readonly T[], most: number): readonly T[] {
  const step = Math.max(1, list.length / most);
  return Array.from({ length: most }, (_, index) => list[Math.floor(index * step)]).filter(
    (each) => each !== undefined,
  );
}

/** The node also probes pods itself, as an API server calls webhooks. It sends everything if none of its pods can. */
function listFromNode(cluster: ClusterWorkloads, from: HostId): readonly WorkloadTest[] {
  const hasSender = cluster.nodes.get(from)?.pods.some(({ namespace }) => namespace) ?? true;
  const peers = listPeers(cluster, from);
  const toPods = (...kinds: readonly Target["kind"][]): readonly Target[] =>
    peers.flatMap((node) => {
      const { pods = [], ipv6Pods: [second] = [] } = cluster.nodes.get(node) ?? {};
      const ends = [
        { subject: node, address: pods[0]?.address ?? "" },
        ...(second ? [{ subject: node + OVER.ipv6, address: second.address }] : []),
      ];
      return ends.flatMap((end) => kinds.map((kind) => ({ kind, node, ...end })));
    });
  const ofPods = [
    ...(hasSender ? toPods("to-pod-port") : []),
    ...toPods("to-pod-full"),
    ...listServices(hasSender ? cluster : withoutPoliced(cluster)),
  ];
  return [
    ...toPods("to-pod", "to-pod-port").map((target) => buildTest(cluster, from, target, false)),
    ...ofPods.map((target) => buildTest(cluster, from, target, hasSender)),
  ];
}

/** The next nodes that have pods, in a ring. */
function listPeers({ nodes }: ClusterWorkloads, from: HostId): readonly HostId[] {
  const ring = [...nodes.keys()];
  const place = ring.indexOf(from);
  return [...ring.slice(place + 1), ...ring.slice(0, place)]
    .filter((node) => nodes.get(node)?.pods.length !== 0)
    .slice(0, MAX.peers);
}

function listServices({ api, dns, services }: ClusterWorkloads): readonly Target[] {
  const target = (kind: Target["kind"], address: string | null, name?: string): readonly Target[] =>
    address === null ? [] : [{ kind, address, subject: name ?? address }];
  const others = services.flatMap(({ name, clusterIp }) => target("service", clusterIp, name));
  return [...target("api", api), ...target("cluster-dns", dns), ...limit(others, MAX.services)];
}

function listExposed({ services, nodes }: ClusterWorkloads, chosen: readonly HostId[]): readonly Target[] {
  const withPort = services.filter(({ nodePort }) => nodePort !== null);
  const ports = chosen.flatMap((node) =>
    limit(
      withPort.map(({ name, isIpv6 = false }): Target => {
        const address = nodes.get(node)?.addresses.find((each) => each.includes(":") === isIpv6) ?? "";
        return { kind: "node-port", subject: `${name} on ${node}`, node, address };
      }),
      MAX.nodePorts,
    ),
  );
  const balanced = services.flatMap(({ name, balancers }): readonly Target[] =>
    balancers?.[0] === undefined ? [] : [{ kind: "load-balancer", subject: name, address: balancers[0] }],
  );
  return [...ports, ...limit(balanced, MAX.balancers)];
}

/** Keeps the targets of the first Services. One with two families counts once. */
function limit(targets: readonly Target[], most: number): readonly Target[] {
  const serviceOf = ({ subject }: Target): string | undefined => subject.split(" ")[0];
  const kept = [...new Set(targets.map(serviceOf))].slice(0, most);
  return targets.filter((target) => kept.includes(serviceOf(target)));
}

function buildTest(
  { servers }: ClusterWorkloads,
  from: HostId,
  { subject, ...target }: Target,
  isFromPod: boolean,
): WorkloadTest {
  const to = nameTarget(target.kind, subject);
  return {
    ...target,
    cell: { from, to: isFromPod ? nameTarget("from-pod", to) : to, expected: "delivered", servers },
  };
}
