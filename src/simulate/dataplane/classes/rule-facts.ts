import {
  type Element,
  type FilterExpression,
  type FilterPattern,
  ipOfValue,
  type RuleVerdict,
  type Statement,
  type Test,
  type Translate,
} from "#model/filter/index.js";
import { cached, type FilterTable, type Firewall, type Host } from "#model/index.js";
import { hostPrefix } from "#model/ip/index.js";
import { findElement } from "../netfilter/elements.js";
import { type Name, networkName } from "./names.js";
import {
  buildReach,
  canAct,
  canFit,
  namesIn,
  type Role,
  type RuleReach,
  rolesOf,
  splitsDiscovery,
} from "./rule-reach.js";

/** A host's rules as they affect flows between hosts: their text without addresses, and the addresses in order. */
export interface RuleFacts {
  readonly shape: string;
  readonly names: readonly Name[];
  /** The addresses that NAT may give to a packet. */
  readonly translated: readonly Name[];
}

/**
 * Describes the rules that can match a ping, a connection to a cluster port or a tunnel packet between these hosts. Rules for
 * individual pods and Services are omitted, so that nodes can be equivalent. Returns null if a rule computes with addresses, and so may
 * distinguish any two hosts.
 */
export function findRuleFacts(
  hosts: readonly Host[],
  ports: readonly number[] = [],
): ReadonlyMap<Firewall, RuleFacts> | null {
  const firewalls = new Set(hosts.flatMap(({ firewall }) => firewall ?? []));
  if (firewalls.size === 0) return new Map();
  const reach = buildReach(hosts, ports);
  // A translated packet may match more rules.
  for (;;) {
    const size = reach.addresses.size + reach.ports.size;
    const lists: Lists = { parted: new Map(), numbers: new Map() };
    const facts = new Map(
      [...firewalls].map((firewall) => [firewall, describeFirewall(firewall, reach, lists)]),
    );
    if (!reach.isPlain) return null;
    if (reach.addresses.size + reach.ports.size === size) return facts;
  }
}

/** Long sets, split once for all hosts that have them: the elements that contain a fleet address, and a number for the rest. */
interface Lists {
  readonly parted: Map<
    readonly Element<boolean>[],
    { readonly near: readonly Element<boolean>[]; readonly far: number }
  >;
  readonly numbers: Map<string, number>;
}

interface Writing {
  readonly lists: Lists;
  readonly firewall: Firewall;
  readonly reach: RuleReach;
  readonly names: Name[];
  readonly translated: Name[];
  /** Chains by the order in which they are met: their names are digests that differ from host to host. */
  readonly chains: Map<string, number>;
}

function describeFirewall(firewall: Firewall, reach: RuleReach, lists: Lists): RuleFacts {
  const { tables, ipsets: _, connections: __, files: ___, virtualServers, ...settings } = firewall;
  const names: Name[] = [];
  const translated: Name[] = [];
  const described = tables.map((table) =>
    describeTable(table, { firewall, reach, lists, names, translated, chains: new Map() }),
  );
  if (virtualServers?.some(({ port }) => reach.ports.has(port.number))) reach.isPlain = false;
  return { shape: JSON.stringify([settings, virtualServers === null, described]), names, translated };
}

function describeTable(table: FilterTable, writing: Writing): unknown {
  const bases = table.bases.map(({ name, source: _, ...base }) => [base, numberOf(writing, name)]);
  const chains: unknown[] = [];
  for (const name of writing.chains.keys()) {
    const rules = table.chain(name)?.rules.filter(({ statements }) => canAct(statements, writing.reach));
    chains.push(
      rules?.map(({ statements }) => statements.map((statement) => describeStatement(statement, writing))),
    );
  }
  return [table.backEnd, table.family, bases, chains];
}

function numberOf({ chains }: Writing, name: string): number {
  return cached(chains, name, () => chains.size);
}

