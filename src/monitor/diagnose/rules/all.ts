import type { FaultClass } from "../catalog/faults.js";
import { arpAnsweredByAll, arpFlux, hostAnswersForOthers } from "./arp.js";
import { layer2Loop } from "./bridges.js";
import { asymmetricInvalid, conntrackFull, sourceValidation } from "./connections.js";
import { dhcpTakesCni, managerTakesCni, networkdFlushed } from "./daemons.js";
import { defaultRouteTie, noDefaultRoute, unusableSource } from "./default-routes.js";
import { memberDown, peerUrlStale, quorumLost } from "./etcd.js";
import { firewallDropsPods, firewallDropsPorts } from "./filters.js";
import { forwardDrop } from "./forwarding.js";
import { advertisementsIgnored, gatewayNotOnLink } from "./gateways.js";
import { portLeftBridge } from "./guests.js";
import { deadGateway } from "./host-gw.js";
import { duplicateMachineId, duplicateNodeIdentity } from "./identity.js";
import { routeShadows } from "./longer-routes.js";
import { nodeAddressChanged } from "./moved-nodes.js";
import { mtuMismatch } from "./mtu.js";
import { backendMix, bridgeCallOff } from "./netfilter.js";
import { nicFailed } from "./nics.js";
import { dualStack, wrongNodeAddress } from "./nodes.js";
import { cniRoutesMissing } from "./pod-routes.js";
import { policyRulesMissing } from "./policy.js";
import { wrongPrefixLength } from "./prefix-lengths.js";
import { dockerOverlapsRoute, podsOverlapLan, servicesOverlapPods } from "./ranges.js";
import { dhcpRoute, routingLoop, suboptimalNextHop } from "./routes.js";
import { bringing, type PasteRule } from "./rule.js";
import { policyShadowsMain } from "./shadowing.js";
import { staleNeighbour } from "./stale-neighbours.js";
import { vtepMismatch, wrongTunnelSource } from "./tunnel-ends.js";
import { checksumOffload, vxlanBlocked } from "./tunnels.js";
import { duplicateAddress, vipNotOnAnnouncingNode, vipOnTwoHosts } from "./virtual-addresses.js";
import { vlanTagMismatch } from "./vlans.js";
import { vridCollision, vrrpBlocked } from "./vrrp.js";

/** Each cause is listed before its possible effects. */
export const RULES: readonly (readonly [FaultClass, PasteRule])[] = [
  ["nic-failed", nicFailed],
  ["port-left-bridge", portLeftBridge],
  ["host-answers-for-others", hostAnswersForOthers],
  [
    "duplicate-machine-id",
    bringing(duplicateMachineId, duplicateAddress, duplicateNodeIdentity, wrongNodeAddress),
  ],
  ["duplicate-node-identity", duplicateNodeIdentity],
  ["vrid-collision", bringing(vridCollision, vrrpBlocked, vipOnTwoHosts)],
  ["vrrp-blocked", bringing(vrrpBlocked, vipOnTwoHosts)],
  ["vip-on-two-hosts", vipOnTwoHosts],
  ["arp-answered-by-all-nodes", bringing(arpAnsweredByAll, duplicateAddress)],
  ["arp-flux-same-subnet", arpFlux],
  ["duplicate-address", duplicateAddress],
  ["stale-neighbour-after-failover", staleNeighbour],
  ["l2-loop-mac-flap", layer2Loop],
  ["vlan-tag-mismatch", vlanTagMismatch],
  ["etcd-peer-url-stale", peerUrlStale],
  ["etcd-quorum-lost-renumber", quorumLost],
  ["node-ip-changed", bringing(nodeAddressChanged, firewallDropsPorts, memberDown)],
  ["wrong-node-ip", wrongNodeAddress],
  ["dual-stack-node-ip", dualStack],
  ["wrong-prefix-length", bringing(wrongPrefixLength, gatewayNotOnLink, noDefaultRoute, suboptimalNextHop)],
  ["service-cidr-overlaps-pod-cidr", servicesOverlapPods],
  ["pod-cidr-overlaps-lan", bringing(podsOverlapLan, firewallDropsPorts, sourceValidation)],
  ["docker-bridge-overlaps-route", bringing(dockerOverlapsRoute, firewallDropsPorts)],
  ["policy-rules-missing", bringing(policyRulesMissing, gatewayNotOnLink, noDefaultRoute, sourceValidation)],
  [
    "networkd-flushed-foreign-config",
    bringing(networkdFlushed, cniRoutesMissing, noDefaultRoute, vipNotOnAnnouncingNode),
  ],
  ["vip-not-on-announcing-node", vipNotOnAnnouncingNode],
  ["nm-manages-cni", bringing(managerTakesCni, cniRoutesMissing)],
  ["dhcp-client-manages-cni", bringing(dhcpTakesCni, unusableSource, defaultRouteTie, cniRoutesMissing)],
  ["gateway-not-onlink", bringing(gatewayNotOnLink, noDefaultRoute)],
  ["default-route-unusable-source", unusableSource],
  ["default-route-metric-tie", bringing(defaultRouteTie, sourceValidation)],
  ["ipv6-ra-ignored-forwarding", advertisementsIgnored],
  ["dhcp-route-blackhole", dhcpRoute],
  ["route-shadows", bringing(routeShadows, sourceValidation)],
  ["policy-rule-shadows-main", bringing(policyShadowsMain, sourceValidation)],
  ["hostgw-dead-gateway", bringing(deadGateway, cniRoutesMissing)],
  ["cni-routes-missing", cniRoutesMissing],
  ["routing-loop", routingLoop],
  ["suboptimal-next-hop", suboptimalNextHop],
  ["vtep-mac-mismatch", vtepMismatch],
  ["vxlan-wrong-source", bringing(wrongTunnelSource, vxlanBlocked)],
  ["vxlan-checksum-offload", checksumOffload],
  ["vxlan-port-blocked", bringing(vxlanBlocked, firewallDropsPorts, forwardDrop)],
  ["mtu-mismatch", mtuMismatch],
  ["conntrack-full", conntrackFull],
  ["asymmetric-routing-conntrack-invalid", asymmetricInvalid],
  ["rp-filter-drop", sourceValidation],
  ["iptables-backend-mix", bringing(backendMix, forwardDrop)],
  ["bridge-nf-call-off", bridgeCallOff],
  ["host-firewall-drops-pod-cidr", bringing(firewallDropsPods, forwardDrop, firewallDropsPorts)],
  ["forward-drop", forwardDrop],
  ["host-firewall-drops-cluster-ports", firewallDropsPorts],
  ["no-default-route", noDefaultRoute],
  ["etcd-member-down", memberDown],
];
