/**
 * The operations that take one host from one state to another, in an order that the kernel accepts.
 *
 * For: plans, rollbacks, and bringing live state and files together.
 * Not for: the order between hosts (`plan/search`), or whether packets get through meanwhile (`plan/proof`).
 * Law: the operations, applied to the first state, give the second.
 */

export { awaitedBy, withLifetimes } from "./address-lifetimes.js";
export {
  type CutoverSpan,
  cutoverOf,
  findCutLinks,
  findUnannouncedMac,
  ownAddresses,
  withCutover,
} from "./cutover.js";
export { applyInAnyOrder, type Difference, findDifference } from "./difference.js";
export { findDisturbedLinks, isLinkLeft } from "./disturbed-links.js";
export { findWay, findWayBetween } from "./etcd-operations.js";
export { isOtherType } from "./link-operations.js";
export { moveBehind } from "./move-behind.js";
export {
  findNicMoves,
  linksOfMoves,
  listLinksMovingBack,
  listNics,
  type NicMove,
  withRetreat,
} from "./nic-moves.js";
export { plannedIpv6 } from "./planned-ipv6.js";
export { findOrderedDifference } from "./primary-order.js";
export { rebindingOf } from "./rebinding.js";
export { deleteRoute, findDisturbedRoutes } from "./route-operations.js";
export { describeDifference, holdsTarget, NOT_PLANNED } from "./sameness.js";
export { keepSecondaries } from "./sysctl-operations.js";
