/**
 * Other references to the addresses, subnets and interfaces that a change takes away, and what the operator has to do about them.
 *
 * For: matching findings from hosts, clusters and the config directory against a change, as caveats of its plan.
 * Not for: scanning hosts (`hosts/discover`, `hosts/collect`), or firewall rules (`edit/firewall`).
 * Law: a hard-coded address is reported, never changed; if something was not scanned, the plan says so.
 */

export { refuseUnknownNeighbours } from "./bgp-neighbours.js";
export { findLinkCaveats } from "./find-link-caveats.js";
export { findLinkUses, findRewritingHosts } from "./find-link-uses.js";
export { findPinCaveats } from "./find-pin-caveats.js";
export { findLosses } from "./losses.js";
export { findLostLinks, type LostLink } from "./lost-links.js";
export { scanInTree } from "./scan-in-tree.js";
export { withoutReplaced } from "./without-replaced.js";
