import { cached, distinctBy, type Host, type Route, type StagedHost } from "#model/index.js";
import { buildLongestPrefixMatch, hostPrefix, type IPv4, type Prefix, prefixKey } from "#model/ip/index.js";

/** An address of no host, and the network that it stands for. */
export interface Inside {
  readonly network: Prefix;
  readonly address: IPv4;
}

/** What is known of one network, as a text that is the same for networks that nobody tells apart. */
interface Said {
  text: string;
}

/**
 * The first of those that no host treats differently in any stage. Two are alike where the networks around them, the longest first, are held by
 * the same routes of the same hosts in the same stages and in the same order; the length of a network counts, since a rule may suppress by it. A
 * network that is named by anything else is like no other.
 */
export function foldOutside(
  found: readonly Inside[],
  staged: readonly StagedHost[],
  named: readonly Prefix[],
): readonly Inside[] {
  const said = collectSaid(staged, named);
  const table = buildLongestPrefixMatch([...said.values()]);
  const textNumbers = new Map<string, number>();
  const numbers = new Map<Said, number>();
  const numberText = ({ text }: Said): number => cached(textNumbers, text, () => textNumbers.size);
  return distinctBy(found, ({ address }) => {
    const around: number[] = [];
    table.search(address, (values) => {
      for (const value of values) around.push(cached(numbers, value, numberText));
      return false;
    });
    return around.join();
  });
}

type SaidOf = ReadonlyMap<number, { readonly prefix: Prefix; readonly value: Said }>;

function collectSaid(staged: readonly StagedHost[], named: readonly Prefix[]): SaidOf {
  const said = new Map<number, { readonly prefix: Prefix; readonly value: Said }>();
  const say = (prefix: Prefix, text: string): void => {
    cached(said, prefixKey(prefix), () => ({ prefix, value: { text: "" } })).value.text += text;
  };
  const restOf = numberRests();
  staged.forEach(({ stages }, host) => {
    let last: Host | null = null;
    stages.forEach((stage, index) => {
      if (stage.routes !== last?.routes) {
        for (const route of stage.routes) say(route.destination, `${host}.${index}.${restOf(route)} `);
      }
      last = stage;
    });
  });
  for (const prefix of [...named, ...staged.flatMap(({ stages }) => stages.flatMap(namedBy))]) {
    say(prefix, `named ${prefix.address}/${prefix.length} `);
  }
  return said;
}

/** What a host says of destinations besides its routes. */
function namedBy({ rules, neighbours }: Host): readonly Prefix[] {
  return [...rules.flatMap(({ to }) => to ?? []), ...neighbours.map(({ ip }) => hostPrefix(ip))];
}

/** A number for all of a route but the address of its network and the place where it was read. */
function numberRests(): (route: Route) => number {
  const numbers = new Map<string, number>();
  const known = new Map<Route, number>();
  const numberOf = ({ destination, source: _, ...rest }: Route): number =>
    cached(numbers, JSON.stringify([destination.length, rest]), () => numbers.size);
  return (route) => cached(known, route, numberOf);
}
