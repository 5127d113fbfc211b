import type { LinkName } from "#model/index.js";
import { familyOf, IPV4 } from "#model/ip/index.js";
import type { UnknownWay } from "../routing/stop.js";
import type { Packet, Sending } from "../walk/packet.js";
import type { Walk } from "../walk/walk.js";
import { passOnTooBig } from "./mtu.js";

/** Where a packet arrives after one hop. */
export type Carried =
  | {
      readonly kind: "arrived";
      readonly host: number;
      readonly link: LinkName;
      /** After a tunnel: the outer packet as it arrived, and its mark. */
      readonly outer?: Packet;
      readonly mark?: number;
    }
  | { readonly kind: "lost" }
  | { readonly kind: "loop" }
  | UnknownWay;

/** Carries a packet from a local address to its destination. The walk passes itself in, so that a tunnel can send its outer packet. */
export type SendUnderlay = (walk: Walk, from: Sending) => Carried;

/** include/linux/netdevice.h, XMIT_RECURSION_LIMIT. */
const MAX_TUNNELS = 8;

/**
 * Walks the outer packet, which over IPv4 is `ipv4Bytes` longer than the current one. There it may be fragmented regardless of the
 * inner packet's flags (vxlan_xmit_one without `df set`); over IPv6 never (ip6_fragment).
 */
export function sendOuter(walk: Walk, send: SendUnderlay, outer: Sending, ipv4Bytes: number): Carried {
  const [inner, family] = [walk.world.family, familyOf(outer.destination)];
  if (family !== inner)
    return {
      kind: "unknown",
      why: `a tunnel that carries ${inner.name} over ${family.name} is not modelled`,
    };
  const bytes = ipv4Bytes + family.headerBytes - IPV4.headerBytes;
  const { packetBytes, mayFragment, carrying, isCut, tunnels } = walk;
  if (tunnels.length >= MAX_TUNNELS) return { kind: "loop" };
  walk.carrying = "tunnel";
  walk.packetBytes += bytes;
  walk.mayFragment = family === IPV4;
  walk.isCut = false;
  tunnels.push(bytes);
  const carried = send(walk, outer);
  tunnels.pop();
  walk.packetBytes = packetBytes;
  walk.mayFragment = mayFragment;
  walk.carrying = carrying;
  walk.isCut = isCut;
  passOnTooBig(walk, bytes);
  return carried;
}
