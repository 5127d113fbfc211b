import { type FilterRange, valueOfIp } from "#model/filter/index.js";
import { cached, firstPlace, grouped, memoized } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { indexConditions } from "#simulate/dataplane/index.js";
import type { PortClass } from "./packet-class.js";
import type { RuleTerms } from "./rule-terms.js";

const LAST_PORT = 65_535;

/** A ping, and the ports of TCP and UDP as these rules split them for packets with some of these addresses. */
export type SplitPorts = (terms: readonly RuleTerms[], addresses: readonly Ip[]) => readonly PortClass[];

type Lists = readonly (readonly FilterRange[])[];

/** Packets that meet the same rules share their classes. */
export function buildSplitPorts(): SplitPorts {
  const numbers = new Map<Lists[number], number>();
  const known = new Map<string, readonly PortClass[]>();
  return (terms, addresses) => {
    const lists = selectLists(terms, addresses);
    const key = lists.map((list) => cached(numbers, list, () => numbers.size)).join();
    return cached(known, key, () => listPortClasses(lists));
  };
}

function selectLists(terms: readonly RuleTerms[], addresses: readonly Ip[]): Lists {
  const values = addresses.map(valueOfIp);
  const isMet = (ranges: readonly FilterRange[]): boolean =>
    values.some((value) => ranges.some(({ from, to }) => from <= value && value <= to));
  return [...new Set(terms)]
    .flatMap(({ ports }) => indexByNeeds(ports)(() => values).flatMap((place) => ports[place] ?? []))
    .filter(({ needs }) => needs.every(isMet))
    .map(({ ranges }) => ranges);
}

function listPortClasses(lists: Lists): readonly PortClass[] {
  const alike = groupPorts(lists);
  const classesOf = (protocol: "tcp" | "udp"): readonly PortClass[] =>
    alike.map((ranges) => ({ sample: { protocol, number: ranges[0]?.from ?? 1 }, ranges }));
  return [{ ranges: [] }, ...classesOf("tcp"), ...classesOf("udp")];
}

const indexByNeeds = memoized((ports: RuleTerms["ports"]) =>
  indexConditions(ports.map(({ needs }) => needs.map((ranges) => ({ field: "address", ranges })))),
);

/** Groups the ports that are in the same lists. */
function groupPorts(lists: Lists): readonly PortClass["ranges"][] {
  const cuts = new Set([1, ...lists.flat().flatMap(({ from, to }) => [Number(from), Number(to) + 1])]);
  const starts = [...cuts].filter((port) => port >= 1 && port <= LAST_PORT).sort((a, b) => a - b);
  const pieces = starts.map((from, at) => ({
    range: { from, to: (starts[at + 1] ?? LAST_PORT + 1) - 1 },
    inLists: new Set<number>(),
  }));
  for (const [index, list] of lists.entries())
    for (const { from, to } of list) {
      const first = firstPlace(starts, (port) => port >= from);
      const end = firstPlace(starts, (port) => port > to);
      for (const { inLists } of pieces.slice(first, end)) inLists.add(index);
    }
  return grouped(pieces, ({ inLists }) => [...inLists].join()).map((same) => same.map(({ range }) => range));
}
