import { type FilterRange, valueOfIp } from "#model/filter/index.js";
import { firstPlace } from "#model/index.js";
import { type AddressPair, readRules } from "./rule-terms.js";
import type { ComparedSides } from "./sides.js";

/**
 * Whether a rule can match a packet between two machines outside the fleet only if it names both. That is not so if one machine can be
 * in both of its lists, or if NAT can give the packet an address in one of them.
 */
export function buildNeedsBothEnds({ hosts }: ComparedSides): (pair: AddressPair) => boolean {
  const states = hosts.flatMap(({ before, after }) => [before, after]);
  const given = states.flatMap((host) => [
    ...host.addresses.map(({ ip }) => valueOfIp(ip)),
    ...readRules(host).translations,
  ]);
  if (!given.every((value) => value !== null)) return () => false;
  const sorted = given.toSorted((a, b) => Number(a > b) - Number(a < b));
  const hasGiven = ({ from, to }: FilterRange): boolean =>
    (sorted[firstPlace(sorted, (value) => value >= from)] ?? Number.POSITIVE_INFINITY) <= to;
  return ([sources, destinations]) =>
    ![...sources, ...destinations].some(hasGiven) &&
    !sources.some((source) => destinations.some(({ from, to }) => from <= source.to && source.from <= to));
}
