import { CONNECTION_STATE, PROTOCOL } from "#model/index.js";
import { ECHO_REQUEST } from "../header.js";
import type { Packet } from "../packet.js";
import { type Run, stateOf } from "../run.js";
import type { Held } from "./held.js";

/** A host takes a packet in hand; null where it has no rules. */
export function hold(
  run: Run,
  host: number,
  { source, destination, header = ECHO_REQUEST }: Packet,
  mark = 0,
): Held | null {
  const state = stateOf(run, host);
  const { firewall } = state.host;
  if (firewall === undefined) return null;
  run.hasMetRules = true;
  const { type, protocol, sourcePort, destinationPort, about } = header;
  return {
    host,
    state,
    firewall,
    type,
    about,
    mark,
    tuple: { protocol, source, destination, sourcePort, destinationPort },
    bytes: protocol === PROTOCOL.icmp && about === null && !run.isCut ? run.packetBytes : null,
    tracked: CONNECTION_STATE.invalid,
    writtenSets: run.writtenSets?.get(host) ?? 0,
    connection: null,
    isReply: false,
    hasOwner: false,
    tunnel: null,
    sourceMac: null,
    incomingPort: null,
    outgoingPort: null,
    isDiverted: false,
  };
}

/** The packet as it is now. */
export function release({ type, about, tuple }: Held): Packet {
  const { protocol, source, destination, sourcePort, destinationPort } = tuple;
  return {
    source,
    destination,
    isError: about !== null,
    header: { type, protocol, sourcePort, destinationPort, about },
  };
}
