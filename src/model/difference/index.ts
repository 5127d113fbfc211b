/**
 * The operations that take one host from one state to another, in an order that the kernel accepts.
 *
 * For: plans, rollbacks, and bringing live state and files together.
 * Not for: the order between hosts (`plan/search`), or whether packets get through meanwhile (`plan/proof`).
 * Law: the operations, applied to the first state, give the second.
 */

export { awaitedBy, withLifetimes } from "./address-lifetimes.js";
export { type CutoverSpan, cutoverOf, findCutLinks, withCutover } from "./cutover.js";
export { type Difference, findDifference } from "./difference.js";
export { findWay, findWayBetween } from "./etcd-operations.js";
export { findIpv6Difference, type Ipv6Side } from "./ipv6-difference.js";
export {
  findDisturbedLinks,
  findIpv6Steps,
  findMovingStep,
  type Ipv6Step,
  isLinkLeft,
} from "./ipv6-steps.js";
export { isOtherType } from "./link-operations.js";
export { findOrderedDifference } from "./primary-order.js";
export { rebindingOf } from "./rebinding.js";
export { deleteRoute, findDisturbedRoutes } from "./route-operations.js";
export { describeDifference, holdsTarget, NOT_PLANNED } from "./sameness.js";
export { keepSecondaries } from "./sysctl-operations.js";
