/**
 * The words of commands that stand in the files of several dialects: the arguments of `ip`, the flags of k3s, the tools of packet filters.
 *
 * For: the readers that meet such a command in a script, a unit or an option.
 * Not for: splitting a line of shell into words, and what a command prints (`iproute2`).
 * Law: a word that is not understood is reported, never passed over.
 */

export { type CommandError, whyOfCommand } from "./ip/network.js";
export { parseIpCommand } from "./ip-command.js";
export { type K3sFlagWord, type K3sValue, readK3sCommand } from "./k3s-command.js";
export { findConfigFile, readK3sFlags, readK3sValues } from "./k3s-flags.js";
export { HARMLESS_K3S_FLAGS, isK3sFlag, KEPT_K3S_FLAGS } from "./k3s-known-flags.js";
export { isFilterCommand } from "./packet-filter-command.js";
