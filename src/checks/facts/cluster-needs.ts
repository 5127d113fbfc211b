import {
  type FlowPort,
  factsOfService,
  familiesOfCluster,
  type Host,
  type HostId,
  hasRole,
  isSameValue,
  linksInUse,
  memoized,
  nodeIpIn,
} from "#model/index.js";
import { type Family, familyOf, IPV4, type Ip } from "#model/ip/index.js";
import {
  apiPortOf,
  type ClusterNode,
  hasOwnFilter,
  nodeAddressOf,
  podNetworkPortsBetween,
  portsBetween,
  RKE2_SUPERVISOR,
  SPEAKER_PORT,
  skipsTunnel,
} from "#model/nodes/index.js";
import { anyPattern, POD_NETWORKS, type PodNetworkPort } from "#model/software/index.js";
import { compileHost, type FlowResult, somePodOf, topologyOf } from "#simulate/dataplane/index.js";
import type { CheckInput } from "../findings/rule.js";
import { evaluateUndelivered, filteredNodes, filteredPairs } from "./filtered-flows.js";
import { podNetworkEndOf } from "./pod-network-nodes.js";

interface Need extends Pick<PodNetworkPort, "isOptional" | "isSelfFiltered"> {
  readonly to: Ip;
  readonly port: FlowPort;
  readonly purpose: string;
  /** false if only servers must provide it, and the servers are not known. */
  readonly isCertain: boolean;
}

/** Something that one node needs from another and may not get. */
export interface UnmetNeed {
  readonly need: Need;
  readonly node: Host;
  readonly flow: FlowResult;
}

/** All unmet needs, evaluated once and shared between rules. */
export const unmetNeeds = memoized(findUnmetNeeds);

/** Checks each cluster's ports between its nodes, if hosts have firewall rules. `only` limits this to one node's ports. */
export function findUnmetNeeds(input: CheckInput, only?: HostId): readonly UnmetNeed[] {
  return filteredPairs(input).flatMap(([from, to]) =>
    (only ?? to.host.id) === to.host.id ? evaluatePair(input, from, to) : [],
  );
}

/** The same check from pods to the API, also on their own node. Skipped if the node itself is blocked. */
export function findUnmetPodNeeds(input: CheckInput): readonly UnmetNeed[] {
  const { world } = topologyOf(input.snapshot);
  const closed = new Set(
    unmetNeeds(input).flatMap(({ need, node }) => (need.port.number === apiPortOf(node) ? [node] : [])),
  );
  const pairs = [
    ...filteredNodes(input).map((node) => [{ ...node }, node] as const),
    ...filteredPairs(input),
  ];
  return pairs.flatMap(([from, to]) => {
    const need = connections(input, from, to).find(({ port }) => port.number === apiPortOf(to.host));
    if (need === undefined || closed.has(to.host)) return [];
    const pod = somePodOf(world, compileHost(from.host));
    if (pod === null) return [];
    const flow = evaluateUndelivered(input, from.host.id, { to: need.to, port: need.port, pod });
    return flow === null ? [] : [{ need, node: to.host, flow }];
  });
}

function evaluatePair(input: CheckInput, from: ClusterNode, to: ClusterNode): readonly UnmetNeed[] {
  const recorded = connections(input, from, to);
  const others = tunnels(from.host, to.host).filter(
    ({ port }) =>
      !recorded.some((need) => isSameValue(need.port, port) && familyOf(need.to) === input.family),
  );
  return [...recorded, ...others].flatMap((need) => {
    if (familyOf(need.to) !== input.family) return [];
    const flow = evaluateUndelivered(input, from.host.id, { to: need.to, port: need.port });
    // Tunnel packets get no reply: the other direction is a separate pair.
    if (flow === null || (need.port.protocol !== "tcp" && flow.verdict === "lost-reply")) return [];
    // The pod network's own filter was read with today's addresses, and follows them by itself.
    const isOwnDrop =
      need.isSelfFiltered && hasOwnFilter(to.host) && OWN_CHAIN.test(flow.hops.at(-1)?.rule ?? "");
    return isOwnDrop ? [] : [{ need, node: to.host, flow }];
  });
}

