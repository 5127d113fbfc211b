import {
  type Address,
  type Host,
  type HostId,
  holdsIp,
  type Link,
  linkOf,
  linksInUse,
  type Snapshot,
} from "#model/index.js";
import { formatIp, IPV4, type Ip, parseIp } from "#model/ip/index.js";
import { type ClusterNode, factsOfSetup, modesOf, nodeAddressOf, setupOf } from "#model/nodes/index.js";
import { evaluateFlow, topologyOf } from "#simulate/dataplane/index.js";
import { detectAddress, listOwnAddresses, MAX_PEERS } from "./pod-network-nodes.js";

/** How a pod network that follows its node reacts to a change of that host. */
export interface PodNetworkMove {
  readonly name: string;
  readonly from: Address;
  /** It may be the same address on another interface. null: it loses its address, and finds no other. */
  readonly to: Address | null;
  /** Its settings say that it detects its address. Otherwise that may be a fixed one. */
  readonly isDetected: boolean;
  /** Its running pod is known to find `to`. Otherwise that is a guess. */
  readonly isForeseen: boolean;
  /** How long pods are cut off once it has noticed. */
  readonly seconds: number;
  /** How long it may take to notice another address, unless its pod is replaced. */
  readonly detectionSeconds: number;
}

/** null if the pod network stays as it is, or is not known to follow by itself. */
export function findPodNetworkMove(before: Host, after: Host): PodNetworkMove | null {
  const setup = setupOf(before);
  const { following } = factsOfSetup(setup);
  if (setup === undefined || following === undefined) return null;
  const [old, next] = [chooseAddress(before, before), chooseAddress(after, before)];
  const from = addressOn(before, findTunnel(before)?.source) ?? old;
  if (from === null) return null;
  const to = next === null || next.ip === old?.ip ? (addressOn(after, from.ip) ?? next) : next;
  const modes = modesOf(setup);
  const isKept = to?.ip === from.ip;
  if (isKept && (to.link === from.link || !modes.some(({ usesNodeLink }) => usesNodeLink))) return null;
  const ofSessions = isKept ? [] : modes.flatMap(({ sessionSeconds }) => sessionSeconds ?? []);
  const seconds = Math.max(following.repairSeconds, ...ofSessions);
  const [{ name, detection }, { detectionSeconds }] = [setup, following];
  // A pod gets a field of its status only when it starts.
  const isDetected = detection !== undefined && !detection.startsWith("status.");
  const isForeseen = detection === "kubernetes-internal-ip" || detectAddress(after, before) !== undefined;
  return { name, from, to, isDetected, isForeseen, seconds, detectionSeconds };
}

/** Without a known method, the node IP is the best guess. */
function chooseAddress(host: Host, now: Host): Address | null {
  const detected = detectAddress(host, now);
  return detected === undefined ? (addressOn(host, nodeAddressOf(host)) ?? null) : detected;
}

function addressOn({ addresses }: Host, wanted: Ip | null | undefined): Address | undefined {
  return addresses.find(({ ip }) => ip === wanted);
}

/** A tunnel with a fixed source shows which address the pod network has chosen. */
function findTunnel(host: Host): { readonly link: Link; readonly source: Ip } | undefined {
  const modes = modesOf(setupOf(host));
  return linksInUse(host).flatMap((link) => {
    const source = link.type.kind === "vxlan" ? link.type.local : null;
    return source !== null && modes.some(({ shownBy }) => shownBy?.test(link.name)) ? { link, source } : [];
  })[0];
}

/** A node that the others reach, but not at the address that its pod network uses. */
export interface StrandedNode {
  readonly host: Host;
  /** That of the pod network. */
  readonly name: string;
  readonly used: Ip;
  /** The tunnel that shows it. Missing if it follows from the address detection. */
  readonly tunnel: Link | undefined;
  /** An address at which the peers do reach the node. */
  readonly reached: Ip;
  readonly peers: readonly HostId[];
}

