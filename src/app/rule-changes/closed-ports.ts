import { buildSnapshotWorld, judgeFlow } from "#dataplane/index.js";
import type { IPv4 } from "#ip/index.js";
import {
  type ClusterNode,
  findNodes,
  type HostId,
  type LinkName,
  portsBetween,
  type ServicePort,
  type Source,
} from "#model/index.js";
import { nodeAddressOf } from "../caveats/node-address.js";
import type { Network } from "../network.js";

/** A port that one member needs of another, and the rule that closes it. */
export interface ClosedPort {
  readonly from: HostId;
  readonly to: HostId;
  readonly port: ServicePort;
  /** Whose rule it is. */
  readonly host: HostId;
  readonly link: LinkName | null;
  readonly source: Source;
}

/** Senders that are asked for each node: in a large cluster its servers and first agents stand for all. */
const MAX_SENDERS = 16;

/** The ports of clusters that rules close in the second network, and that were open or not needed in the first. */
export function findNewlyClosed(before: Network, after: Network): readonly ClosedPort[] {
  const keyOf = ({ from, to, port }: ClosedPort): string => `${from} ${to} ${port.protocol} ${port.number}`;
  const closed = findClosed(after);
  const known = new Set(closed.length === 0 ? [] : findClosed(before).map(keyOf));
  return closed.filter((each) => !known.has(keyOf(each)));
}

/** The ports that rules close; `only`: those of this node. */
export function findClosed(network: Network, only?: HostId): readonly ClosedPort[] {
  const world = buildSnapshotWorld(network.snapshot);
  const nodes = [...findNodes(network.snapshot.hosts, network.fleet?.clusters ?? []).values()];
  const judge = (from: ClusterNode, node: ClusterNode): readonly ClosedPort[] =>
    needsOf(network, from, node).flatMap(({ to, port }) => {
      const { verdict, hops } = judgeFlow(
        world,
        { host: world.indexOf.get(from.host.id) ?? 0, to, port },
        true,
      );
      const drop = hops.findLast(({ decision }) => decision === "drop");
      if (verdict !== "lost" || drop?.filter === undefined) return [];
      return [
        {
          from: from.host.id,
          to: node.host.id,
          port,
          host: drop.host,
          link: drop.link,
          source: drop.filter.source,
        },
      ];
    });
  return nodes
    .filter(({ host }) => only === undefined || host.id === only)
    .flatMap((node) =>
      nodes
        .filter((from) => from !== node && from.cluster === node.cluster)
        .slice(0, MAX_SENDERS)
        .flatMap((from) => judge(from, node)),
    );
}

function needsOf(
  network: Network,
  from: ClusterNode,
  node: ClusterNode,
): readonly { readonly to: IPv4; readonly port: ServicePort }[] {
  const to = nodeAddressOf(network, node.host.id);
  if (to === null) return [];
  const tunnels = node.host.links.flatMap(({ name, type }) =>
    type.kind === "vxlan" && /^flannel|\.calico$/.test(name) ? [type] : [],
  );
  return [
    ...portsBetween(from, node).map(({ number }) => ({ to, port: { protocol: "tcp", number } }) as const),
    ...tunnels.map(
      ({ local, port }) => ({ to: local ?? to, port: { protocol: "udp", number: port } }) as const,
    ),
  ];
}
