import { FAMILIES } from "#model/ip/index.js";
import { checkClusterNetwork } from "../facts/cluster-network.js";
import { defineRule } from "../findings/rule.js";

/** A node's connected prefix that shares addresses with the service network. */
export const prefixCoversServiceCidr = defineRule({
  name: "prefix-covers-service-cidr",
  families: FAMILIES,
  title: "A node subnet overlaps the service CIDR",
  explanation:
    "Service addresses exist only as kube-proxy rules. If a node's subnet includes them, an address without a rule is resolved by ARP on the LAN, where any host may reply.",
  check: (input) =>
    checkClusterNetwork(input, { noun: "service CIDR", of: (cluster) => cluster.serviceCidr }),
});
