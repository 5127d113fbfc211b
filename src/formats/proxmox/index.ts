/**
 * The firewall files of Proxmox VE: `cluster.fw`, a node's `host.fw`, a guest's `ID.fw`.
 *
 * For: the rules that pve-firewall makes of them for IPv4.
 * Not for: the node's links (`ifupdown`), firewalls of SDN, logging.
 * Law: a line that is not understood stays in its place as a rule of which nobody knows what it does.
 */
export { refuseNetworkEdits } from "./edit.js";
export { readProxmox } from "./read.js";
export { parseFirewallStatements } from "./statements.js";
