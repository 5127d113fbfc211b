/**
 * The rules, one file and one line each.
 *
 * For: `runChecks`, which runs every rule listed here.
 * Not for: facts that several rules need (`facts`).
 * Law: no rule imports another one.
 */

export { addressIsBroadcast } from "./address-is-broadcast.js";
export { addressOutsideZone } from "./address-outside-zone.js";
export { asymmetricPath } from "./asymmetric-path.js";
export { blackHole } from "./black-hole.js";
export { bondCablesDiffer } from "./bond-cables-differ.js";
export { bondModesDiffer } from "./bond-modes-differ.js";
export { bondNotRedundant } from "./bond-not-redundant.js";
export { bootRefused } from "./boot-refused.js";
export { bridgeLoop } from "./bridge-loop.js";
export { clusterDnsUnusable } from "./cluster-dns-unusable.js";
export { clusterPortClosed } from "./cluster-port-closed.js";
export { configurationNotInForce } from "./configuration-not-in-force.js";
export { conntrackNearLimit } from "./conntrack-near-limit.js";
export { dhcpRangeOverStatic } from "./dhcp-range-over-static.js";
export { dnsServerDead } from "./dns-server-dead.js";
export { drift } from "./drift.js";
export { dualStack } from "./dual-stack.js";
export { duplicateAddress } from "./duplicate-address.js";
export { duplicateMac } from "./duplicate-mac.js";
export { etcdEvenMembers } from "./etcd-even-members.js";
export { flannelLinkAmbiguous } from "./flannel-link-ambiguous.js";
export { flannelLinkMissing } from "./flannel-link-missing.js";
export { flannelNextStart } from "./flannel-next-start.js";
export { forwardDropsPods } from "./forward-drops-pods.js";
export { forwardingIgnoresRouters } from "./forwarding-ignores-routers.js";
export { hostGwAcrossSegments } from "./host-gw-across-segments.js";
export { joinAddressUnowned } from "./join-address-unowned.js";
export { loop } from "./loop.js";
export { measuredDiffers } from "./measured-differs.js";
export { memberNotRunning } from "./member-not-running.js";
export { mtuAboveLimit } from "./mtu-above-limit.js";
export { mtuDiffers } from "./mtu-differs.js";
export { mtuTooSmallForIpv6 } from "./mtu-too-small-for-ipv6.js";
export { mtuTooSmallForOverlay } from "./mtu-too-small-for-overlay.js";
export { neighbourDiscoveryDropped } from "./neighbour-discovery-dropped.js";
export { neighbourNotOwner } from "./neighbour-not-owner.js";
export { nextHopDoesNotForward } from "./next-hop-does-not-forward.js";
export { nextHopNotOnlink } from "./next-hop-not-onlink.js";
export { nextHopUnowned } from "./next-hop-unowned.js";
export { nicRenamedAtBoot } from "./nic-renamed-at-boot.js";
export { nicsSwapped } from "./nics-swapped.js";
export { nodeIpAmbiguous } from "./node-ip-ambiguous.js";
export { nodeIpExpires } from "./node-ip-expires.js";
export { nodeIpLeased } from "./node-ip-leased.js";
export { oneMacManyAddresses } from "./one-mac-many-addresses.js";
export { overlappingConnectedPrefixes } from "./overlapping-connected-prefixes.js";
export { packetTooBigDropped } from "./packet-too-big-dropped.js";
export { podNetworkAddress } from "./pod-network-address.js";
export { podNetworkMtu } from "./pod-network-mtu.js";
export { podNetworkPath } from "./pod-network-path.js";
export { poolAnnouncedTwice } from "./pool-announced-twice.js";
export { poolCoversAddress } from "./pool-covers-address.js";
export { poolNotRead } from "./pool-not-read.js";
export { poolOutsideSubnets } from "./pool-outside-subnets.js";
export { prefixCoversPodCidr } from "./prefix-covers-pod-cidr.js";
export { prefixCoversServiceCidr } from "./prefix-covers-service-cidr.js";
export { prefixLengthDiffers } from "./prefix-length-differs.js";
export { proxyArpSharedPrefix } from "./proxy-arp-shared-prefix.js";
export { redirectsExpected } from "./redirects-expected.js";
export { reservationOverStatic } from "./reservation-over-static.js";
export { reversePathRule } from "./reverse-path-rule.js";
export { routeCapturesHost } from "./route-captures-host.js";
export { routeNotFromColdBoot } from "./route-not-from-cold-boot.js";
export { routeRefusesHost } from "./route-refuses-host.js";
export { rpFilterDrop } from "./rp-filter-drop.js";
export { ruleCapturesPods } from "./rule-captures-pods.js";
export { ruleNotUnderstood } from "./rule-not-understood.js";
export { secondAdvertisingRouter } from "./second-advertising-router.js";
export { serversDisagree } from "./servers-disagree.js";
export { serviceHolder } from "./service-holder.js";
export { singleControlPlaneEndpoint } from "./single-control-plane-endpoint.js";
export { statedAddressMissing } from "./stated-address-missing.js";
export { twoDefaultRoutes } from "./two-default-routes.js";
export { twoDhcpServers } from "./two-dhcp-servers.js";
export { twoFirewallBackEnds } from "./two-firewall-back-ends.js";
export { unmodelled } from "./unmodelled.js";
export { unreadableInput } from "./unreadable-input.js";
export { vipOutsideSubnets } from "./vip-outside-subnets.js";
export { vipTaken } from "./vip-taken.js";
export { vrrpBlocked } from "./vrrp-blocked.js";
