/**
 * The one question that every command asks of a change: does it keep what works and what is in use, in each state?
 *
 * For: joining the planner's search and proof with the comparison of all other packets.
 * Not for: the checks of the target, or the wording of a verdict (`verdict`).
 * Law: an order that loses or interrupts something in use is refused, whoever asks.
 */

export { findSafeOrder, type SafeOrder, weighPackets } from "./find-safe-order.js";