/** Compares the address that each node's pod network has chosen by itself with what the other nodes reach. For live hosts only. */
export function findStrandedNodes(
  snapshot: Snapshot,
  nodes: readonly ClusterNode[],
): readonly StrandedNode[] {
  return nodes.flatMap((node) => checkNode(snapshot, node, nodes) ?? []);
}

function checkNode(
  snapshot: Snapshot,
  { host, cluster }: ClusterNode,
  nodes: readonly ClusterNode[],
): StrandedNode | undefined {
  const setup = setupOf(host);
  if (setup === undefined || factsOfSetup(setup).following === undefined) return undefined;
  const tunnel = findTunnel(host);
  const used = tunnel?.source ?? detectAddress(host)?.ip;
  const others = listOwnAddresses(host).filter(({ ip }) => ip !== used);
  if (used === undefined || others.length === 0 || isOnDeadLink(host, used)) return undefined;
  const peers = nodes
    .flatMap((peer) => (peer.cluster === cluster && peer.host !== host ? peer.host.id : []))
    .slice(0, MAX_PEERS);
  const losses = mayBeRouted(host, used) ? ["lost"] : ["lost", "outside"];
  if (holdsIp(host, used) && !peers.every((peer) => losses.includes(ping(snapshot, peer, used))))
    return undefined;
  const reached = others.find(({ ip }) => peers.some((peer) => ping(snapshot, peer, ip) === "delivered"));
  return reached && { host, name: setup.name, used, tunnel: tunnel?.link, reached: reached.ip, peers };
}

/** Then the interface is at fault, and not the choice. */
function isOnDeadLink(host: Host, ip: Ip): boolean {
  const address = addressOn(host, ip);
  const link = address && linkOf(host, address.link);
  return link != null && !(link.isUp && link.hasCarrier);
}

/** A router outside the fleet may lead to an address that has a gateway beside it, or that is in no subnet. */
function mayBeRouted(host: Host, ip: Ip): boolean {
  const address = addressOn(host, ip);
  return (
    address?.length === IPV4.bits ||
    host.routes.some(({ link, gateway }) => link === address?.link && gateway !== null)
  );
}

/** By routing alone: a firewall that drops pings may still pass the pod network. `outside`: it goes to a gateway that is no host. */
function ping(snapshot: Snapshot, from: HostId, to: Ip): "delivered" | "lost" | "outside" | "unknown" {
  const { world } = topologyOf(snapshot);
  const flow = evaluateFlow(world, { host: world.indexOf.get(from) ?? 0, to }, true);
  const verdicts = flow.routing === undefined ? flow.verdicts : [flow.routing];
  if (verdicts.includes("delivered")) return "delivered";
  const drop = flow.hops.findLast(({ decision }) => decision === "drop");
  if (verdicts.includes("unknown") || drop?.filter !== undefined) return "unknown";
  const silent = parseIp(drop?.unanswered ?? "");
  return silent !== null && !world.owners.has(silent) ? "outside" : "lost";
}

/** The fault in one sentence. */
export function describeStranded({ host, name, used, reached }: StrandedNode): string {
  const link = addressOn(host, used)?.link;
  const where = link === undefined ? "which the host no longer has" : `which is on \`${link}\``;
  return `${name} on \`${host.id}\` uses \`${formatIp(used)}\`, ${where}. The other nodes reach \`${formatIp(reached)}\` but not that address, so the pods on \`${host.id}\` are cut off.`;
}

/** Its fix. */
export function adviseOnStranded({ host, name, used, reached }: StrandedNode): string {
  const setup = setupOf(host);
  const now = setup?.detection === undefined ? "" : `, now \`${setup.detection}\`,`;
  const seconds = factsOfSetup(setup).following?.detectionSeconds;
  return `Set ${name}'s address detection${now} to a method that finds \`${formatIp(reached)}\`, such as \`cidr=\` or \`kubernetes-internal-ip\`. If \`${formatIp(used)}\` is the right address, make it reachable instead. ${name} looks for its address every ${seconds} s.`;
}
