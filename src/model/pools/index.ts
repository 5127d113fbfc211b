/**
 * The address pools of a cluster's load balancers, the Services that use them, and all addresses that move between hosts.
 *
 * For: pools as data, and the arithmetic of their ranges.
 * Not for: reading them (`formats/pins`), or changing them (`plan/guarded`).
 * Law: a range is never empty, and its first address is its lowest.
 */
export {
  type AddressPool,
  type AddressRange,
  type BalancedService,
  type BalancerObject,
  type BalancerProgram,
  type Balancers,
  formatRanges,
  isInRange,
  isMetalLbPeer,
  isSameObject,
  nameObject,
  namePool,
  rangeOfNetwork,
  rangesIn,
  type ServiceMoves,
  type SubnetMove,
  shareAddresses,
  subtractRanges,
  type UnreadPool,
} from "./address-pool.js";
export {
  followSessions,
  listLearnedHops,
  listMovedSessions,
  type MovedSession,
  runsRoutingDaemon,
} from "./learned-routes.js";
export {
  kubeVipAddressOf,
  listHeld,
  listMovingAddresses,
  listRequestedAddresses,
  type MovingAddress,
} from "./moving-address.js";
export type { VrrpInstance } from "./vrrp.js";
