import type { LinkName } from "#model/index.js";
import type { Packet, Sending } from "./packet.js";
import type { Run } from "./run.js";

/** Where a packet arrives after one hop. */
export type Carried =
  | {
      readonly kind: "arrived";
      readonly host: number;
      readonly link: LinkName;
      /** Out of a tunnel: the outer packet as it arrived, and its mark. */
      readonly outer?: Packet;
      readonly mark?: number;
    }
  | { readonly kind: "lost" }
  | { readonly kind: "loop" }
  | { readonly kind: "unknown"; readonly why: string };

/** How a packet of an own address reaches another one; the walk gives itself, so that a tunnel can send its outer packet. */
export type SendUnderlay = (run: Run, from: Sending) => Carried;

/** include/linux/netdevice.h, XMIT_RECURSION_LIMIT. */
const MAX_TUNNELS = 8;

/** Walks the packet that carries the one in hand, `bytes` longer. It may be cut, whatever the inner one says; vxlan_xmit_one without `df set`. */
export function sendOuter(run: Run, send: SendUnderlay, outer: Sending, bytes: number): Carried {
  const { packetBytes, mayFragment, carrying, isCut, tunnels } = run;
  if (tunnels.length >= MAX_TUNNELS) return { kind: "loop" };
  run.carrying = "tunnel";
  run.packetBytes += bytes;
  run.mayFragment = true;
  run.isCut = false;
  tunnels.push(bytes);
  const carried = send(run, outer);
  tunnels.pop();
  run.packetBytes = packetBytes;
  run.mayFragment = mayFragment;
  run.carrying = carrying;
  run.isCut = isCut;
  return carried;
}
