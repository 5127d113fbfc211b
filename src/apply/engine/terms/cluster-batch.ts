import { distinctBy, type HostId } from "#model/index.js";

/** A member of a cluster, with the unit that runs it: `k3s`, `k3s-agent`, `rke2-server` or `rke2-agent`. */
export interface ClusterUnit {
  readonly host: HostId;
  readonly unit: string;
}

/** The addresses by which the cluster knows a node. */
export interface NodeAddresses {
  /** Its `InternalIP` in the primary family. */
  readonly address: string;
  /** What flannel tells the other nodes; null: the unit runs no flannel. */
  readonly announced: string | null;
  /** flannel's backend; missing if the run does not change it. */
  readonly backend?: string;
  /** The same in the other family of a dual-stack cluster. */
  readonly second?: Pick<NodeAddresses, "address" | "announced">;
}

/** A node's `InternalIP` in each family. */
export function internalIps({ address, second }: NodeAddresses): readonly string[] {
  return second === undefined ? [address] : [address, second.address];
}

/** A node whose unit starts again in a phase. */
export interface NodeRestart extends ClusterUnit {
  readonly before: NodeAddresses;
  readonly after: NodeAddresses;
}

/** Whether a node comes back at a new address. */
export function isMove(restart: NodeRestart): boolean {
  return onlyAt(restart, "before").length > 0;
}

/** The node addresses that only one side of a restart has. */
export function onlyAt(restart: NodeRestart, side: BatchSide): readonly string[] {
  const others = internalIps(restart[side === "after" ? "before" : "after"]);
  return internalIps(restart[side]).filter((address) => !others.includes(address));
}

/** What a phase does to one cluster besides its network, and so what its gate checks besides the matrix. */
export interface ClusterBatch {
  /** All servers: whichever of them answers is asked about the cluster. */
  readonly servers: readonly ClusterUnit[];
  /** The servers that have an etcd member. */
  readonly members: readonly HostId[];
  /** All nodes, if flannel runs in their pods. */
  readonly flannelNodes?: readonly HostId[];
  readonly restarts: readonly NodeRestart[];
  /**
   * The restarts of the phase's rollback; by default the same. Agents get flannel's backend from the servers, so they restart after
   * them in both directions.
   */
  readonly restartsBack?: readonly NodeRestart[];
  /** One that the run has brought up: exactly one server has it after the phase. */
  readonly virtualAddress?: string;
  /** The networks from which all nodes must accept the pod network's tunnel during the run; missing: it needs no such step. */
  readonly tunnelSources?: readonly string[];
  /** Missing: the pod network is not known to take another address in the phase. */
  readonly following?: Following;
  /** The addresses in the peer URLs of members that move in the run; missing: none does. */
  readonly peers?: readonly ({ readonly host: HostId } & Readonly<Record<BatchSide, readonly string[]>>)[];
}

/** A pod network that finds its nodes' addresses by itself. */
export interface Following {
  readonly name: string;
  /** How often it looks for them. */
  readonly detectionSeconds: number;
  /** How long the other nodes may take to follow it. */
  readonly settleSeconds: number;
  /** The addresses that the nodes have on each side of the phase, and that it gives up there. */
  readonly leaves: Readonly<Record<BatchSide, readonly string[]>>;
}

/** The cluster before a phase, or after it. */
export type BatchSide = "before" | "after";

/** One batch for each cluster that has `tunnelSources`. */
export function listAdmitting(
  phases: readonly { readonly turns?: readonly ClusterBatch[] }[],
): readonly ClusterBatch[] {
  const all = phases
    .flatMap(({ turns = [] }) => turns)
    .filter(({ tunnelSources }) => tunnelSources !== undefined);
  return distinctBy(all, ({ servers }) => `${servers[0]?.host}`);
}
