import { FAMILIES } from "#model/ip/index.js";
import { checkClusterNetwork } from "../facts/cluster-network.js";
import { defineRule } from "../findings/rule.js";

/**
 * @check A node's subnet overlaps the service CIDR, as that of `10.10.0.2/8` overlaps `10.43.0.0/16`. Service addresses
 * without a kube-proxy rule are then resolved by ARP on the LAN. Severities match
 * [`prefix-covers-pod-cidr`](#prefix-covers-pod-cidr).
 *
 * **Fix:** Use a longer prefix. If the subnet is a Docker network, move it with `subnet` in the compose file, or
 * `default-address-pools` in `/etc/docker/daemon.json`.
 */
export const prefixCoversServiceCidr = defineRule({
  name: "prefix-covers-service-cidr",
  families: FAMILIES,
  title: "A node subnet overlaps the service CIDR",
  explanation:
    "Service addresses exist only as kube-proxy rules. If a node's subnet includes them, an address without a rule is resolved by ARP on the LAN, where any host may reply.",
  check: (input) =>
    checkClusterNetwork(input, { noun: "service CIDR", of: (cluster) => cluster.serviceCidr }),
});
