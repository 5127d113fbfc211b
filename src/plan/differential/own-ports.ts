import type { FilterRange, FilterRule, Statement } from "#model/filter/index.js";
import { cached, type Firewall, memoized } from "#model/index.js";
import { listOwnChains } from "./own-chains.js";
import { listForeignPorts, readRules } from "./rule-terms.js";
import type { HostPair } from "./sides.js";

/** Rules with placeholders for the single ports that they test on input. */
interface RuleShape {
  readonly text: string;
  /** The ports in the order of their placeholders. */
  readonly own: readonly number[];
  /** The other lists of ports. */
  readonly shared: readonly (readonly FilterRange[])[];
}

/**
 * Describes each host's rules on both sides, apart from the numbers of the ports that it opens or closes for itself. Only the host that
 * accepts a request tests those, so exchanging them along with two such hosts changes no outcome. A port is described by the lists that
 * hold it in all other rules of the fleet.
 */
export function describeWithoutPorts(hosts: readonly HostPair[]): readonly string[] {
  const all = hosts.flatMap(({ before, after }) => [before, after]);
  // A forwarded port reaches the input chain under another number.
  if (all.some((host) => readRules(host).redirects))
    return hosts.map(({ before, after }) => `${readRules(before).text}\n\n${readRules(after).text}`);
  const firewalls = [...new Set(all.flatMap(({ firewall }) => firewall ?? []))];
  const hasOwnPorts = firewalls.some((firewall) => findShape(firewall).own.length > 0);
  const lists = hasOwnPorts
    ? firewalls.flatMap((firewall) => [...findShape(firewall).shared, ...listForeignPorts(firewall)])
    : [];
  const shared = [
    ...new Map(lists.map((list) => [list.map(({ from, to }) => `${from}-${to}`).join(), list])).values(),
  ];
  const places = new Map<number, string>();
  const placeOf = (port: number): string =>
    shared.flatMap((list, at) => (list.some(({ from, to }) => from <= port && port <= to) ? at : [])).join();
  return hosts.map(({ before, after }) => {
    const shapes = [before, after].map(({ firewall }) => firewall && findShape(firewall));
    const numbers = new Map<number, number>();
    const ports = shapes
      .flatMap((shape) => shape?.own ?? [])
      .map((port) => `${cached(numbers, port, () => numbers.size)} in ${cached(places, port, placeOf)}`);
    return [...shapes.map((shape) => shape?.text), ports.join(";")].join("\n\n");
  });
}

const findShape = memoized((firewall: Firewall): RuleShape => {
  const { tables, chains } = listOwnChains(firewall);
  const terms = readRules({ firewall });
  // The elements of an IP set are only in the text.
  if ((firewall.ipsets?.size ?? 0) > 0)
    return { text: terms.text, own: [], shared: terms.ports.map(({ ranges }) => ranges) };
  const own: number[] = [];
  const shared = terms.ports.flatMap(({ ranges, isInbound }) =>
    isInbound && ranges.every(({ from, to }) => from === to) ? [] : [ranges],
  );
  const describeRule = ({ statements }: FilterRule): unknown =>
    statements.map((each) => takePorts(each, own));
  const described = chains.map(({ name, rules, isInbound }) => [
    name,
    isInbound ? rules.map(describeRule) : rules.map(({ statements }) => statements),
  ]);
  const bases = tables.map((table) => table.bases.map(({ source: _, ...base }) => base));
  const text = JSON.stringify([bases, described], (_, value) =>
    typeof value === "bigint" ? `${value}` : value,
  );
  return { text, own, shared };
});

/** Moves the ports of a test to `own`, if it lists single destination ports. */
function takePorts(statement: Statement, own: number[]): unknown {
  if (statement.kind !== "test" || statement.test.kind !== "in") return statement;
  const { key, elements, isNegated } = statement.test;
  if (key.kind !== "field" || key.field !== "destination-port") return statement;
  const ports = elements.flatMap(({ key: [port] }) =>
    port && "from" in port && port.from === port.to ? Number(port.from) : [],
  );
  if (ports.length < elements.length) return statement;
  own.push(...ports);
  return [isNegated, elements.map(({ value }) => value)];
}
