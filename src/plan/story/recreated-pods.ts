import {
  detectPodNetworks,
  factsOfService,
  type Host,
  isRestart,
  linksInUse,
  movedEndpoint,
} from "#model/index.js";
import { POD_NETWORKS } from "#model/software/index.js";
import type { HostChange } from "#plan/search/index.js";
import { movesNode } from "#plan/steps/index.js";
import { isServer, type SteppedPlan } from "./stepped-plan.js";

/** The pods that `apply` recreates because they remember an old address. It finds them in the cluster, so no step lists them. */
export interface RecreatedPods {
  /** On each node that moves: those of the CNI, and those that use the node's address. */
  readonly ofMovedNodes: boolean;
  /** Those of ServiceLB too. */
  readonly serviceLb: boolean;
  /** The pod networks of those nodes, as far as they are known. */
  readonly podNetworks: typeof POD_NETWORKS;
  /** Some have one that is not known. `apply` may find that its agents must restart on all nodes. */
  readonly hasUnknownPodNetwork: boolean;
  /** On all nodes, if its kubeconfig names an address that moves. */
  readonly kubeProxy: boolean;
}

/** Which pods a run of the plan recreates. */
export function findRecreatedPods(plan: SteppedPlan): RecreatedPods {
  const steps = plan.phases.flatMap((phase) => phase.steps).filter(({ isManual }) => !isManual);
  const changes = [...new Set(steps.map(({ change }) => change))].filter(({ operations }) =>
    operations.some(isRestart),
  );
  const moved = changes.filter(movesNode);
  const ofApi = [...moved.filter(({ host }) => isServer(plan, host)), ...changes.filter(movesEndpoint)];
  const starts = moved.flatMap(({ stages }) => stages[0] ?? []);
  return {
    ofMovedNodes: moved.length > 0,
    serviceLb: starts.some(({ owners }) => factsOfService(owners?.service).hasServiceLb),
    podNetworks: [...new Set(starts.flatMap(findPodNetworks))],
    hasUnknownPodNetwork: starts.some(
      (host) =>
        findPodNetworks(host).length === 0 && !host.owners?.announced && !host.owners?.ipv6?.announced,
    ),
    kubeProxy: ofApi.some(({ stages }) => factsOfService(stages[0]?.owners?.service).storesAddresses),
  };
}

function findPodNetworks(host: Host): typeof POD_NETWORKS {
  const shown = detectPodNetworks(linksInUse(host));
  return POD_NETWORKS.filter((record) => record.name === host.podNetwork?.name || shown.includes(record));
}

function movesEndpoint({ operations }: HostChange): boolean {
  return operations.some(
    (each) => each.kind === "owner-acts" && each.settings && movedEndpoint(each.settings) !== null,
  );
}
