import { FAMILIES, type Prefix } from "#model/ip/index.js";
import { factsOfSetup, setupOf, usedPartOf } from "#model/nodes/index.js";
import { checkClusterNetwork } from "../facts/cluster-network.js";
import type { ClusterView } from "../facts/cluster-view.js";
import { defineRule } from "../findings/rule.js";

/** A node's connected prefix that shares addresses with the pod network. */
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
