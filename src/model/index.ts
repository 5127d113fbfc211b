/**
 * The words of the product as types: fleet, snapshot, host, link, address, route, neighbour, segment, cluster,
 * kernel operation, issue; and what the kernel does with one operation or with a boot.
 *
 * For: every folder that reads or changes a network as a value.
 * Not for: packets (`dataplane`), files (`formats`), or anything that does I/O.
 * Law: a value is never mutated; `applyOperation` gives a new host that shares what did not change, or the kernel's refusal.
 */

export { companionSteps } from "./address-companions.js";
export { ownersOf } from "./address-owners.js";
export type { ClusterNode, ClusterPort } from "./cluster-ports.js";
export {
  API_PORT,
  CLUSTER_PORTS,
  findNodes,
  isClusterLink,
  nodeAddressOf,
  pairNodes,
  portsBetween,
  RKE2_SUPERVISOR,
  SSH_PORT,
  WORKLOAD_PORT,
} from "./cluster-ports.js";
export type {
  BootStep,
  DhcpRange,
  DynamicLink,
  HabitOwner,
  HostConfiguration,
  Ipv6Fact,
  K3sConfiguration,
  K3sSetting,
} from "./configuration.js";
export { emptyConfiguration, ipv6Settings, mergeConfigurations } from "./configuration.js";
export type {
  ConfigurationEdit,
  ConfigurationEditor,
  EditedFile,
  EditedRoute,
  EditRefusal,
} from "./configuration-edit.js";
export type { ConfigurationFacts } from "./configuration-facts.js";
export { configurationFacts, isDefaultRoute, routeText } from "./configuration-facts.js";
export type { ConfigurationTree } from "./configuration-tree.js";
export { isDevice, isUnstatedWay, UNSTATED_WAY } from "./device.js";
export type { FactDifference } from "./edited-facts.js";
export { compareEdited, editedRouteText, matchesRoute } from "./edited-facts.js";
export type {
  BaseChain,
  FilterChain,
  FilterTable,
  Firewall,
  Hook,
  IpSet,
  ServicePort,
  VirtualServer,
} from "./firewall/firewall.js";
export type {
  Element,
  Expression,
  FilterRule,
  FilterValue,
  PacketField,
  Pattern,
  RouteQuestion,
  RuleVerdict,
  Statement,
  Test,
  Translate,
} from "./firewall/rule.js";
export {
  CONNECTION_STATE,
  CONNECTION_STATUS,
  ETHER_TYPE,
  PROTOCOL,
  TCP_FLAG,
  WRITTEN_IPSETS,
} from "./firewall/rule.js";
export type {
  Cluster,
  ClusterMember,
  ConfigurationFile,
  DeviceFacts,
  DeviceLink,
  DeviceRoute,
  Dialect,
  FlannelBackend,
  Fleet,
  FleetHost,
  FleetSegment,
  FlowSource,
  FlowTarget,
  HostRole,
  Invariant,
  OperatingSystem,
  Zone,
} from "./fleet.js";
export type {
  Address,
  FdbEntry,
  Host,
  HostOwners,
  Link,
  LinkType,
  Neighbour,
  NextHop,
  PortVlans,
  Route,
  RouteType,
  Rule,
  RuleAction,
  Scope,
  UnknownFilter,
} from "./host.js";
export { DEFAULT_RULES, DEFAULT_TABLE, LOCAL_TABLE, linkOf, MAIN_TABLE, ROUTE_TYPES } from "./host.js";
export type { HostId, LinkName, SegmentId } from "./identifiers.js";
export { hostId, linkName, segmentId } from "./identifiers.js";
export { parseIpCommand } from "./ip-command.js";
export type { Ipv6Operation, Ipv6Setting, Ipv6Value } from "./ipv6-setting.js";
export { readIpv6Address, readIpv6Route } from "./ipv6-setting.js";
export type { Issue, Severity, Source } from "./issue.js";
export { formatSource, routeMtuIssue } from "./issue.js";
export type { K3sFlags, K3sFlagWord } from "./k3s-flags.js";
export { readK3sFlags } from "./k3s-flags.js";
export { KEPT_K3S_FLAGS } from "./k3s-kept-flags.js";
export { localRoutes } from "./kernel/address-routes.js";
export { applyOperation } from "./kernel/apply.js";
export type { BootResult } from "./kernel/boot.js";
export { bootHost } from "./kernel/boot.js";
export type { Operation, RouteKey } from "./kernel/operation.js";
export { operation } from "./kernel/operation.js";
export type { Refusal } from "./kernel/refusal.js";
export { compareRoutes } from "./kernel/route-order.js";
export { isMadeUp, makeUpMac } from "./made-up-mac.js";
export type { MeasuredPair, Measurement, Probe, ProbedPair } from "./measurement.js";
export type { OwnedPart } from "./owners/owned-part.js";
export { ownedPart, withOwnedPart } from "./owners/owned-part.js";
export type { ServiceOf } from "./owners/tell-owners.js";
export { tellOwners } from "./owners/tell-owners.js";
export { isFilterCommand } from "./packet-filter-command.js";
export type { TreeFile } from "./place-on-host.js";
export { placeOnHost } from "./place-on-host.js";
export type { Recollection, RememberedEntry } from "./recollection.js";
export type { Result } from "./result.js";
export { err, ok } from "./result.js";
export type { RuleCommand, RuleVerb } from "./rule-command.js";
export { HOST_WORD } from "./rule-command.js";
export type { Port, Segment, Snapshot } from "./snapshot.js";
export type { Sysctls } from "./sysctl.js";
export { linkSysctl, readSysctl } from "./sysctl.js";
export type { WireguardLink, WireguardPeer } from "./wireguard.js";
