import { ipv4, parseMac } from "#ip/index.js";
import {
  CLUSTER_PORTS,
  type Element,
  type Expression,
  type FilterTable,
  type Firewall,
  type Host,
  type Pattern,
  type RuleVerdict,
  type Statement,
  type Test,
  type Translate,
} from "#model/index.js";
import { SOURCE_PORT } from "../header.js";
import { type Name, networkName } from "../names.js";
import { fits } from "./elements.js";

/** What a host's rules are to flows between hosts: their text without the addresses, and those in order. */
export interface RuleFacts {
  readonly shape: string;
  readonly names: readonly Name[];
}

/**
 * Describes the rules that an echo, a connection to a port of a cluster or a tunnel's packet can meet between these hosts: those of single pods
 * and Services are left out, so that nodes can be alike. null: some rule computes with addresses, and may tell any two hosts apart.
 */
export function findRuleFacts(hosts: readonly Host[]): ReadonlyMap<Firewall, RuleFacts> | null {
  const firewalls = new Set(hosts.flatMap(({ firewall }) => firewall ?? []));
  if (firewalls.size === 0) return new Map();
  const reach: Reach = {
    addresses: new Set(hosts.flatMap(addressesOf)),
    ports: new Set([...OWN_PORTS, ...hosts.flatMap(tunnelPortsOf)]),
    isPlain: true,
  };
  // What is translated may meet more rules.
  for (;;) {
    const size = reach.addresses.size + reach.ports.size;
    const facts = new Map([...firewalls].map((firewall) => [firewall, describeFirewall(firewall, reach)]));
    if (!reach.isPlain) return null;
    if (reach.addresses.size + reach.ports.size === size) return facts;
  }
}

/** The single addresses and ports that such packets have. */
interface Reach {
  readonly addresses: Set<number>;
  readonly ports: Set<number>;
  isPlain: boolean;
}

/** Conntrack moves a source port up by one where it is taken. */
const OWN_PORTS = [
  ...CLUSTER_PORTS.map(({ number }) => number),
  ...[0, 1, 2, 3].map((moved) => SOURCE_PORT + moved),
];

function addressesOf({ addresses, routes, fdb }: Host): readonly number[] {
  return [
    ...addresses.map(({ ip }) => ip),
    ...routes.flatMap(({ type, destination }) => (type === "local" ? [destination.address] : [])),
    ...fdb.flatMap(({ remote }) => remote ?? []),
  ];
}

function tunnelPortsOf({ links, wireguard = [] }: Host): readonly number[] {
  return [
    ...links.flatMap(({ type }) => (type.kind === "vxlan" ? [type.port] : [])),
    ...wireguard.map(({ port }) => port),
  ];
}

interface Writing {
  readonly firewall: Firewall;
  readonly reach: Reach;
  readonly names: Name[];
  /** Chains by the order in which they are met: their names are digests that differ from host to host. */
  readonly chains: Map<string, number>;
}

function describeFirewall(firewall: Firewall, reach: Reach): RuleFacts {
  const { tables, ipsets: _, connections: __, files: ___, virtualServers, ...settings } = firewall;
  const names: Name[] = [];
  const described = tables.map((table) =>
    describeTable(table, { firewall, reach, names, chains: new Map() }),
  );
  if (virtualServers?.some(({ port }) => reach.ports.has(port.number))) reach.isPlain = false;
  return { shape: JSON.stringify([settings, virtualServers === null, described]), names };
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
  const number = chains.get(name) ?? chains.size;
  chains.set(name, number);
  return number;
}

function canAct(statements: readonly Statement[], reach: Reach): boolean {
  for (const statement of statements) {
    if (statement.kind !== "test") return true;
    const { test } = statement;
    if (
      test.kind === "in" &&
      !test.isNegated &&
      !test.elements.some((element) => canFit(rolesOf(test.key), element, reach))
    )
      return false;
  }
  return false;
}

type Role = "address" | "port" | "mac" | "other";

function rolesOf(key: Expression): readonly Role[] {
  if (key.kind === "concat") return key.parts.flatMap(rolesOf);
  if (key.kind !== "field") return ["other"];
  if (key.field.endsWith("source") || key.field.endsWith("destination")) return ["address"];
  if (key.field === "source-mac") return ["mac"];
  return [key.field === "destination-port" ? "port" : "other"];
}

function canFit(roles: readonly Role[], { key }: Element<unknown>, { addresses, ports }: Reach): boolean {
  return key.every((pattern, index) => {
    if (roles[index] === "port") return [...ports].some((port) => fits(pattern, port));
    return (
      roles[index] !== "address" ||
      !("from" in pattern) ||
      pattern.from !== pattern.to ||
      addresses.has(pattern.from)
    );
  });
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
        describeElements(rolesOf(test.key), test.elements, writing),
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
  return [set.dimensions, describeElements(roles, set.elements(), writing)];
}

function describeKey(key: Expression, writing: Writing): unknown {
  if (key.kind === "concat") return key.parts.map((part) => describeKey(part, writing));
  return key.kind === "field" ? key.field : describeComputed(key, writing);
}

function describeComputed(expression: Expression, { reach }: Writing): string {
  const text = JSON.stringify(expression);
  if (/"field":"[\w-]*(?:source|destination|mac)"/.test(text)) reach.isPlain = false;
  return text;
}

function describeElements<T>(
  roles: readonly Role[],
  elements: readonly Element<T>[],
  { reach, names }: Writing,
): readonly (readonly [unknown, T])[] {
  const describe = (pattern: Pattern, index: number): unknown => {
    const own = namesIn(pattern, roles[index]);
    names.push(...own);
    return own.length === 0 ? pattern : own.length;
  };
  return elements
    .filter((element) => canFit(roles, element, reach))
    .map(({ key, value }) => [key.map(describe), value]);
}

/** A range of addresses is the fewest networks that make it up. */
function namesIn(pattern: Pattern, role: Role | undefined): readonly Name[] {
  if (!("from" in pattern)) return role === "mac" ? [parseMac(pattern.name) ?? []].flat() : [];
  const names: Name[] = [];
  for (let at = pattern.from; role === "address" && at <= Math.min(pattern.to, 0xffffffff); ) {
    let size = 1;
    while (at % (2 * size) === 0 && at + 2 * size - 1 <= pattern.to) size *= 2;
    names.push(networkName({ address: ipv4(at), length: 32 - Math.log2(size) }));
    at += size;
  }
  return names;
}

function describeTranslation(statement: Translate, { reach, names }: Writing): unknown {
  const { address, ports, side } = statement;
  if (ports !== null) reach.ports.add(ports.from);
  if (ports !== null && side === "destination" && ports.from !== ports.to) reach.isPlain = false;
  if (address === null || address === "own") return statement;
  if (address.kind === "constant") {
    reach.addresses.add(Number(address.value));
    names.push(Number(address.value));
  } else reach.isPlain = false;
  return [side, ports];
}
