import { movingAddressesOf } from "../facts/moving-addresses.js";
import { adviseOnMisheld, describeMisheld, findMisheldServices } from "../facts/service-holders.js";
import { defineRule } from "../findings/rule.js";

const EVIDENCE = {
  arp: "replies to ARP",
  interfaces: "`ip address` on the nodes",
  status: "MetalLB's ServiceL2Status",
};

/** Only a warning, because the snapshot may have been taken during a failover. The target of a change has no election yet. */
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
