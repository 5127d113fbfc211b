/**
 * Command lines that appear in several config formats: `ip` arguments, k3s flags and firewall tools.
 *
 * For: readers that find such a command in a script, a unit or an option.
 * Not for: splitting a shell line into words (`shell`), or command output (`iproute2`).
 * Law: a word that is not understood is reported, never skipped.
 */

export { type CommandError, whyOfCommand } from "./ip/network.js";
export { familyOfCommand, parseIpCommand } from "./ip-command.js";
export { type K3sFlagWord, type K3sValue, readK3sCommand } from "./k3s-command.js";
export { findConfigFile, listHarmlessFlags, readK3sFlags, readK3sValues } from "./k3s-flags.js";
export { HARMLESS_K3S_FLAGS, isK3sFlag, KEPT_K3S_FLAGS } from "./k3s-known-flags.js";
export { checkK3sServer } from "./k3s-server.js";
export { isFilterCommand } from "./packet-filter-command.js";
