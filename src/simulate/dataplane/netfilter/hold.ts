import { CONNECTION_STATE, PROTOCOL } from "#model/filter/index.js";
import { ECHO_REQUEST, isDiscovery } from "../walk/header.js";
import type { Held } from "../walk/held.js";
import type { Packet } from "../walk/packet.js";
import { stateOf, type Walk } from "../walk/walk.js";

/** With one option, the link-layer address; RFC 4861, 4.3 and 4.4. */
const DISCOVERY_BYTES = 72;

/** Creates a packet's netfilter state on a host; null if the host has no rules. */
export function hold(
  walk: Walk,
  host: number,
  { source, destination, header = ECHO_REQUEST }: Packet,
  mark = 0,
): Held | null {
  const state = stateOf(walk, host);
  const { firewall } = state.host;
  if (firewall === undefined) return null;
  walk.hasMetRules = true;
  const { type, protocol, sourcePort, destinationPort, about } = header;
  const bytes = protocol === PROTOCOL.icmp && about === null && !walk.isCut ? walk.packetBytes : null;
  return {
    host,
    state,
    firewall,
    type,
    about,
    mark,
    tuple: { protocol, source, destination, sourcePort, destinationPort },
    bytes: isDiscovery(header) ? DISCOVERY_BYTES : bytes,
    tracked: CONNECTION_STATE.invalid,
    writtenSets: walk.writtenSets?.get(host) ?? 0,
    connection: null,
    isReply: false,
    hasOwner: false,
    tunnel: null,
    sourceMac: null,
    isMacInDoubt: false,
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
