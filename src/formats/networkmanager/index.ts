/**
 * NetworkManager: its profiles in the keyfile format, as what a cold boot does with them.
 *
 * For: hosts whose network is configured by nm-settings-keyfile(5), one file or the folder `system-connections`.
 * Not for: `ifcfg` files, NetworkManager.conf and dispatcher scripts; tunnels, VRFs and Open vSwitch are reported as not modelled.
 * Law: never throws; every setting is a fact, known to change nothing, or an issue with its place; no message holds a secret.
 */
export { editNetworkManager } from "./edit.js";
export { readNetworkManager } from "./read.js";
export { readWrittenProfiles, type WrittenProfile } from "./read-settings.js";
export { parseKeyfileStatements } from "./statements.js";
