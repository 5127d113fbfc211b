/**
 * Addresses, prefixes, MAC addresses and longest-prefix match.
 *
 * For: the arithmetic of IP and Ethernet identifiers that every other directory builds on.
 * Not for: hosts, links or routes (those are `model`).
 * Law: values are immutable and canonical; two equal addresses, prefixes or MACs are `===` or have equal text.
 */
export { FAMILIES, type Family, familyOf, IPV4, IPV6 } from "./family.js";
export { canonicalIps, findIps, replaceIps, spellingsIn } from "./in-text.js";
export {
  commonLength,
  compareIps,
  formatIp,
  formatUrlHost,
  isIPv6,
  isLinkLocalIp,
  isLoopbackIp,
  isMulticastIp,
  isOnEveryLink,
  isUnicastIp,
  isZeroIp,
  moveIp,
  networkPart,
  offsetIp,
  parseIp,
  wideBitsOf,
} from "./ip.js";
export {
  addressCount,
  bitsOf,
  broadcastOf,
  classfulLength,
  hostPart,
  type IPv4,
  type Ip,
  ipDistance,
  ipv4,
  LIMITED_BROADCAST,
  LOCALHOST,
  maskOf,
  type OfIpv6,
  parseIPv4,
  parseNetmask,
  UNSPECIFIED,
} from "./ipv4.js";
export {
  formatIPv6Network,
  type IPv6,
  type IPv6Cidr,
  ipv6,
  isLinkLocalIPv6,
  isRoutableIPv6,
  parseIPv6,
  parseIPv6Cidr,
} from "./ipv6.js";
export { buildLongestPrefixMatch, type LongestPrefixMatch } from "./longest-prefix-match.js";
export { BROADCAST_MAC, linkLocalOf, type Mac, mac, parseMac } from "./mac.js";
export { pickInside } from "./pick-inside.js";
export {
  type Cidr,
  comparePrefixes,
  contains,
  covers,
  DEFAULT_PREFIX,
  defaultPrefix,
  formatPrefix,
  hostPrefix,
  hostsDownward,
  lastIpOf,
  networksBetween,
  overlaps,
  type Prefix,
  parseCidr,
  parseIpCidr,
  parseIpPrefix,
  parsePrefix,
  prefix,
  prefixKey,
  prefixOfKey,
  samePrefix,
  spanOf,
  wideSpanOf,
} from "./prefix.js";
export { isPrivateIp, isPublicIp, isSharedIp } from "./private.js";
