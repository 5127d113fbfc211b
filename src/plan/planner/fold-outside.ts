import { cached, distinctBy, type Host, type Route, type StagedHost, soleRouteChange } from "#model/index.js";
import { buildLongestPrefixMatch, hostPrefix, type Ip, type Prefix, prefixKey } from "#model/ip/index.js";

/** An outside address, and the network that it represents. */
export interface Inside {
  readonly network: Prefix;
  readonly address: Ip;
}

/** The known facts about one network, as a key that is equal for indistinguishable networks. */
interface Said {
  text: string;
}

/**
 * Keeps the first of each group of networks that no host treats differently in any stage. Two networks are equivalent if their
 * enclosing networks, longest first, have the same routes on the same hosts, in the same stages and order. Prefix length counts,
 * because a rule may suppress by it. A network that anything else refers to is unique.
 */
export function foldOutside(
  found: readonly Inside[],
  staged: readonly StagedHost[],
  named: readonly Prefix[],
): readonly Inside[] {
  // The pod networks of a cluster are all named, which tells them apart without any host's routes.
  const byNames = keepDistinct(found, collectSaid([], named));
  return byNames.length === found.length ? found : keepDistinct(found, collectSaid(staged, named));
}

function keepDistinct(found: readonly Inside[], said: SaidOf): readonly Inside[] {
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
      const change = last && soleRouteChange(last.routes, stage.routes);
      if (change) say(change.route.destination, `${host}.${index} `);
      else if (stage.routes !== last?.routes) {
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

/** The destinations that a host refers to outside its routes. */
function namedBy({ rules, neighbours }: Host): readonly Prefix[] {
  return [...rules.flatMap(({ to }) => to ?? []), ...neighbours.map(({ ip }) => hostPrefix(ip))];
}

/** Numbers routes by everything except their network address and source location. */
function numberRests(): (route: Route) => number {
  const numbers = new Map<string, number>();
  const known = new Map<Route, number>();
  const numberOf = ({ destination, source: _, ...rest }: Route): number =>
    cached(numbers, JSON.stringify([destination.length, rest]), () => numbers.size);
  return (route) => cached(known, route, numberOf);
}
