import { wordSet } from "#formats/reading/index.js";
import type { InterfaceOption } from "./document.js";
import { canonicalName } from "./interfaces.js";

/** Options that the conversion reads, and teardown lines, which never run at boot. */
const READ =
  wordSet(`address netmask broadcast gateway metric pointopoint scope mtu hwaddress pre-up up post-up down pre-down post-down
  bridge-ports bridge-vlan-aware bridge-vids bridge-pvid bridge-access bridge-allow-untagged bridge-hw bridge-learning
  bond-slaves bond-mode bond-master bond-primary vlan-raw-device vlan-id vxlan-id vxlan-local-tunnelip vxlan-port vxlan-physdev
  vxlan-remoteip vxlan-learning vrf vrf-table link-type ovs-type ovs-ports ovs-bonds ovs-bridge ip-forward arp-accept
  link-down ip-proxy-arp ip-rp-filter hw-mac-address ovs-options ovs-extra address-virtual vrrp ucarp-vip`);

/** Options that do not affect the model: names, DNS, DHCP client behaviour, spanning tree timers, IPv6 hints, Wi-Fi keys. */
const SILENT =
  /^(?:#.*|(?:dns|bond|bridge|mstpctl|wpa|wireless|link|ethernet|offload|hardware|dad|ifupdown2|clagd|ovs|tunnel|ppp|batman|ucarp)-.*|.*-offload|network|hostname|hostapd|alias|comments?|description|leasehours|leasetime|vendor|client|provider|unit|options|accept-ra|autoconf|privext|use-tempaddr|preferred-lifetime|request-prefix|ll-.*|dhcp|ip6-forward|ipv6-addrgen|txqueuelen|class|clag-id|endpoint|dstaddr|local|mode|ttl|address-purge|vlan-protocol|mpls-enable|address-virtual-ipv6-addrgen|vxlan-(?:ageing|ttl|purge-remotes))$/;

/** Options of helpers that add routes, or links elsewhere. */
const OF_HOST = /^(?:mstpctl-ports|veth-peer-name|multi-.*|openvpn|routes?|use|requires|point-to-point)$/;
const OF_BRIDGE = /^bridge-(?:port-p?vids|port-isolation|vlan-vni-map)$/;

/** Options of ifupdown2's addons, of ifupdown-ng and of Debian's packages with scripts in `if-up.d`, by the kind of link that they make. */
const OF_KIND: readonly (readonly [RegExp, string])[] = [
  [/^vxlan-(?:svcnodeip|mcastgrp|vni|peer)|^bridge-vlan-vni-map$/, "vxlan"],
  [/^batman-ifaces$/, "batadv"],
  [/^(?:wireguard|wg)-/, "wireguard"],
  [/^(?:vde2|tunctl|uml)-/, "tap"],
  [/^(?:macvlan|macvtap|ipvlan)-/, "macvlan"],
  [/^xfrm-/, "xfrm"],
  [/^gre-/, "gre"],
];

/** Whether some tool gives the line an unmodelled effect that may reach beyond its link. */
export function isUnmodelledOption(option: InterfaceOption): boolean {
  return OF_HOST.test(canonicalName(option));
}

/** Whether a bridge or port line assigns frames to VLANs in a way that is not modelled. */
export function isUnmodelledVlanOption(option: InterfaceOption): boolean {
  return OF_BRIDGE.test(canonicalName(option)) || isProviderVlan(option);
}

/** The kind of link that a line creates, if the model has no such kind. */
export function unmodelledKindOf(option: InterfaceOption): string | null {
  const name = canonicalName(option);
  return OF_KIND.find(([pattern]) => pattern.test(name))?.[1] ?? null;
}

/** Whether a line asks for tags of 802.1ad. */
export function isProviderVlan(option: InterfaceOption): boolean {
  return /^(?:bridge-)?vlan-protocol$/.test(canonicalName(option)) && !/^802\.1q$/i.test(option.value.text);
}

/** Whether the conversion reads the line. */
export function isReadOption(option: InterfaceOption): boolean {
  return READ.has(canonicalName(option));
}

/** Whether the line is read by the conversion, or can be silently skipped. */
export function isKnownOption(option: InterfaceOption): boolean {
  const name = canonicalName(option);
  return READ.has(name) || SILENT.test(name) || unmodelledKindOf(option) !== null;
}

const IFUPDOWN2 =
  /^(?:bridge-(?:vlan-aware|vids|pvid|access|learning|arp-nd-suppress)|vrf|vrf-table|vxlan-.*|vlan-id|address-virtual|mstpctl-.*|link-(?:type|down)|clagd-.*)$/;

/** Whether only ifupdown2 knows an option of that name. */
export function isIfupdown2Option(option: InterfaceOption): boolean {
  return IFUPDOWN2.test(canonicalName(option));
}
