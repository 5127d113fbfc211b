import { formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import { crossBridges, type Frame, findPasses } from "../netfilter/crossing.js";
import { hold } from "../netfilter/hold.js";
import { passLink } from "../netfilter/link-hooks.js";
import type { Arrived, Packet, Place } from "../walk/packet.js";
import { note, stateOf, type Walk } from "../walk/walk.js";
import { carry } from "./carry.js";
import type { Egress } from "./egress.js";
import { findsPodNeighbour } from "./filter-discovery.js";
import { type Pod, podBehind, podPasses } from "./pods.js";
import type { Carried, SendUnderlay } from "./tunnel.js";
import { askBridges, askOfBridge, portsOnWay } from "./unread-filters.js";

/** A packet's position and form after one hop. */
export type HandedOver =
  | Exclude<Carried, { readonly kind: "arrived" }>
  | ({ readonly kind: "arrived"; readonly packet: Packet } & Arrived)
  | ({ readonly kind: "pod"; readonly packet: Packet; readonly pod: Ip } & Place);

const LOST = { kind: "lost" } as const;

/** From a host's IP layer to the next one, a host's or a pod's, through the rules of the links and bridges between. */
export function handOver(walk: Walk, egress: Egress, packet: Packet, sendUnderlay: SendUnderlay): HandedOver {
  const { host, link, nextHop, held = null } = egress;
  if (held !== null && !passLink(walk, held, link, "egress")) return LOST;
  const pod =
    nextHop === packet.destination ? podBehind(walk.world, stateOf(walk, host), link, nextHop) : null;
  if (pod !== null && !findsPodNeighbour(walk, host, [null, pod], packet)) return LOST;
  if (pod !== null) {
    walk.exchange?.transfers.push({ host, link, nextHop, packet, receiver: { host, link: link.name } });
    return reachPod(walk, host, pod, {
      packet,
      held,
      sourceMac: link.link.mac,
      passes: podPasses(host, null, pod),
    });
  }
  const carried = carry(walk, egress, packet, sendUnderlay);
  walk.concurrentFrom = Number.POSITIVE_INFINITY;
  walk.exchange?.transfers.push({
    host,
    link,
    nextHop,
    packet,
    receiver: carried.kind === "arrived" ? carried : null,
  });
  if (carried.kind !== "arrived") return carried;
  askBridges(walk, { from: egress, to: carried, packet });
  if (!walk.world.hasRules) return { kind: "arrived", host: carried.host, link: carried.link, packet };
  const passes = findPasses(walk, portsOnWay(walk, egress, carried));
  return reachHost(walk, carried, { packet, held, sourceMac: link.link.mac, passes });
}

/** A pod sends directly to neighbours on its bridge, and everything else to its node. */
export function leavePod(walk: Walk, host: number, pod: Pod, packet: Packet): HandedOver {
  const why = `\`${formatIp(packet.destination)}\` from \`${formatIp(packet.source)}\``;
  note(walk, host, { link: pod.link.name, decision: "send", rule: "a pod", why });
  const other = podBehind(walk.world, stateOf(walk, host), pod.link, packet.destination);
  if (other?.address !== pod.address && !findsPodNeighbour(walk, host, [pod, other], packet)) return LOST;
  const passes = other?.address === pod.address ? [] : podPasses(host, pod, other);
  const frame: Frame = { packet, held: null, sourceMac: "unknown", passes };
  if (other !== null && passes.length > 0) askOfBridge(walk, host, packet, [pod.link.name]);
  return other === null
    ? reachHost(walk, { host, link: pod.link.name }, frame)
    : reachPod(walk, host, other, frame);
}

/** The last part of a hop: through the bridges on the way, up to a host's IP layer. */
export function reachHost(
  walk: Walk,
  { host, link, mark }: Place & { readonly mark?: number },
  frame: Frame,
): HandedOver {
  const crossed = crossBridges(walk, frame);
  if (crossed === null) return LOST;
  const { packet, taken, marked } = crossed;
  if (taken !== null)
    return {
      kind: "arrived",
      packet,
      ...taken,
      link: taken.host === host && !taken.held.isDiverted ? link : taken.link,
    };
  const held = hold(walk, host, packet, mark ?? (marked?.host === host ? marked.mark : 0));
  if (held !== null) held.sourceMac = frame.sourceMac;
  return { kind: "arrived", host, link, packet, held };
}

function reachPod(walk: Walk, host: number, { address, link }: Pod, frame: Frame): HandedOver {
  const crossed = crossBridges(walk, frame);
  if (crossed === null) return LOST;
  const { packet, taken } = crossed;
  if (taken !== null) return { kind: "arrived", packet, ...taken };
  // Only IPv4 checks the source of a packet.
  const isOwn =
    packet.source === address && !isIPv6(address) && (frame.held !== null || frame.passes.length > 0);
  const why = isOwn
    ? "the packet comes back to the pod with its own address as the source"
    : `\`${formatIp(address)}\` is assumed to be a running pod`;
  note(walk, host, { link: link.name, decision: isOwn ? "drop" : "accept", rule: "a pod", why });
  return isOwn ? LOST : { kind: "pod", host, link: link.name, pod: address, packet };
}
