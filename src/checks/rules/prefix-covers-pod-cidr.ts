import { FAMILIES, type Prefix } from "#model/ip/index.js";
import { factsOfSetup, setupOf, usedPartOf } from "#model/nodes/index.js";
import { checkClusterNetwork } from "../facts/cluster-network.js";
import type { ClusterView } from "../facts/cluster-view.js";
import { defineRule } from "../findings/rule.js";

/**
 * @check A node's subnet overlaps the pod CIDR, as that of `10.10.0.2/8` overlaps `10.42.0.0/16`. Pod addresses without
 * a flannel route are then resolved by ARP on the LAN, where any host may reply. It is an error, or a warning with
 * `host-gw` on one segment or with backend `none`. The cluster's own interfaces, such as `cni0`, are ignored.
 *
 * The pod CIDR comes from the k3s config, the fleet file or the k3s default, in that order. With only a snapshot, it is
 * inferred from flannel's routes. Under Cilium, only its first /16 counts, unless there are more than 256 nodes.
 *
 * **Fix:** Use a longer prefix and reach other networks through a gateway, or use `host-gw` on one segment. Changing
 * the pod CIDR requires a new cluster.
 */
export const prefixCoversPodCidr = defineRule({
  name: "prefix-covers-pod-cidr",
  families: FAMILIES,
  title: "A node subnet overlaps the pod CIDR",
  explanation:
    "Pod addresses without a flannel route, such as those of a stopped, new or removed node, are resolved by ARP on the LAN. The traffic is lost, or goes to any host that replies. This is an error with VXLAN; host-gw works if all nodes share a segment.",
  check: (input) => checkClusterNetwork(input, { noun: "pod CIDR", of: findUsedPool }),
});

/** Cilium's default pool is all of `10.0.0.0/8`, and many nodes are in a part of it that no pod ever gets. */
function findUsedPool({ podCidr, members }: ClusterView): Prefix {
  const isInOrder = members.some(({ host }) => factsOfSetup(setupOf(host)).fillsPoolInOrder);
  return isInOrder ? usedPartOf(podCidr, members.length) : podCidr;
}
