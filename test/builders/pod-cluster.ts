import { type Cluster, hostId, type Invariant, type Snapshot } from "#model/index.js";
import { findPlan, type PlanOutcome } from "#plan/planner/index.js";
import type { Strategy } from "#plan/search/index.js";
import { at, buildSnapshot, type HostSketch, net } from "./fleet-builder.js";

const member = (host: string): Cluster["servers"][number] => ({
  host: hostId(host),
  podCidr: null,
  source: at("fleet", 1),
});

/** A cluster of kubeadm with the server `n1` and the agent `n2`. */
export const KUBEADM: Cluster = {
  name: "k",
  distribution: "kubeadm",
  servers: [member("n1")],
  agents: [member("n2")],
  backend: "none",
  podCidr: net("10.244.0.0/16"),
  serviceCidr: net("10.96.0.0/12"),
  vip: null,
  source: at("fleet", 1),
};

/** Node `number` at 10.0.0.1N, with a default route and whatever else is given. */
export function node(number: number, { links, routes, ...more }: HostSketch = {}, mtu = 1500): HostSketch {
  return {
    links: { eth0: { on: "lan", addresses: [`10.0.0.1${number}/24`], mtu }, ...links },
    routes: routes ?? ["default via 10.0.0.1"],
    sysctls: { ip_forward: 1 },
    ...more,
  };
}

/** Two nodes and their router `gw`. */
export function site(n1: HostSketch, n2: HostSketch, routerMtu = 1500): Snapshot {
  return buildSnapshot({
    n1,
    n2,
    gw: { links: { eth0: { on: "lan", addresses: ["10.0.0.1/24"], mtu: routerMtu } } },
  });
}

/** The planner's result for a change to that cluster. */
export function planCluster(
  before: Snapshot,
  after: Snapshot,
  {
    strategies = ["live"],
    invariants = [],
  }: { strategies?: readonly Strategy[]; invariants?: readonly Invariant[] } = {},
): PlanOutcome {
  return findPlan({ before, after, clusters: [KUBEADM], invariants, strategies });
}
