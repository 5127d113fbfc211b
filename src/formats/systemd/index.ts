/**
 * Code shared by the config formats built on systemd: the syntax of unit files, and the order in which systemd-networkd turns declared
 * links into kernel operations.
 *
 * For: networkd's `.network` and `.netdev` files, netplan (which generates them), services that carry k3s flags.
 * Not for: the meaning of any section or key; each config format defines its own.
 * Law: never throws; every entry and step has its source location, and nothing is dropped.
 */

export { bootSteps, newLink } from "./boot-steps.js";
export { followPorts } from "./bridge-mtu.js";
export type {
  DeclaredAddress,
  DeclaredHost,
  DeclaredLink,
  DeclaredRoute,
  DeclaredRule,
  DeclaredSysctl,
  Placed,
} from "./declared-link.js";
export { isSplitDns, parseResolvedConf, readResolvedDns, readUnitDns, withTransport } from "./dns.js";
export { sinceReset, wordsOf } from "./entry-words.js";
export { hasStaticIpv6, ipv6Habits, listensToRouters } from "./ipv6-habits.js";
export { MAX_UNIT_LENGTH } from "./logical-lines.js";
export {
  IPV6_MTU,
  networkdAddress,
  networkdPool,
  networkdRoute,
  VXLAN_PORT,
} from "./networkd-defaults.js";
export { findResolverFiles, type ResolverFiles, withResolverFiles } from "./resolver-files.js";
export { rankRules, type UnrankedRule } from "./rule-priority.js";
export {
  type MalformedLine,
  parseUnitFile,
  type UnitEntry,
  type UnitFile,
  type UnitSection,
} from "./unit-file.js";
export { readBoolean, readSize, timeSpanIn } from "./values.js";
export { expandVariables } from "./variables.js";
export { fitVlans } from "./vlan-mtu.js";
export { splitWords, type UnitWord } from "./words.js";