function describeStatement(statement: Statement, writing: Writing): unknown {
  switch (statement.kind) {
    case "test":
      return describeTest(statement.test, writing);
    case "set":
      return [statement.field, describeComputed(statement.value, writing)];
    case "verdict-map": {
      const elements = describeElements<RuleVerdict>(rolesOf(statement.key), statement.elements, writing);
      return [
        describeKey(statement.key, writing),
        elements.map(([key, verdict]) => [key, describeStatement(verdict, writing)]),
      ];
    }
    case "translate":
      return describeTranslation(statement, writing);
    case "jump":
    case "goto":
      return [statement.kind, numberOf(writing, statement.chain)];
    default:
      return statement;
  }
}

function describeTest(test: Test, writing: Writing): unknown {
  switch (test.kind) {
    case "in":
      return [
        describeKey(test.key, writing),
        test.isNegated,
        describeSet(rolesOf(test.key), test.elements, writing),
      ];
    case "ipset": {
      const set = writing.firewall.ipsets?.get(test.name);
      return [
        test.sides,
        (set?.kind === "list" ? set.members : [test.name]).map((name) => describeIpset(name, writing)),
      ];
    }
    case "not":
      return [test.kind, describeTest(test.test, writing)];
    default:
      return [test.kind, test.tests.map((each) => describeTest(each, writing))];
  }
}

function describeIpset(name: string, writing: Writing): unknown {
  const set = writing.firewall.ipsets?.get(name);
  if (set?.kind !== "elements") return set?.kind;
  const roles = set.dimensions.flatMap((dimension): readonly Role[] =>
    dimension === "port" ? ["other", "other"] : [dimension === "address" ? dimension : "other"],
  );
  return [set.dimensions, set.isWritten, describeSet(roles, set.elements(), writing)];
}

/** More elements than are written by hand: a list of blocked networks. */
const LONG = 256;

function describeSet(
  roles: readonly Role[],
  elements: readonly Element<boolean>[],
  writing: Writing,
): unknown {
  const {
    lists: { parted, numbers },
    reach,
  } = writing;
  if (elements.length < LONG || roles.join() !== "address") return describeElements(roles, elements, writing);
  const parts = cached(parted, elements, () => {
    const near = new Set([...reach.addresses].map((address) => findElement(elements, [address])));
    const text = elements
      .filter((element) => !near.has(element) && canFit(roles, element, reach))
      .map(({ key, value }) => `${key.map(toText)} ${value}`)
      .join();
    const far = cached(numbers, text, () => numbers.size);
    return { near: elements.filter((element) => near.has(element)), far };
  });
  return [parts.far, describeElements(roles, parts.near, writing)];
}

function describeKey(key: FilterExpression, writing: Writing): unknown {
  if (key.kind === "concat") return key.parts.map((part) => describeKey(part, writing));
  return key.kind === "field" ? key.field : describeComputed(key, writing);
}

function describeComputed(expression: FilterExpression, { reach }: Writing): string {
  const text = JSON.stringify(expression, (_, part: unknown) =>
    typeof part === "bigint" ? `${part}` : part,
  );
  if (/"field":"[\w-]*(?:source|destination|mac)"/.test(text)) reach.isPlain = false;
  return text;
}

function describeElements<T>(
  roles: readonly Role[],
  elements: readonly Element<T>[],
  { reach, names }: Writing,
): readonly (readonly [unknown, T])[] {
  const describe = (pattern: FilterPattern, index: number): unknown => {
    if (splitsDiscovery(pattern)) reach.isPlain = false;
    const own = namesIn(pattern, roles[index]);
    names.push(...own);
    return own.length === 0 ? toText(pattern) : own.length;
  };
  return elements
    .filter((element) => canFit(roles, element, reach))
    .map(({ key, value }) => [key.map(describe), value]);
}

function describeTranslation(statement: Translate, { reach, names, translated }: Writing): unknown {
  const { address, ports, side } = statement;
  if (ports !== null) reach.ports.add(ports.from);
  if (ports !== null && side === "destination" && ports.from !== ports.to) reach.isPlain = false;
  if (address === null || address === "own") return statement;
  if (address.kind === "constant") {
    reach.addresses.add(address.value);
    const name = networkName(hostPrefix(ipOfValue(address.value)));
    names.push(name);
    translated.push(name);
  } else reach.isPlain = false;
  return [side, ports];
}

function toText(pattern: FilterPattern): string {
  return "from" in pattern ? `${pattern.from}-${pattern.to}` : JSON.stringify(pattern);
}
