import type {
  Element,
  FilterExpression,
  FilterPattern,
  FilterRange,
  FilterRule,
  Statement,
  Test,
} from "#model/filter/index.js";
import { type Firewall, grouped, type Host, type IpSet, memoized } from "#model/index.js";
import { isListOf, joinPortRules } from "./join-port-rules.js";
import { listForeignChains, listOwnChains } from "./own-chains.js";

/** What a host's own firewall rules tell apart. Those of kube-proxy, a CNI or Docker follow the network by themselves. */
export interface RuleTerms {
  /** Equal for equal rules. */
  readonly text: string;
  /** The ranges of one list are treated alike by the test that names them. */
  readonly addresses: readonly (readonly FilterRange[])[];
  /** The lists of the rules that need both a source and a destination. They are not in `addresses`. */
  readonly pairs: readonly AddressPair[];
  /** The addresses that NAT rules state; null for one that is not a constant. */
  readonly translations: readonly (FilterRange["from"] | null)[];
  readonly ports: readonly PortTerm[];
  /** The names that rules test, such as those of links. */
  readonly links: readonly FilterPattern[];
  /** A rule marks packets, so their route may depend on their port. */
  readonly marks: boolean;
  /** A rule forwards a port. */
  readonly redirects: boolean;
  /** A rule replaces the source address, which the routes alone do not show. */
  readonly masquerades: boolean;
}

/** The addresses between which a rule matches. */
export type AddressPair = readonly [sources: readonly FilterRange[], destinations: readonly FilterRange[]];

/** Ports that a rule names. They matter only to a packet that has an address in each list of `needs`. */
interface PortTerm {
  readonly ranges: readonly FilterRange[];
  readonly needs: readonly (readonly FilterRange[])[];
  /** They are tested only as the destination of packets for the host itself. */
  readonly isInbound: boolean;
}

const NO_TERMS: RuleTerms = {
  text: "",
  addresses: [],
  pairs: [],
  translations: [],
  ports: [],
  links: [],
  marks: false,
  redirects: false,
  masquerades: false,
};

/** The terms of a host's firewall in the family of that view. */
export function readRules({ firewall }: Pick<Host, "firewall">): RuleTerms {
  return firewall === undefined ? NO_TERMS : findTerms(firewall);
}

interface Term {
  readonly of: "address" | "port" | "destination-port" | "other";
  readonly ranges: readonly FilterRange[];
  readonly names: readonly FilterPattern[];
}

const findTerms = memoized((firewall: Firewall): RuleTerms => {
  const { ipsets } = firewall;
  const { tables: own, chains } = listOwnChains(firewall);
  const all = chains.flatMap(({ rules }) => rules);
  const statements = all.flatMap((rule) => rule.statements);
  const terms = statements.flatMap((statement) => termsOf(statement, ipsets));
  const lines = [
    ...own.flatMap(({ bases }) =>
      bases.map(({ name, hook, priority, policy }) => `${name} ${hook} ${priority} ${policy}`),
    ),
    ...chains.flatMap(({ name, rules }) =>
      rules.map(({ text }) => `${name} ${text.replace(/ # handle \d+$/, "")}`),
    ),
    ...terms.map(({ ranges }) => ranges.map(({ from, to }) => `${from}-${to}`).join()),
  ];
  const addressesOf = (some: readonly Statement[]): RuleTerms["addresses"] =>
    some
      .flatMap((each) => termsOf(each, ipsets))
      .flatMap(({ of, ranges }) => (of === "address" ? [ranges] : []));
  const split = all.map((rule) => splitEnds(rule.statements));
  return {
    text: lines.join("\n"),
    addresses: addressesOf(split.flatMap(({ rest }) => rest)),
    pairs: split.flatMap(({ ends }) => {
      const [sources, destinations] = addressesOf(ends);
      return sources && destinations ? [[sources, destinations] as const] : [];
    }),
    translations: statements.flatMap(translationsOf),
    ports: chains.flatMap(({ rules, isInbound }) =>
      joinPortRules(rules).flatMap((rule) => portsOf(rule, ipsets, isInbound)),
    ),
    links: [
      ...terms.flatMap(({ names }) => names),
      ...own
        .flatMap(({ bases }) => bases.flatMap(({ links }) => links ?? []))
        .map((name) => ({ name, isPrefix: false })),
    ],
    marks: statements.some((each) => each.kind === "set" && each.field === "mark"),
    redirects: statements.some((each) => each.kind === "translate" && each.side === "destination"),
    masquerades: statements.some((each) => each.kind === "translate" && each.side === "source"),
  };
});

/** `ends` are the tests of source and destination, if the rule does nothing unless both match. */
function splitEnds(
  statements: readonly Statement[],
): Readonly<Record<"ends" | "rest", readonly Statement[]>> {
  const tests = statements.slice(0, statements.findIndex(({ kind }) => kind !== "test") + 1);
  const ends = ["source", "destination"].flatMap(
    (field) => tests.find((each) => each.kind === "test" && isListOf(field, each.test)) ?? [],
  );
  if (ends.length < 2) return { ends: [], rest: statements };
  return { ends, rest: statements.filter((each) => !ends.includes(each)) };
}

/** The terms that matter to the host's own requests, whose replies all come to the same port. */
export const asSender = memoized(
  (terms: RuleTerms): RuleTerms => ({ ...terms, ports: terms.ports.filter(({ isInbound }) => !isInbound) }),
);