const OWN_CHAIN = new RegExp(anyPattern(POD_NETWORKS.flatMap(({ firewall }) => firewall?.chains ?? [])));

function connections(input: CheckInput, from: ClusterNode, node: ClusterNode): readonly Need[] {
  const to = nodeIpIn(input.configurations.get(node.host.id)?.k3s, input.family) ?? nodeAddressOf(node.host);
  // Nodes connect to each other in the primary family of their cluster.
  if (to === null || input.family !== primaryFamilyOf(input, node)) return [];
  const { listening, owners } = node.host;
  const hasSupervisor =
    listening?.includes(RKE2_SUPERVISOR) === true ||
    factsOfService(owners?.service).joinPort === RKE2_SUPERVISOR;
  const tcp = portsBetween(from, node)
    .filter(({ number, isOptional }) => !isOptional && (number !== RKE2_SUPERVISOR || hasSupervisor))
    .map(
      (port): Need => ({
        to: (port.from === "servers" ? node.host.etcdPeer : undefined) ?? to,
        port: { protocol: "tcp", number: port.number },
        purpose: port.purpose,
        isCertain:
          (port.to === "all" || node.isServer === true) && (port.from === "all" || from.isServer === true),
      }),
    );
  return [...tcp, ...listPodNetworkNeeds(input, from, node, to), ...listSpeakerNeeds(input, from, node, to)];
}

function listPodNetworkNeeds(
  input: CheckInput,
  from: ClusterNode,
  node: ClusterNode,
  nodeIp: Ip,
): readonly Need[] {
  const ports = podNetworkPortsBetween(from, node);
  if (ports.length === 0) return [];
  const end = podNetworkEndOf(input, node.host);
  const to = end?.isCertain ? end.address.ip : nodeIp;
  const isFlat = skipsTunnel(from.host, podNetworkEndOf(input, from.host)?.address.ip ?? null, to);
  return ports
    .filter(({ isSkipped }) => !(isSkipped && isFlat))
    .map(({ protocol, number, ...rest }) => ({ ...rest, to, port: { protocol, number }, isCertain: true }));
}

/** A node on which nothing listens there has no speaker, or another port. If its listeners were not read, the port may be needed. */
function listSpeakerNeeds(input: CheckInput, from: ClusterNode, node: ClusterNode, to: Ip): readonly Need[] {
  const isElecting = input.balancers?.pools.some(({ announcers }) => announcers.includes("MetalLB"));
  const listens = [from, node].map(({ host }) =>
    host.traffic?.listeners.some(({ port }) => port.number === SPEAKER_PORT),
  );
  if (!isElecting || from.host === node.host || from.cluster !== node.cluster || listens.includes(false))
    return [];
  return (["tcp", "udp"] as const).map((protocol) => ({
    to,
    port: { protocol, number: SPEAKER_PORT },
    purpose: "the election among MetalLB's speakers",
    isCertain: true,
    ...(listens.includes(undefined) && { isOptional: true }),
  }));
}

function primaryFamilyOf({ fleet }: CheckInput, node: ClusterNode): Family | undefined {
  const cluster = fleet?.clusters.find(({ name }) => name === node.cluster);
  return cluster === undefined ? IPV4 : familiesOfCluster(cluster)[0];
}

/** The pod network tunnels that both nodes have. */
function tunnels(from: Host, node: Host): readonly Need[] {
  return linksInUse(node).flatMap(({ name: link, type }) => {
    if (!hasRole(link, "pod-gateway", "pod-tunnel") || !linksInUse(from).some((own) => own.name === link))
      return [];
    if (type.kind !== "vxlan" && link.includes("v6") !== (node.isIpv6View ?? false)) return [];
    const number =
      type.kind === "vxlan" ? type.port : node.wireguard?.find((each) => each.name === link)?.port;
    const to = (type.kind === "vxlan" ? type.local : null) ?? nodeAddressOf(node);
    if (number === undefined || to === null) return [];
    const port = { protocol: "udp", number } as const;
    return { to, port, purpose: `the pod network \`${link}\``, isCertain: true };
  });
}
