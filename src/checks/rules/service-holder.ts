import { movingAddressesOf } from "../facts/moving-addresses.js";
import { adviseOnMisheld, describeMisheld, findMisheldServices } from "../facts/service-holders.js";
import { defineRule } from "../findings/rule.js";

const EVIDENCE = {
  arp: "replies to ARP",
  interfaces: "`ip address` on the nodes",
  status: "MetalLB's ServiceL2Status",
};

/**
 * The target of a change has no election yet.
 *
 * @check A LoadBalancer Service in layer 2 has a ready endpoint and no node announces its address, or several nodes do.
 * Clients with an old ARP entry may not notice yet. This is a warning, because a snapshot can be taken during a
 * failover.
 *
 * For kube-vip, the check looks at the nodes' addresses. For MetalLB 0.14.6 and later, it reads the ServiceL2Status,
 * and whether that node has an interface on which MetalLB may answer. Two speakers that both answer usually share one
 * status, so only [`diagnose`](diagnose.md), which sends ARP requests, finds those reliably.
 *
 * **Fix:** Add the node's interface to the L2Advertisement, or allow port 7946 between MetalLB's speakers. Otherwise
 * read the Service's events and the load balancer's logs.
 */
export const serviceHolder = defineRule({
  name: "service-holder",
  harm: "breaks",
  title: "A Service is announced by no node, or by several",
  explanation:
    "In layer 2, exactly one node must answer ARP for the address of a LoadBalancer Service. Clients do not notice a missing holder until their ARP entries expire.",
  check: (input) => {
    if (input.today !== undefined || input.balancers === undefined) return [];
    return findMisheldServices({ ...input, moving: movingAddressesOf(input) }).map((service) => ({
      severity: "warning",
      subject: service.name,
      message: describeMisheld(service),
      host: service.mute?.host ?? null,
      source: null,
      evidence: [EVIDENCE[service.seenIn]],
      wayOut: adviseOnMisheld(service),
    }));
  },
});
