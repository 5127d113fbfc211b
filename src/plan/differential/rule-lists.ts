import { type FilterRange, ipOfValue, valueOfIp } from "#model/filter/index.js";
import { distinctBy, groupBy, memoized } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { type FleetClasses, indexConditions } from "#simulate/dataplane/index.js";
import { readRules } from "./rule-terms.js";
import type { ComparedSides } from "./sides.js";

/** The lists of addresses in all rules of a fleet, on both sides. The classes of hosts know only those for a cluster's ports. */
interface RuleLists {
  readonly lists: readonly (readonly FilterRange[])[];
  /** The lists that hold an address, by index. */
  readonly holding: (address: Ip) => readonly number[];
}

/** Indexes those lists. Equal ones count once. */
export const indexRuleLists = memoized(({ hosts }: ComparedSides): RuleLists => {
  const terms = distinctBy(
    hosts.flatMap(({ before, after }) => [before, after]).map(readRules),
    ({ text }) => text,
  );
  const lists = distinctBy(
    terms.flatMap(({ addresses, pairs }) => [...addresses, ...pairs.flat()]),
    (ranges) => ranges.map(({ from, to }) => `${from}-${to}`).join(),
  );
  const find = indexConditions(lists.map((ranges) => [{ field: "address", ranges }]));
  const holding = (address: Ip): readonly number[] => {
    const value = valueOfIp(address);
    return find(() => [value]).filter((at) =>
      lists[at]?.some(({ from, to }) => from <= value && value <= to),
    );
  };
  return { lists, holding };
});

/** For each host, the lists that hold its addresses, and those that name a part of a network of its own, such as that of its pods. */
export function describeListed(sides: ComparedSides, { homes }: FleetClasses): readonly string[] {
  const { lists, holding } = indexRuleLists(sides);
  const bounds = lists.flatMap((ranges, list) =>
    ranges
      .flatMap(({ from, to }) => [from, to])
      .flatMap((value) => homes.homeOf(ipOfValue(value)) ?? [])
      .map(({ host, place }) => ({ host, text: `${list} ${place}` })),
  );
  const ofHosts = groupBy(bounds, ({ host }) => host);
  return sides.hosts.map(({ index, before, after }) =>
    JSON.stringify([
      [before, after].map(({ addresses }) =>
        addresses.flatMap(({ ip }, place) => holding(ip).map((list) => `${list} ${place}`)),
      ),
      ofHosts.get(index)?.map(({ text }) => text),
    ]),
  );
}
