/**
 * systemd-networkd: the effect of `.network`, `.netdev` and `.link` files and their drop-ins on a cold boot.
 *
 * For: hosts whose network is configured by systemd.network(5) and systemd.netdev(5), in files or through NixOS's `systemd.network`.
 * Not for: tunnels, VRFs and WireGuard beyond their existence and routes: read, and reported as not modelled.
 * Law: never throws; every setting is a fact, known to change nothing, or an issue with a location.
 */

export { NETWORKD_FORMAT } from "./format.js";
export { isHarmlessSection, SECTION_NAMES } from "./known-keys.js";
export {
  findComputingRule,
  findNamingFile,
  findOwnLinkFile,
  isNamingFile,
  listNicNames,
  NAMING_FILES,
  type NamingFile,
  type NicName,
  type RunningNic,
} from "./nic-names.js";
export { readNetworkd, readUnits } from "./read.js";
export type { NetworkdFile } from "./settings.js";
export { parseNetworkdStatements } from "./statements.js";
export {
  COPIED_KEYS,
  IP_KEYS,
  IP_SECTIONS,
  prefixBefore,
  type UnitPlace,
  type UnitVlans,
  type UnitWriter,
  unitWays,
} from "./unit-writer.js";
