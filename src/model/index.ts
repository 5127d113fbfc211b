/**
 * The product's concepts as types: fleet, snapshot, host, link, address, route, neighbour, segment, cluster, kernel operation, issue;
 * and what the kernel does with one operation or with a boot.
 *
 * For: every directory that reads or changes a network as a value.
 * Not for: packets (`simulate/dataplane`), files (`formats`), or anything that does I/O.
 * Law: a value is never mutated; `applyOperation` returns a new host that shares what did not change, or the kernel's refusal.
 *
 * Folders:
 * - `kernel`: what the kernel does with one command or a whole boot, and when it refuses.
 * - `compare`: the one comparison of two hosts. Every field counts unless the caller ignores it.
 * - `flannel`: the table that represents the entries of all nodes; finds it in live state, and writes it out. Also
 *   where flannel runs, and with which flags.
 * - `owners`: which parts of a host belong to other software.
 * - `software`: one record for each other program.
 * - `settings`: how each kind of `HostSetting` is changed, rolled back and checked.
 */

export { ownersOf } from "./address-owners.js";
export { parseServedOption, parseServedRecords, type ServedAnswer } from "./answers.js";
export { attempt, errorCode, errorMessage, need, tryParseJson, tryRead } from "./attempt.js";
export { ATTRIBUTE_RULES, BOND_MODES } from "./attribute-table.js";
export {
  clustersIn,
  DEFAULT_IPV6_NETWORKS,
  familiesOfCluster,
  networkIn,
  networksOf,
  nodeIpIn,
  nodeIpsOf,
  podLengthsOf,
  statedNetworks,
  tellNetworks,
  withNetworks,
  withSlices,
} from "./cluster-families.js";
export { roleOf } from "./cluster-role.js";
export { addressText, describeHostDifference } from "./compare/describe-difference.js";
export { areHostsSame, diffHosts, diffLists, type HostLists, isSameNode } from "./compare/diff-hosts.js";
export { differingRoutes, misplacedRoutes } from "./compare/differing-routes.js";
export type { HostDifference, Ignored } from "./compare/host-difference.js";
export {
  addressKey,
  isOneWay,
  isSameAddress,
  isSameWay,
  routeKey,
  routeSlot,
  routesMissingFrom,
} from "./compare/keys.js";
export { distinctRoutes, routesSince, soleRouteChange } from "./compare/route-change.js";
export { differingFields, isSameButSource, isSameValue } from "./compare/same-value.js";
export { linkOfSysctl, sysctlKeys, sysctlValue } from "./compare/sysctl-value.js";
export { COMPONENT_NAMES, COMPONENT_STATES, componentOf, type NodeComponent } from "./components.js";
export {
  type BootStep,
  type DhcpRange,
  type DhcpReservation,
  type DynamicLink,
  emptyConfiguration,
  type HostConfiguration,
  type ImplicitDefaultOwner,
  type Ipv6Daemon,
  type Ipv6Switch,
  mergeConfigurations,
  type StatedTunnel,
  statedIpv6,
  statesIpv6,
} from "./configuration.js";
export type { ConfigurationTree, FileTexts } from "./configuration-tree.js";
export { isFromUtf16, overlayTree, treeOf, UTF_16_MARK, withOwnMark } from "./configuration-tree.js";
export { configurationIn } from "./configuration-view.js";
export { hasNoLogin, isDescribedByFacts, isDevice, isUnstatedWay, loginsOf, UNSTATED_WAY } from "./device.js";
export { canonicalJson, fnv1a, sha256Of, sha256OfJson } from "./digest.js";
export { DisjointSets } from "./disjoint-sets.js";
export {
  DISTRIBUTIONS,
  type DistributionFacts,
  distributionOfService,
  factsOfService,
  KNOWN_DISTRIBUTIONS,
  k3sUnitOf,
  NODE_PROGRAM_PATTERN,
  NODE_PROGRAMS,
  NODE_UNIT_GLOBS,
  programPaths,
  serviceOfRole,
  servicesOf,
} from "./distribution.js";
export {
  buildDns,
  type DnsConfiguration,
  type DnsWord,
  dnsOnLinks,
  listRemoteServers,
  RESOLV_CONF,
  readDnsServers,
  statesDns,
} from "./dns-settings.js";
export { type EtcdMove, SET_ETCD_HOST } from "./etcd-state.js";
export type { Failure, FailureKind, WaivableStop } from "./failure.js";
export { fails, failure, failureOfIssues, firstProblems, InputError } from "./failure.js";
export {
  bareOperation,
  changeViews,
  configuredAddresses,
  EMPTY_IPV6,
  familyOfHost,
  holdsIp,
  IPV6_NOT_READ,
  inFamily,
  isIpv6Read,
  operationIn,
  snapshotIn,
  viewOf,
  viewsOf,
  withView,
  withWholeView,
} from "./family-view.js";
export {
  CLOUD_INIT_WRITES_NETWORK,
  disablesCloudInit,
  FILE_OWNERS,
  type FileOwner,
  findMarkedOwners,
} from "./file-owners.js";
export { findPlug, indexSockets, type Plug, plugText, type Sockets } from "./find-plug.js";
export type {
  BaseChain,
  FilterChain,
  FilterTable,
  Firewall,
  Hook,
  IpSet,
  ManagedLink,
  ServicePort,
  VirtualServer,
} from "./firewall.js";
export { describePort, type FlowPort, iptablesOf, isServicePort } from "./firewall.js";
export { fixedAddresses, fixedIpv6 } from "./fixed-addresses.js";
export { flannelAddress } from "./flannel/address.js";
export { areOverlaysSame, areTablesAlike } from "./flannel/alike.js";
export {
  buildOverlayTable,
  findPeer,
  flannelTunnelOf,
  peersOf,
  routeToPeer,
  rowOf,
} from "./flannel/entries.js";
export { foldOverlays } from "./flannel/fold.js";
export {
  findFlannels,
  flagsOfK3s,
  type NodeFlannel,
  restartFlannelPod,
} from "./flannel/node-flannel.js";
export { writeOut, writeOutPart, writeOutSnapshot } from "./flannel/write-out.js";
export {
  FLANNEL_ANNOTATION_PREFIX,
  FLANNEL_ANNOTATIONS,
  FLANNEL_BACKENDS,
  FLANNEL_FLAGS,
  FLANNEL_POD,
  type FlannelBackend,
  type FlannelDaemonSet,
  type FlannelFlags,
  type FlannelNode,
  type FlannelObjects,
  isFlannelPattern,
  OWN_NODE_ADDRESS,
} from "./flannel-objects.js";
export type {
  Cluster,
  ClusterMember,
  ConfigurationFile,
  DeviceFacts,
  DeviceLink,
  DeviceRoute,
  Distribution,
  EtcdMember,
  Fleet,
  FleetHost,
  FleetSegment,
  FlowSource,
  FlowTarget,
  HostRole,
  Invariant,
  NodeProgram,
  Zone,
} from "./fleet.js";
export type { Exits, Flow, KeptMtus, MovingHost, Requirement } from "./flow.js";
export {
  CHECKING_TOOLS,
  type ConfigFormat,
  daemonsOf,
  FORMAT_FACTS,
  FORMAT_NAMES,
  isNetworkEntry,
  isNetworkTool,
  isWrittenFormat,
  LISTED_FORMATS,
  type NetworkDaemon,
  PRIVATE_FILES,
  TOOL_FACTS,
  WRITTEN_FORMATS,
} from "./format-facts.js";
export {
  ACTIVATION_TOOLS,
  ACTIVATION_VARIANTS,
  type Activation,
  type GuardedCommands,
  inUndoOrder,
} from "./guarded.js";
export type { Ipv6Stack } from "./host.js";
export {
  type Address,
  type AnnouncedAddress,
  DEFAULT_RULES,
  DEFAULT_TABLE,
  type DnsServer,
  type ElectedAddress,
  type FdbEntry,
  type Host,
  type HostOwners,
  LOCAL_TABLE,
  MAIN_TABLE,
  type Neighbour,
  type NextHop,
  type NodeMove,
  type NodeMoves,
  type OwnedPart,
  ROUTE_TYPES,
  type Route,
  type RouteType,
  type Rule,
  type RuleAction,
  type Scope,
  type UnknownFilter,
} from "./host.js";
export { type HostFacts, isAtLeast, type KnownPort } from "./host-facts.js";
export {
  etcOf,
  findRootInTree,
  foldersOf,
  homesOf,
  hostEntries,
  indexHomes,
  listEtcFolders,
} from "./host-homes.js";
export { HOST_LIMITS, type HostLimits } from "./host-limits.js";
export {
  type CommandWords,
  type HostAnswer,
  type HostCommand,
  type HostReach,
  type HostSession,
  type LoginFailure,
  type NoSession,
  STATE_FOLDER,
  type Unreachable,
} from "./host-session.js";
export {
  type AddressHolder,
  type BackendSettings,
  type EndpointSettings,
  HOLDER_PROGRAMS,
  type HostSetting,
  type PodMtuSetting,
  type SettingsStep,
} from "./host-setting.js";
export { type HostId, hostId, type LinkName, linkName, type SegmentId, segmentId } from "./identifiers.js";
export {
  formatSource,
  type Issue,
  type NotRead,
  routeMtuIssue,
  type Severity,
  type Source,
} from "./issue.js";
export { type IssueEntries, issuesOf } from "./issue-entries.js";
export type { K3sConfiguration, K3sSetting } from "./k3s-configuration.js";
export { k3sLists, sourceOfFlag, valuesOfFlag } from "./k3s-configuration.js";
export type { K3sOpaque, K3sStart, K3sUnread, MissingEnvironment } from "./k3s-start.js";
export { K3S_DROP_IN, opaqueSetting, unreadConfigFile } from "./k3s-start.js";
export { networkOf } from "./kernel/address-network.js";
export { localRoutes } from "./kernel/address-routes.js";
export { applyAll, applyOperation, startIpv6, tryOperation } from "./kernel/apply.js";
export { asCreated } from "./kernel/attributes.js";
export { type BootResult, bootHost } from "./kernel/boot.js";
export { isLeasedDefault, isMereDoubt } from "./kernel/boot-leases.js";
export { sayWay } from "./kernel/boot-messages.js";
export { areDefaultVlans, DEFAULT_PORT_VLANS, vlansUnder } from "./kernel/bridge-vlans.js";
export { isOfCutover } from "./kernel/cutover.js";
export { isOfEtcd, isRestart, restartsNode, takesFiles } from "./kernel/etcd-member.js";
export { lookUpGateway } from "./kernel/fib-check.js";
export { isDiscard, scopeNumber } from "./kernel/fib-lookup.js";
export { isBalanced } from "./kernel/ipv6-routes.js";
export type { Refusal } from "./kernel/refusal.js";
export { isPrivateLink, lastingIpv6, subnetOfIpv6 } from "./lasting-ipv6.js";
export {
  acceptsRouters,
  isOfIpv4,
  type Lease,
  type LeasedRoute,
  leasesOf,
  type ReservedLease,
} from "./lease.js";
export {
  findLeftOvers,
  findLeftRoutes,
  findPodRoutes,
  findSlices,
  hasOtherCni,
  linksInUse,
} from "./left-overs.js";
export type { Link, LinkAttributes, LinkType, PortVlans } from "./link.js";
export { DEFAULT_MTU, VXLAN_BYTES, vlansKey, vxlanBytesOf } from "./link.js";
export {
  type AttributeDifference,
  attributeOf,
  attributeOfWord,
  attributesWhere,
  attributeText,
  canSet,
  differingAttributes,
  fitsMode,
  inKernelOrder,
  isIsolated,
  isOfPort,
  readAttributes,
  scopeOf,
  withAttributes,
  wordOf,
} from "./link-attributes.js";
export { addressesOfLink, isSpareNic, linkOf, portsOfLink, topLinkOf, vlansOfLink } from "./link-lookup.js";
export { listLinkNames, matchLink } from "./link-places.js";
export {
  detectPodNetworks,
  hasRole,
  isCniLink,
  isContainerNetworkLink,
  isFlannelLink,
  isFlannelVxlanName,
  isMadeByVpn,
  isReservedBy,
  isTransientLink,
  mayHaveRole,
  roleOfLink,
} from "./link-role.js";
export { linksBelow, standsOnPorts } from "./links-below.js";
export { consecutiveRuns, countBelow, firstPlace, isSameList, mostFrequent } from "./lists.js";
export { addTo, cached, distinctBy, type Group, groupBy, grouped } from "./maps.js";
export { memoized, memoizedSlot, withoutCaches } from "./memoized.js";
export { nearestNames } from "./nearest-names.js";
export { findNewNextHops } from "./next-hops.js";
export { chooseUnit, findRenamedUnit, LIST_RENAMED_UNITS, listK3sUnits } from "./node-unit.js";
export { INPUT_NAMES, notRead } from "./not-read.js";
export type { StackOperation } from "./operation.js";
export {
  type EtcdOperation,
  installedRoute,
  type Operation,
  type OwnerResult,
  operation,
  ownerResults,
  type RouteKey,
  readdOperations,
} from "./operation.js";
export { type ComparedFiles, DRIFT, describeOtherFile, nameOfDrift, type OtherFile } from "./other-file.js";
export type { Overlay, OverlayNode, OverlayTable } from "./overlay.js";
export { leasedPart, withoutAutomatic } from "./owners/leased.js";
export { EMPTY_PART, ownedPart, withOwnedPart, withoutPodNetwork } from "./owners/owned-part.js";
export {
  findElected,
  followsNextHop,
  ownerOfAddress,
  ownerOfLink,
  ownerOfRoute,
  ownerOfRule,
  virtualAddressesOf,
} from "./owners/owner.js";
export { claimPodRoutes, type ServiceOf, tellOwners } from "./owners/tell-owners.js";
export { effectOfPath, isFileOfRename, type PathEffect } from "./path-effects.js";
export { placeOnHost, type TreeFile } from "./place-on-host.js";
export { isPlaceholder, makeUpMac } from "./placeholder-mac.js";
export { type OperatingSystem, PROGRAMS } from "./platform.js";
export { findNodeLink, findPodBridgeMtu, findPodLinkMtu, findPodMtu, plannedPodMtu } from "./pod-mtu.js";
export type { PodNetworkSetup } from "./pod-network-setup.js";
export type { Recollection, RememberedEntry } from "./recollection.js";
export { isPlainPath, type RequestedFile, type RequestedWork } from "./requested-work.js";
export { IS_RESOLV_CONF_GENERATED, isDnsAddress, parseResolvConf } from "./resolv-conf.js";
export { err, ok, type Result } from "./result.js";
export { routeOptions, withoutRouteOptions } from "./route-options.js";
export { compareRoutes, isSameDestination, routesBeside } from "./route-order.js";
export { defaultRouteScope, destinationText, fromText, isDefaultRoute, routeText } from "./route-text.js";
export { joinRouterosNames, type RouterosNames } from "./routeros-names.js";
export { familyOfRule, HOST_WORD, type RuleCommand, type RuleVerb } from "./rule-command.js";
export { ruleText } from "./rule-text.js";
export { withNicsOf } from "./same-hardware.js";
export { parseServerUrl, type ServerUrl } from "./server-url.js";
export { addedSans, movedEndpoint, movedHolder } from "./settings/endpoint.js";
export { needsFiles, needsRestart, settingKind, settingProbe, settingsBetween } from "./settings/kinds.js";
export { withDefinitions } from "./shell-definitions.js";
export { hasDigest, isSlowDigest, slowDigestOf } from "./slow-digest.js";
export { mapHosts, type Port, type Segment, type Snapshot } from "./snapshot.js";
export { everyStage, type StagedHost, type StagedWay } from "./staged-host.js";
export type { StatedDnsmasq } from "./stated-dnsmasq.js";
export { statesAddress } from "./states-address.js";
export { isSysctlOn, linkSysctl, linkSysctlKey, readSysctl, type Sysctls } from "./sysctl.js";
export { type KeyEntry, TOPICS, type Topic } from "./topic.js";
export type { Listener, Traffic, UsedConnection } from "./traffic.js";
export { hidesOnlyRoutes, isOfUnsupportedFile, isOwnDoubt, isUnread, isUnreadModule } from "./unread.js";
export { isVrf, VRF_MTU, vrfOf, vrfTableOf } from "./vrf.js";
export type { WireguardLink, WireguardPeer } from "./wireguard.js";
export type { WorkMeter } from "./work-meter.js";
