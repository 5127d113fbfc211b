import { CONNECTION_STATUS } from "#model/filter/index.js";
import { type Ip, isIPv6, isLinkLocalIp } from "#model/ip/index.js";
import { selectAddress } from "../routing/source-address.js";
import { isSameTuple, reverse, type Tuple } from "../walk/header.js";
import type { Held, Station, TrackedConnection } from "../walk/held.js";
import type { Walk } from "../walk/walk.js";
import type { Binding } from "./apply-rule.js";

type Side = Binding["side"];

/** Which end of a packet a hook may translate; include/net/netfilter/nf_nat.h, HOOK2MANIP. */
export function sideAt({ hook }: Station): Side {
  return hook === "postrouting" || hook === "input" ? "source" : "destination";
}

/** The address that masquerade and redirect use, or null, which drops the packet; nf_nat_masquerade.c and nf_nat_redirect.c. */
export function ownAddressAt(
  { state, tuple: { destination } }: Held,
  { hook, incoming, outgoing, nextHop }: Station,
): Ip | null {
  if (hook === "output") return state.family.loopback;
  const isScoped = isIPv6(destination) && isLinkLocalIp(destination);
  if (outgoing === null)
    return incoming?.addresses.find(({ ip }) => !isScoped || isLinkLocalIp(ip))?.ip ?? null;
  const own = selectAddress(state, outgoing, isIPv6(destination) ? destination : (nextHop ?? null), "global");
  return own === state.family.unspecified ? null : own;
}

/** Binds one side of a new connection. The source port changes if replies would clash with another connection's; nf_nat_setup_info. */
export function bindConnection(
  walk: Walk,
  connection: TrackedConnection,
  side: Side,
  to: { readonly address: Ip | null; readonly port: number | null },
): void {
  connection.isBound[side] = true;
  let { reply } = connection;
  if (to.address !== null || to.port !== null) {
    const sent = reverse(reply);
    reply = reverse(withEnd(sent, side, to.address ?? sent[side], to.port ?? sent[`${side}Port`]));
  }
  const isCompetitor = (other: TrackedConnection): boolean =>
    other !== connection &&
    other.host === connection.host &&
    (isSameTuple(other.reply, reply) || isSameTuple(other.original, reply));
  while (side === "source" && walk.connections.some(isCompetitor))
    reply = { ...reply, destinationPort: reply.destinationPort + 1 };
  if (isSameTuple(reply, connection.reply)) return;
  connection.reply = reply;
  connection.status |= side === "source" ? CONNECTION_STATUS.snat : CONNECTION_STATUS.dnat;
  walk.version += 1;
}

/** Rewrites one end of the packet from its connection (nf_nat_packet). @returns whether the packet changed. */
export function rewrite(held: Held, side: Side): boolean {
  const { connection, isReply, tuple, about } = held;
  if (connection === null) return false;
  const other = isReply ? connection.original : connection.reply;
  const address = side === "source" ? other.destination : other.source;
  const port = side === "source" ? other.destinationPort : other.sourcePort;
  const own = about ?? tuple;
  if (own[side] === address && (side === "source" ? own.sourcePort : own.destinationPort) === port)
    return false;
  held.about = about && withEnd(about, side, address, port);
  held.tuple = withEnd(tuple, side, address, about === null ? port : tuple[`${side}Port`]);
  return true;
}

function withEnd(tuple: Tuple, side: Side, address: Ip, port: number): Tuple {
  return side === "source"
    ? { ...tuple, source: address, sourcePort: port }
    : { ...tuple, destination: address, destinationPort: port };
}
