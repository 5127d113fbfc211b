import { type Cluster, findSshPorts, type HostId, type Invariant, type SshPorts } from "#model/index.js";
import { type Network, tellEtcdMembers } from "#simulate/boot/index.js";
import { clusterNetwork } from "./cluster-needs.js";
import { findIdleAnswers } from "./idle-answers.js";

/** What is wanted of a change besides its target: whose services run where, and what may be said of flows. */
export interface PlanIntent {
  readonly clusters: readonly Cluster[];
  readonly operator: HostId | null;
  readonly sshPorts: SshPorts;
  readonly invariants: readonly Invariant[];
}

/** What the fleet file states, that of the target first, and then what nobody has to state. */
export function planIntent(before: Network, after: Network): PlanIntent {
  const fleet = after.fleet ?? before.fleet;
  return {
    clusters:
      fleet?.clusters.map((cluster) => tellServiceNetwork(tellEtcdMembers(cluster, before), before)) ?? [],
    operator: fleet?.operator ?? null,
    sshPorts: findSshPorts(fleet?.hosts ?? []),
    invariants: [...(fleet?.invariants ?? []), ...findIdleAnswers(before, after)],
  };
}

/** The same object if nothing differs: ratings are cached by it. */
function tellServiceNetwork(cluster: Cluster, network: Network): Cluster {
  const serviceCidr = clusterNetwork(network, cluster, "serviceCidr");
  return serviceCidr === cluster.serviceCidr ? cluster : { ...cluster, serviceCidr };
}
