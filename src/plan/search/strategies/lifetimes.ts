import { cutoverOf, rebindingOf } from "#model/difference/index.js";
import type { Precedence } from "../phases/constraints.js";
import type { HostChange } from "../phases/plan.js";

/**
 * Puts gates between the parts of an IPv6 renumbering (RFC 4192): a new address is tested before connections start from it, and an old
 * one stays for a phase after it is deprecated. No ping needs that, so the proof would not ask for it.
 */
export function orderLifetimes({ host, operations, stages }: HostChange): readonly Precedence[] {
  const kinds = operations.map((each) => (each.kind === "ipv6" ? each.operation.kind : null));
  if (!kinds.includes("address-change") || (cutoverOf({ stages }) ?? rebindingOf(stages)) !== null) return [];
  const pairs = [
    [kinds.lastIndexOf("address-wait"), kinds.indexOf("address-change")],
    [kinds.lastIndexOf("address-change"), kinds.indexOf("address-delete")],
  ] as const;
  return pairs
    .filter(([first, second]) => first >= 0 && first < second)
    .map(([first, second]) => ({ first: { host, stage: first + 1 }, second: { host, stage: second + 1 } }));
}
