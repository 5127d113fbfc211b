/**
 * What the Linux kernel does with a packet: FIB, ARP, bridging, tunnels, netfilter, the walk of a request and its reply, verdicts.
 *
 * For: evaluating a flow in one state (`evaluateFlow`, `evaluateMatrix`) or over every stage a host may be in (`walkFlow` with a chooser).
 * A world has one family: for IPv6, build it from views (`snapshotIn`). What is named after ARP then stands for neighbour discovery.
 * Not for: changing state (`model/kernel`), dynamic routing: anything not modelled gives `unknown`.
 * Law: if this and the kernel differ, the kernel is right; `test/lab` compares the two.
 *
 * Folders:
 * - `routing`: one host's decisions: route and gateway, policy rules, source address, source validation, ARP replies, flannel's interface.
 * - `layer2`: which links receive a frame: segments, bridges and VLANs.
 * - `cables`: follows single frames through a snapshot, for flows that misconnected bonds leave unknown in `layer2`.
 * - `memory`: old neighbour entries and redirects that a host may still hold.
 * - `walk`: the state of one walk, and its choices of stages.
 * - `netfilter`: hooks, chains, conntrack and NAT.
 * - `hops`: carries a packet to the next host: neighbour, tunnel end, MTU, redirect, one of several next hops.
 * - `flows`: a request and its reply as a verdict, and the matrix.
 * - `classes`: finds equivalent hosts.
 */

export { findBystanders } from "./classes/bystanders.js";
export { classesFor, classifyHosts, type FleetClasses } from "./classes/classes.js";
export { addClusterFlows, type ClusterFlows } from "./classes/cluster-flows.js";
export {
  addConnections,
  type ConnectionsOf,
  describePackets,
  type FormattedFlow,
  formatFlow,
  packetsOf,
} from "./classes/flow-ports.js";
export { type FlowKind, type FoldedFlows, foldFlows } from "./classes/fold.js";
export { addFullSize, hasMixedMtus } from "./classes/full-size.js";
export { limitSize } from "./classes/limit-size.js";
export { classifyWithMain } from "./classes/main-classes.js";
export { labelClasses, meetClasses, splitClasses } from "./classes/split-classes.js";
export { type Exchange, type ExchangeOutcome, type PacketEnd, walkExchange } from "./flows/exchange.js";
export {
  evaluateExits,
  evaluateFlow,
  type FlowKey,
  type FlowOutcome,
  type FlowResult,
  isFilteredOut,
  sortVerdicts,
  type Verdict,
  walkFlow,
} from "./flows/flow.js";
export {
  evaluateMatrix,
  evaluateOne,
  familiesWithFlows,
  type MatrixOptions,
  ownedAddresses,
} from "./flows/matrix.js";
export { dependsOnMark, describeQuestion } from "./flows/question-facts.js";
export { type FlowSize, parseFlowSize } from "./flows/sized-flow.js";
export { departPacket } from "./hops/depart.js";
export { TAG_BYTES } from "./hops/mtu.js";
export { podAt, somePodOf } from "./hops/pods.js";
export { receivePacket } from "./hops/receive.js";
export { carryPacket } from "./hops/walk-packet.js";
export { areMismatched, readBondEnd } from "./layer2/bond-ends.js";
export { findBridgeLoops, findFloodedUplinks } from "./layer2/bridge-loops.js";
export type { Domain, Layer2 } from "./layer2/layer2.js";
export type { Leg } from "./layer2/leg.js";
export { findStrayCables } from "./layer2/stray-cables.js";
export { describeSteps, describeWay, narrow } from "./memory/ages.js";
export { type DhcpMessage, probeDhcp } from "./netfilter/dhcp-probe.js";
export { fits } from "./netfilter/elements.js";
export {
  type ProbedSide,
  probeAdvertisement,
  probeDiscovery,
  probeTooBig,
} from "./netfilter/icmpv6-probes.js";
export { indexConditions } from "./netfilter/range-index.js";
export { probeVrrp } from "./netfilter/vrrp-probe.js";
export { answerArp } from "./routing/arp-answer.js";
export {
  type CompiledHost,
  type CompiledLink,
  compileHost,
  type WorldHost,
} from "./routing/compiled-host.js";
export { describeRoute } from "./routing/describe-route.js";
export {
  type FlannelEnd,
  flannelFlagsOn,
  preferredDefaultRoute,
  startFlannel,
} from "./routing/flannel-start.js";
export { lookupOwnRoute, routeOutput } from "./routing/output-route.js";
export { isFlowTarget } from "./routing/owners.js";
export { lookupRoute, matchesRule } from "./routing/route-lookup.js";
export { HOP_RULE } from "./routing/stop.js";
export { traitsOf } from "./routing/traits.js";
export { isOpen, type Question } from "./walk/asked.js";
export { buildChooser, type Chooser } from "./walk/chooser.js";
export type { Hop } from "./walk/explanation.js";
export { MAX_HOPS, type Packet, type Place } from "./walk/packet.js";
export { type DomainMember, type Topology, topologyOf } from "./walk/topology.js";
export { startWalk, type Walk } from "./walk/walk.js";
export { buildSnapshotWorld, buildWorld, type HostIndex, indexHosts, type World } from "./walk/world.js";
