import { ipOfValue } from "#model/filter/index.js";
import { distinctBy, memoized } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { asSender, type RuleTerms, readRules } from "./rule-terms.js";
import type { ComparedSides } from "./sides.js";

/** What a packet whose path changes may meet in between, on a router that it passes on neither side. */
interface Detours {
  /** The rules of such routers that tell its ports apart. */
  readonly terms: readonly RuleTerms[];
  /** The sources that they may give it. */
  readonly sources: readonly Ip[];
}

/**
 * Finds those rules and sources. Any host that is the gateway of some route, before or after the change, counts as such
 * a router.
 */
export const findDetours = memoized(({ hosts }: ComparedSides): Detours => {
  const states = hosts.flatMap(({ before, after }) => [before, after]);
  const gateways = new Set(
    states
      .flatMap(({ routes }) => routes.flatMap((route) => [route, ...(route.nextHops ?? [])]))
      .map(({ gateway }) => gateway),
  );
  const routers = states.filter(({ addresses }) => addresses.some(({ ip }) => gateways.has(ip)));
  const terms = distinctBy(routers.map(readRules), ({ text }) => text).map(asSender);
  const sources = routers
    .filter((router) => readRules(router).masquerades)
    .flatMap((router) => [
      ...router.addresses.map(({ ip }) => ip),
      ...readRules(router).translations.flatMap((value) => (value === null ? [] : ipOfValue(value))),
    ]);
  return { terms: terms.filter(({ ports }) => ports.length > 0), sources: [...new Set(sources)] };
});
