/**
 * The words of commands that stand in the files of several dialects: the arguments of `ip`, the flags of k3s, the tools of packet filters.
 *
 * For: the readers that meet such a command in a script, a unit or an option.
 * Not for: splitting a line of shell into words, and what a command prints (`iproute2`).
 * Law: a word that is not understood is reported, never passed over.
 */
export { parseIpCommand } from "./ip-command.js";
export { type K3sFlagWord, readK3sFlags } from "./k3s-flags.js";
export { K3S_NETWORK_FLAGS, KEPT_K3S_FLAGS } from "./k3s-network-flags.js";
export { isFilterCommand } from "./packet-filter-command.js";
