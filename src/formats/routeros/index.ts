/**
 * What `/export` prints on a MikroTik router, RouterOS 6 and 7.
 *
 * For: the kernel operations, leases and firewall rules that such a router has, and the commands by which a person changes it.
 * Not for: scripts, what routing protocols learn, the switch chip, or reaching the router: nobody logs in to it.
 * Law: no text makes the reader throw; a menu that is not known to be without effect becomes an issue.
 */
export { renderRouterosDifference } from "./commands.js";
export { editRouteros } from "./edit.js";
export { readRouteros } from "./read.js";
export { parseExportStatements } from "./statements.js";
export { describeRouterosStep } from "./step-words.js";
