/**
 * The firewall files of Proxmox VE: `cluster.fw`, a node's `host.fw`, a guest's `ID.fw`.
 *
 * For: the rules that pve-firewall generates from them.
 * Not for: the node's links (`ifupdown`), SDN firewalls, logging.
 * Law: a line that is not understood keeps its position, as a rule with an unknown effect.
 */

export { MANAGEMENT_PORTS } from "./convert.js";
export { PROXMOX_FORMAT } from "./format.js";
