import { CONNECTION_STATE, CONNECTION_STATUS } from "#model/filter/index.js";
import { isDiscovery, isSameTuple, reverse } from "../walk/header.js";
import type { Held, TrackedConnection } from "../walk/held.js";
import type { Walk } from "../walk/walk.js";

/**
 * Finds or creates the packet's connection; net/netfilter/nf_conntrack_core.c, nf_conntrack_in. A packet that matches none stays
 * `invalid`.
 */
export function track(walk: Walk, held: Held): void {
  // net/netfilter/nf_conntrack_proto_icmpv6.c, noct_valid_new.
  if (isDiscovery(held)) held.tracked = CONNECTION_STATE.untracked;
  if (held.tracked !== CONNECTION_STATE.invalid) return;
  const tuple = held.about ?? held.tuple;
  // An error that the host itself makes has the connection of the packet that it quotes, translated or not (nf_ct_attach).
  const isOf = ({ original, reply }: TrackedConnection): boolean =>
    isSameTuple(original, tuple) ||
    isSameTuple(reply, tuple) ||
    (held.about !== null && isSameTuple(reverse(original), tuple));
  const connection =
    walk.connections.find((each) => each.host === held.host && isOf(each)) ?? open(walk, held);
  if (connection === null) return;
  const isReply = !isSameTuple(connection.original, tuple);
  const isAnswered = isReply || (connection.status & CONNECTION_STATUS["seen-reply"]) !== 0;
  // net/netfilter/nf_conntrack_proto_tcp.c, tcp_conntracks: an ACK in SYN_SENT.
  if (held.type === "ack" && connection.isHandshake && !isAnswered) return;
  held.connection = connection;
  held.isReply = isReply;
  held.tracked = isAnswered ? CONNECTION_STATE.established : CONNECTION_STATE.new;
  if (held.about !== null) held.tracked = CONNECTION_STATE.related;
  else if (isAnswered)
    connection.status |=
      CONNECTION_STATUS["seen-reply"] | (held.type === "ack" ? CONNECTION_STATUS.assured : 0);
}

function open(walk: Walk, { host, type, tuple, firewall }: Held): TrackedConnection | null {
  const mayOpen =
    type === "echo-request" || type === "syn" || type === "datagram" || (type === "ack" && firewall.isLoose);
  if (!mayOpen) return null;
  const connection = {
    host,
    original: tuple,
    reply: reverse(tuple),
    status: 0,
    mark: 0,
    isBound: { source: false, destination: false },
    masqueradedOn: null,
    isBalanced: false,
    isHandshake: type === "syn",
  };
  walk.connections.push(connection);
  return connection;
}
