import {
  type Cluster,
  componentOf,
  DISTRIBUTIONS,
  type Host,
  type HostId,
  type NodeComponent,
} from "#model/index.js";

/** A component that should work on a node. */
export interface NeededComponent extends NodeComponent {
  readonly host: HostId;
  readonly state: Exclude<NodeComponent["state"], "unused">;
}

/** The members whose components run, and fail, apart from each other. */
export function membersWithComponents({ distribution, servers, agents }: Cluster): readonly HostId[] {
  return DISTRIBUTIONS[distribution].hasComponents ? [...servers, ...agents].map(({ host }) => host) : [];
}

/**
 * What the nodes of one cluster should run. A component that a node shows no sign of counts only if another node runs it. The clients
 * of a failed API server are left out.
 */
export function findNeededComponents(
  nodes: readonly Pick<Host, "id" | "components">[],
): readonly NeededComponent[] {
  const all = nodes.flatMap(({ id: host, components = [] }) =>
    components.flatMap(({ state, ...rest }): readonly NeededComponent[] => {
      if (state !== "unused") return [{ host, ...rest, state }];
      const isUsed = nodes.some((other) => componentOf(other, rest.name)?.state === "running");
      return isUsed ? [{ host, ...rest, state: "down" }] : [];
    }),
  );
  // Every node sees that the Service has no endpoints. Those with one of its pods know more.
  const ofDns = all.filter(({ name }) => name === "coredns");
  const witness = ofDns.find(({ state }) => state !== "no-endpoints") ?? ofDns[0];
  const isApiWell = !all.some((each) => each.name === "kube-apiserver" && isFailed(each));
  return all
    .filter((each) => each.state !== "no-endpoints" || each === witness)
    .filter(({ state }) => state !== "disconnected" || isApiWell);
}

/** Whether it does not work. */
export function isFailed({ state }: NeededComponent): boolean {
  return state !== "running";
}

const STATES: Readonly<Record<NeededComponent["state"], string>> = {
  running: "is running",
  suspended: "is suspended by a signal",
  hung: "accepts connections but does not respond",
  disconnected: "has no connection to the API server",
  stopped: "is not running: its unit is stopped",
  masked: "is not running: its unit is masked",
  "no-manifest": "is not running: its static pod manifest is missing",
  "no-pod": "is not running: its DaemonSet has no pod on this node",
  down: "is not running",
  unready: "is running but not ready",
  "no-endpoints": "has no pod, and no other node has a ready one",
};

/** "kubelet on `w1` is not running." */
export function describeComponent({ name, host, state }: NeededComponent): string {
  return `${name} on \`${host}\` ${STATES[state]}.`;
}
