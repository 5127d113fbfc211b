import { arpAnsweredByAll, arpFlux, hostAnswersForOthers } from "./arp.js";
import { layer2Loop } from "./bridges.js";
import { asymmetricInvalid, conntrackFull, sourceValidation } from "./connections.js";
import { managerTakesCni, networkdFlushed } from "./daemons.js";
import { defaultRouteTie, noDefaultRoute, unusableSource } from "./default-routes.js";
import { memberDown, peerUrlStale, quorumLost } from "./etcd.js";
import { firewallDropsPods, firewallDropsPorts } from "./filters.js";
import { forwardDrop } from "./forwarding.js";
import { advertisementsIgnored, gatewayNotOnLink } from "./gateways.js";
import { deadGateway } from "./host-gw.js";
import { duplicateMachineId, duplicateNodeIdentity } from "./identity.js";
import { routeShadows } from "./longer-routes.js";
import { nodeAddressChanged } from "./moved-nodes.js";
import { mtuMismatch } from "./mtu.js";
import { backendMix, bridgeCallOff } from "./netfilter.js";
import { dualStack, wrongNodeAddress } from "./nodes.js";
import { cniRoutesMissing } from "./pod-routes.js";
import { policyRulesMissing } from "./policy.js";
import { wrongPrefixLength } from "./prefix-lengths.js";
import { dockerOverlapsRoute, podsOverlapLan, servicesOverlapPods } from "./ranges.js";
import { dhcpRoute, routingLoop, suboptimalNextHop } from "./routes.js";
import { bringing, type Rule } from "./rule.js";
import { policyShadowsMain } from "./shadowing.js";
import { staleNeighbour } from "./stale-neighbours.js";
import { vtepMismatch, wrongTunnelSource } from "./tunnel-ends.js";
import { checksumOffload, vxlanBlocked } from "./tunnels.js";
import { duplicateAddress, vipNotOnAnnouncingNode, vipOnTwoHosts } from "./virtual-addresses.js";
import { vlanTagMismatch } from "./vlans.js";
import { vridCollision, vrrpBlocked } from "./vrrp.js";

/** A cause stands before what it can bring about. */
export const RULES: readonly Rule[] = [
  hostAnswersForOthers,
  bringing(duplicateMachineId, duplicateAddress, duplicateNodeIdentity, wrongNodeAddress),
  duplicateNodeIdentity,
  bringing(vridCollision, vrrpBlocked, vipOnTwoHosts),
  bringing(vrrpBlocked, vipOnTwoHosts),
  vipOnTwoHosts,
  bringing(arpAnsweredByAll, duplicateAddress),
  arpFlux,
  duplicateAddress,
  staleNeighbour,
  layer2Loop,
  vlanTagMismatch,
  peerUrlStale,
  quorumLost,
  bringing(nodeAddressChanged, firewallDropsPorts, memberDown),
  wrongNodeAddress,
  dualStack,
  bringing(wrongPrefixLength, gatewayNotOnLink, noDefaultRoute, suboptimalNextHop),
  servicesOverlapPods,
  bringing(podsOverlapLan, firewallDropsPorts, sourceValidation),
  bringing(dockerOverlapsRoute, firewallDropsPorts),
  bringing(policyRulesMissing, gatewayNotOnLink, noDefaultRoute, sourceValidation),
  bringing(networkdFlushed, cniRoutesMissing, noDefaultRoute, vipNotOnAnnouncingNode),
  vipNotOnAnnouncingNode,
  bringing(managerTakesCni, cniRoutesMissing),
  bringing(gatewayNotOnLink, noDefaultRoute),
  unusableSource,
  bringing(defaultRouteTie, sourceValidation),
  advertisementsIgnored,
  dhcpRoute,
  bringing(routeShadows, sourceValidation),
  bringing(policyShadowsMain, sourceValidation),
  bringing(deadGateway, cniRoutesMissing),
  cniRoutesMissing,
  routingLoop,
  suboptimalNextHop,
  vtepMismatch,
  bringing(wrongTunnelSource, vxlanBlocked),
  checksumOffload,
  bringing(vxlanBlocked, firewallDropsPorts, forwardDrop),
  mtuMismatch,
  conntrackFull,
  asymmetricInvalid,
  sourceValidation,
  bringing(backendMix, forwardDrop),
  bridgeCallOff,
  bringing(firewallDropsPods, forwardDrop, firewallDropsPorts),
  forwardDrop,
  firewallDropsPorts,
  noDefaultRoute,
  memberDown,
];
