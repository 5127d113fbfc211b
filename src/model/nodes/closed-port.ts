import { type FlowPort, isServicePort } from "../firewall.js";
import type { HostId } from "../identifiers.js";

/** The kind of objection to a port that a cluster needs and a firewall closes. */
export const CLOSED_PORT = "closed-port";

/** The node and the port, as in `s1:tcp-6443`, or `s1:ipip` for a protocol without ports. */
export function nameNodePort(node: HostId, port: FlowPort): string {
  return `${node}:${port.protocol}${isServicePort(port) ? `-${port.number}` : ""}`;
}

/** The one name of that loss, whether a check, the rules or a connection shows it. */
export function nameOfClosedPort(node: HostId, port: FlowPort): string {
  return `${CLOSED_PORT}:${nameNodePort(node, port)}`;
}
