import type { KeptMtus } from "#model/index.js";
import type { Walk } from "../walk/walk.js";
import { type Asking, type Echo, walkEcho } from "./echo.js";

/**
 * How large the packets of a flow are: an IP packet of so many bytes that must not be cut (`ping -M do`), or as large as the two
 * ends send them (`full`).
 */
export type FlowSize = "full" | number;

/** IPv4 and ICMP headers, and the most that the length field of IPv4 can say. */
const LEAST_BYTES = 28;
const MOST_BYTES = 65535;

/** Reads `full` or a number of bytes, as `--size` takes it; null for anything else. */
export function parseFlowSize(text: string): FlowSize | null {
  if (text === "full") return "full";
  const bytes = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return bytes >= LEAST_BYTES && bytes <= MOST_BYTES ? bytes : null;
}

/** Path MTUs below this are taken as this, and packets may then be cut; net/ipv4/route.c, ip_rt_min_pmtu. */
const LEAST_PATH_MTU = 552;

interface Asked extends Asking {
  readonly size: FlowSize;
  readonly keptMtus?: KeptMtus;
}

/** Walks request and reply with packets of a size, and says how large they were in the end; null where they were small. */
export function walkSized(walk: Walk, asked: Asked): { readonly echo: Echo; readonly bytes: number | null } {
  const { host, size } = asked;
  if (size !== "full") {
    walk.measured = { sender: host, bytes: size, replyBytes: size, mayFragment: false };
    return { echo: walkEcho(walk, asked), bytes: size };
  }
  const small = walkEcho(walk, asked);
  const bytes = small.verdict === "delivered" ? fullSize(small, asked.keptMtus) : null;
  if (bytes === null) return { echo: small, bytes };
  if (bytes === 0) return { echo: { ...small, verdict: "unknown" }, bytes: null };
  if (asked.keptMtus === undefined) return walkFull(walk, asked, { request: bytes });
  // The sender's own link tells it of a smaller MTU. The other end is not told, and answers with what both have agreed on.
  return walkFull(walk, asked, { request: Math.min(bytes, small.outs[0]?.link.mtu || bytes), reply: bytes });
}

/**
 * What a TCP connection would send: not more than either end's link takes (RFC 9293, 3.7.1: both say so). A tunnel is as wide as its
 * sender says: what goes into it comes from others, who do not know the other end. 0: not known; null: nothing leaves the host.
 */
function fullSize({ outs: [there, back] }: Echo, kept: KeptMtus | undefined): number | null {
  if (there === null || back === null) return null;
  if (kept !== undefined) return Math.min(kept.from ?? there.link.mtu, kept.to ?? back.link.mtu);
  return there.link.type.kind === "vxlan" ? there.link.mtu : Math.min(there.link.mtu, back.link.mtu);
}

/** Bytes of the first request, and of every reply; missing: as many as its request has. */
interface Sizes {
  readonly request: number;
  readonly reply?: number;
}

/** Sends, and sends shorter ones as long as the sender learns of a smaller path MTU: one loss that every connection survives. */
function walkFull(
  walk: Walk,
  asked: Asking,
  { request, reply }: Sizes,
): { readonly echo: Echo; readonly bytes: number } {
  let bytes = request;
  let mayFragment = false;
  for (;;) {
    if (walk.hops !== null) walk.hops = [];
    walk.measured = { sender: asked.host, bytes, replyBytes: reply ?? bytes, mayFragment };
    walk.pathMtu = null;
    const echo = walkEcho(walk, asked);
    const learnt = walk.pathMtu ?? bytes;
    if (echo.verdict === "delivered" || learnt >= bytes) return { echo, bytes };
    mayFragment = learnt < LEAST_PATH_MTU;
    bytes = Math.min(bytes, Math.max(learnt, LEAST_PATH_MTU));
  }
}
