import { FAMILIES } from "#model/ip/index.js";
import { checkClusterNetwork } from "../facts/cluster-network.js";
import { defineRule } from "../findings/rule.js";

/** A node's connected prefix that shares addresses with the pod network. */
export const prefixCoversPodCidr = defineRule({
  name: "prefix-covers-pod-cidr",
  families: FAMILIES,
  title: "A node subnet overlaps the pod CIDR",
  explanation:
    "Pod addresses without a flannel route, such as those of a stopped, new or removed node, are resolved by ARP on the LAN. The traffic is lost, or goes to any host that replies. This is an error with VXLAN; host-gw works if all nodes share a segment.",
  check: (input) => checkClusterNetwork(input, { noun: "pod CIDR", of: (cluster) => cluster.podCidr }),
});
