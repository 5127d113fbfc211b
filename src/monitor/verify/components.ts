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

/** What the nodes of one cluster should run. A component that a node shows no sign of counts only if another node runs it. */
export function findNeededComponents(
  nodes: readonly Pick<Host, "id" | "components">[],
): readonly NeededComponent[] {
  return nodes.flatMap(({ id: host, components = [] }) =>
    components.flatMap(({ state, ...rest }): readonly NeededComponent[] => {
      if (state !== "unused") return [{ host, ...rest, state }];
      const isUsed = nodes.some((other) => componentOf(other, rest.name)?.state === "running");
      return isUsed ? [{ host, ...rest, state: "down" }] : [];
    }),
  );
}

/** Whether it does not work. */
export function isFailed({ state }: NeededComponent): boolean {
  return state !== "running";
}

const STATES: Readonly<Record<NeededComponent["state"], string>> = {
  running: "is running",
  suspended: "is suspended by a signal",
  hung: "accepts connections but does not respond",
  stopped: "is not running: its unit is stopped",
  masked: "is not running: its unit is masked",
  "no-manifest": "is not running: its static pod manifest is missing",
  "no-pod": "is not running: its DaemonSet has no pod on this node",
  down: "is not running",
};

/** "kubelet on `w1` is not running." */
export function describeComponent({ name, host, state }: NeededComponent): string {
  return `${name} on \`${host}\` ${STATES[state]}.`;
}
