/**
 * The output of `/export` on a MikroTik router, RouterOS 6 and 7.
 *
 * For: the kernel operations, leases and firewall rules of such a router, and the commands with which the operator changes it.
 * Not for: scripts, routes learnt by routing protocols, the switch chip, or connecting to the router: Pointsman never logs in to it.
 * Law: no text makes the reader throw; a menu that is not known to be without effect becomes an issue.
 */
export { renderRouterosDifference } from "./commands.js";
export { ROUTEROS_FORMAT } from "./format.js";
export { readRouteros } from "./read.js";
export { describeRouterosStep } from "./step-words.js";
