/**
 * What else names the addresses that a change takes away, and what a person has to do about it.
 *
 * For: matching what was found on hosts, in clusters and in the configuration tree with a change, as caveats of its plan.
 * Not for: looking on hosts (`hosts/discover`, `hosts/collect`), or firewall rules (`edit/firewall`).
 * Law: a pin is named and never changed; where nobody looked, the plan says so.
 */
export { findPinCaveats, type Looks } from "./find-pin-caveats.js";
export { findStalePins } from "./find-stale-pins.js";
export { lookInTree } from "./look-in-tree.js";