/** The lists of ports that other programs' rules test first. */
export function listForeignPorts(firewall: Firewall): readonly (readonly FilterRange[])[] {
  const testsPort = ({ statements }: FilterRule): boolean =>
    statements.some((each) => each.kind === "test" && isListOf("destination-port", each.test));
  return listForeignChains(firewall, testsPort)
    .flatMap(({ rules }) => rules.flatMap(({ statements }) => portsOf(statements, firewall.ipsets, false)))
    .map(({ ranges }) => ranges);
}

/** The rules that forward ports, also those of Docker and its kin: the address that each states, and the first of each range of ports. */
export function listPortForwards(
  firewall: Firewall,
): readonly { readonly address: FilterRange["from"] | null; readonly ports: readonly number[] }[] {
  const { ipsets } = firewall;
  return listNatRules(firewall).flatMap(({ statements }) =>
    statements
      .filter((each) => each.kind === "translate" && each.side === "destination")
      .flatMap(translationsOf)
      .map((address) => ({
        address,
        ports: portsOf(statements, ipsets, false).flatMap(({ ranges }) =>
          ranges.map(({ from }) => Number(from)),
        ),
      })),
  );
}

/** The single addresses and ports that NAT rules test together, as kube-proxy's do for each Service. */
export const listFronts = memoized(
  (firewall: Firewall): readonly { readonly address: FilterRange["from"]; readonly port: number }[] =>
    listNatRules(firewall)
      .flatMap(({ statements }) => portsOf(statements, firewall.ipsets, false))
      .flatMap(({ needs, ranges }) =>
        needs
          .flat()
          .filter(({ from, to }) => from === to)
          .flatMap(({ from: address }) => ranges.map(({ from }) => ({ address, port: Number(from) }))),
      ),
);

function listNatRules({ tables }: Firewall): readonly FilterRule[] {
  return tables
    .filter(({ bases }) => bases.some(({ type }) => type === "nat"))
    .flatMap((table) => table.chainNames().flatMap((name) => table.chain(name)?.rules ?? []));
}

function translationsOf(statement: Statement): RuleTerms["translations"] {
  if (statement.kind !== "translate") return [];
  const { address } = statement;
  if (address === null || address === "own") return [];
  return [address.kind === "constant" && typeof address.value !== "string" ? address.value : null];
}

function portsOf(
  statements: readonly Statement[],
  ipsets: Firewall["ipsets"],
  isInbound: boolean,
): readonly PortTerm[] {
  const needs = statements.flatMap((statement) => {
    if (statement.kind !== "test" || statement.test.kind !== "in" || statement.test.isNegated) return [];
    const terms = termsOf(statement, ipsets).filter(({ of }) => of === "address");
    return terms.length === 0 ? [] : [terms.flatMap(({ ranges }) => ranges)];
  });
  return statements
    .flatMap((statement) => termsOf(statement, ipsets))
    .filter(({ of }) => of === "port" || of === "destination-port")
    .map(({ of, ranges }) => ({ ranges, needs, isInbound: isInbound && of === "destination-port" }));
}

function termsOf(statement: Statement, ipsets: Firewall["ipsets"]): readonly Term[] {
  if (statement.kind === "test") return termsOfTest(statement.test, ipsets);
  if (statement.kind === "verdict-map") return termsOfElements(partsOf(statement.key), statement.elements);
  const value =
    statement.kind === "translate" ? statement.address : statement.kind === "set" ? statement.value : null;
  return value !== "own" && value?.kind === "map" ? termsOfElements(partsOf(value.key), value.elements) : [];
}

function termsOfTest(test: Test, ipsets: Firewall["ipsets"]): readonly Term[] {
  switch (test.kind) {
    case "in":
      return termsOfElements(partsOf(test.key), test.elements);
    case "not":
      return termsOfTest(test.test, ipsets);
    case "ipset": {
      const set = ipsets?.get(test.name);
      return (set?.kind === "list" ? set.members.map((name) => ipsets?.get(name)) : [set]).flatMap((each) =>
        each === undefined ? [] : termsOfSet(each),
      );
    }
    default:
      return test.tests.flatMap((each) => termsOfTest(each, ipsets));
  }
}

const DIMENSIONS = {
  address: ["address"],
  port: ["other", "port"],
  "bare-port": ["port"],
  link: ["other"],
} as const;

const termsOfSet = memoized((set: IpSet): readonly Term[] => {
  if (set.kind !== "elements") return [];
  return termsOfElements(
    set.dimensions.flatMap((each) => DIMENSIONS[each]),
    set.elements(),
  );
});

/** The port that a request goes to is the source port of its reply, so both count. */
function partsOf(key: FilterExpression): readonly Term["of"][] {
  if (key.kind === "concat") return key.parts.flatMap(partsOf);
  if (key.kind !== "field") return ["other"];
  if (key.field === "destination-port") return [key.field];
  if (/(?:source|destination)-port$/.test(key.field)) return ["port"];
  return [/(?:source|destination)$/.test(key.field) ? "address" : "other"];
}

/** The elements of a plain set are alike. In a map, or under a key of several parts, each may have its own effect. */
function termsOfElements(
  parts: readonly Term["of"][],
  elements: readonly Element<unknown>[],
): readonly Term[] {
  return grouped(elements, (element) => (parts.length === 1 ? element.value : element)).flatMap((alike) =>
    parts.map((of, at) => ({
      of,
      ranges: alike.map(({ key }) => key[at]).filter((pattern) => pattern !== undefined && "from" in pattern),
      names: alike.map(({ key }) => key[at]).filter((pattern) => pattern !== undefined && "name" in pattern),
    })),
  );
}
