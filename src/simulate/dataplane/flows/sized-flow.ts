import type { KeptMtus } from "#model/index.js";
import { sendingMtu } from "../hops/mtu.js";
import type { Walk } from "../walk/walk.js";
import { type Asking, type Ping, walkPing } from "./ping.js";

/**
 * A flow's packet size: the bytes of an IP packet that must not be fragmented (`ping -M do`), or the largest that the two ends send
 * (`full`).
 */
export type FlowSize = "full" | number;

/** The IPv4 and ICMP headers, and the maximum of the IPv4 length field. */
const LEAST_BYTES = 28;
const MOST_BYTES = 65535;

/** Reads `full` or a number of bytes, as `--size` takes it; null for anything else. */
export function parseFlowSize(text: string): FlowSize | null {
  if (text === "full") return "full";
  const bytes = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return bytes >= LEAST_BYTES && bytes <= MOST_BYTES ? bytes : null;
}

interface Asked extends Asking {
  readonly size: FlowSize;
  readonly keptMtus?: KeptMtus;
}

/** Walks request and reply with packets of a given size. Also returns their final size, or null if they were small. */
export function walkSized(walk: Walk, asked: Asked): { readonly echo: Ping; readonly bytes: number | null } {
  const { host, size } = asked;
  if (size !== "full") {
    walk.measured = { sender: host, bytes: size, replyBytes: size, mayFragment: false };
    return { echo: walkPing(walk, asked), bytes: size };
  }
  const small = walkPing(walk, asked);
  const bytes = small.verdict === "delivered" ? fullSize(walk, small, asked) : null;
  if (bytes === null) return { echo: small, bytes };
  if (bytes === 0) return { echo: { ...small, verdict: "unknown" }, bytes: null };
  if (asked.keptMtus === undefined) return walkFull(walk, asked, { request: bytes });
  // The sender learns a smaller MTU from its own link. The other end does not, and replies with the negotiated size.
  const own = small.outs[0] && sendingMtu(walk, { host, link: small.outs[0] });
  return walkFull(walk, asked, { request: Math.min(bytes, own || bytes), reply: bytes });
}

/**
 * The size that TCP would send: at most the MTU of either end's link (RFC 9293, 3.7.1: both advertise it). For a tunnel only the
 * sender's MTU counts, because its traffic comes from others that do not know the far end. Returns 0 if unknown, null if nothing leaves
 * the host.
 */
function fullSize(
  walk: Walk,
  { outs: [there, back], path }: Ping,
  { host, keptMtus: kept }: Asked,
): number | null {
  if (there === null || back === null) return null;
  const near = sendingMtu(walk, { host, link: there });
  const far = sendingMtu(walk, { host: path.at(-1) ?? host, link: back });
  if (kept !== undefined) return Math.min(kept.from ?? near, kept.to ?? far);
  return there.link.type.kind === "vxlan" ? near : Math.min(near, far);
}

/** The size in bytes of the first request and of every reply. By default a reply is as large as its request. */
interface Sizes {
  readonly request: number;
  readonly reply?: number;
}

/** Retries with shorter packets while the sender learns a smaller path MTU. Every connection survives such a loss. */
function walkFull(
  walk: Walk,
  asked: Asking,
  { request, reply }: Sizes,
): { readonly echo: Ping; readonly bytes: number } {
  const { leastPathMtu } = walk.world.traits;
  let bytes = request;
  let mayFragment = false;
  for (;;) {
    if (walk.hops !== null) walk.hops = [];
    walk.measured = { sender: asked.host, bytes, replyBytes: reply ?? bytes, mayFragment };
    walk.pathMtu = null;
    const echo = walkPing(walk, asked);
    const learnt = walk.pathMtu ?? bytes;
    if (echo.verdict === "delivered" || learnt >= bytes) return { echo, bytes };
    mayFragment = learnt < leastPathMtu;
    bytes = Math.min(bytes, Math.max(learnt, leastPathMtu));
  }
}
