import type { Rule } from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import type { DeclaredRule } from "./declared-link.js";

/** A rule whose priority may be left to networkd. */
export type UnrankedRule = Omit<Rule, "priority"> & { readonly priority: number | null };

const MAIN_RULE_PRIORITY = 32766;

/**
 * Gives each rule without a priority the highest number below that of the main table which no rule has (networkd-routing-policy-rule.c,
 * routing_policy_rule_acquire_priority). networkd takes them in the order of a hash; here they come as they are written.
 */
export function rankRules(rules: readonly DeclaredRule<UnrankedRule>[]): readonly DeclaredRule[] {
  return FAMILIES.flatMap((family) => rankFamily(rules.filter((rule) => rule.family === family)));
}

function rankFamily(rules: readonly DeclaredRule<UnrankedRule>[]): readonly DeclaredRule[] {
  const taken = new Set(rules.map(({ value }) => value.priority));
  let free = MAIN_RULE_PRIORITY;
  const nextFree = (): number => {
    do free -= 1;
    while (taken.has(free));
    return Math.max(free, 0);
  };
  return rules.map(({ value, ...rest }) => ({
    value: { ...value, priority: value.priority ?? nextFree() },
    ...rest,
    ...(value.priority === null && { isUnranked: true as const }),
  }));
}
