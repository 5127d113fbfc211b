import { parseAddressRange } from "#formats/netfilter/index.js";
import type { Element, FilterExpression, FilterRange, Statement, Test } from "#model/filter/index.js";
import { type FilterTable, familyOfHost, type Host, type Source } from "#model/index.js";
import { anyPattern, firewallPattern, SOFTWARE } from "#model/software/index.js";

/** An inclusive address range. */
export type AddressSpan = FilterRange;

/** A rule, a policy or a member of an ipset. */
export interface HeldRule {
  /** Its table and chain, or its set. */
  readonly within: string;
  readonly text: string;
  readonly source: Source;
  /** The addresses of each of its tests and translations. */
  readonly named: readonly (readonly AddressSpan[])[];
}

const OWNERS = SOFTWARE.flatMap(({ name, firewall }) => {
  if (name === null || firewall === undefined || firewall.oldAddresses === "configured") return [];
  const {
    oldAddresses,
    tables = [],
    chains = [],
    operatorChains = [],
    sets = [],
  } = { ...firewall, ...firewall.exact };
  return {
    name,
    oldAddresses,
    chains,
    table: new RegExp(`^${anyPattern(tables)}`),
    chain: new RegExp(`^(?!${anyPattern(operatorChains)})${anyPattern(chains)}`),
    set: new RegExp(`^${anyPattern(sets)}`),
  };
});

/** The software whose rules keep an old address until something makes it regenerate them. */
export const RULE_OWNERS: readonly string[] = OWNERS.flatMap(({ name, oldAddresses }) =>
  oldAddresses === "kept" ? name : [],
);

const COMMENTS = SOFTWARE.flatMap(({ firewall }) => firewall?.exact?.comments ?? firewall?.comments ?? []);

/** The rules that other software adds to the host's own chains. */
const THEIR_LINE = new RegExp(
  anyPattern([
    `-[jg] ${anyPattern(OWNERS.flatMap(({ chains }) => chains))}`,
    `comment "?${anyPattern(COMMENTS)}`,
    `-[io] ${firewallPattern("bridges")} `,
  ]),
);

function ownerOf(kind: "table" | "chain" | "set", name: string): string | null {
  return OWNERS.find((owner) => owner[kind].test(name))?.name ?? null;
}

/** The rules of one owner, in all backends and sets; null selects those from the host's configuration or the operator. */
export function* listRules(host: Host, owner: string | null): Iterable<HeldRule> {
  yield* listChains(host, owner);
  yield* listMembers(host, owner);
}

/** The same without the members of ipsets. */
export function* listChains(host: Host, owner: string | null): Iterable<HeldRule> {
  for (const table of host.firewall?.tables ?? []) {
    for (const name of table.chainNames())
      if ((ownerOf("table", table.name) ?? ownerOf("chain", name)) === owner)
        yield* listChain(table, name, owner);
  }
}

function* listChain(table: FilterTable, name: string, owner: string | null): Iterable<HeldRule> {
  const within = `${table.name} ${name}`;
  const [chain, base] = [table.chain(name), table.bases.find((each) => each.name === name)];
  if (base?.policy === "drop") yield { within, text: "policy drop", source: base.source, named: [] };
  if (chain === null) return;
  for (const [index, { text, statements }] of chain.rules.entries()) {
    if (statements.length > 0 && (owner !== null || !THEIR_LINE.test(text)))
      yield { within, text, source: chain.sourceOf(index), named: statements.flatMap(namedBy) };
  }
}

/** Members with a timeout come and go by themselves. */
function* listMembers(host: Host, owner: string | null): Iterable<HeldRule> {
  const { id, firewall } = host;
  const lines = firewall?.files.get("ipset.txt")?.split("\n") ?? [];
  for (const [index, line] of lines.entries()) {
    const [, set, member = ""] = /^add (\S+) (\S+(?: nomatch)?)/.exec(line) ?? [];
    if (set === undefined || ownerOf("set", set) !== owner || / timeout [1-9]/.test(line)) continue;
    const [, file = `hosts/${id}/ipset.txt`, at = index + 1] =
      /^# at (.+):(\d+):\d+$/.exec(lines[index - 1] ?? "") ?? [];
    const named = member
      .split(/[, ]/)
      .flatMap((part) => parseAddressRange(part, familyOfHost(host)) ?? [])
      .map((span) => [span]);
    yield { within: `ipset ${set}`, text: member, source: { file, line: Number(at), column: 1 }, named };
  }
}

function namedBy(statement: Statement): HeldRule["named"] {
  if (statement.kind === "test") return testedBy(statement.test);
  if (statement.kind === "verdict-map") return keysOf(statement.key, statement.elements);
  if (statement.kind !== "translate" || statement.address === null || statement.address === "own") return [];
  const { address } = statement;
  if (address.kind === "choice") return [[address]];
  const values =
    address.kind === "map"
      ? address.elements.map(({ value }) => value[0])
      : address.kind === "constant"
        ? [address.value]
        : [];
  return values.flatMap((value = "") => (typeof value === "string" ? [] : [[{ from: value, to: value }]]));
}

function testedBy(test: Test): HeldRule["named"] {
  if (test.kind === "in") return keysOf(test.key, test.elements);
  if (test.kind === "not") return testedBy(test.test);
  return test.kind === "ipset" ? [] : test.tests.flatMap(testedBy);
}

function keysOf(key: FilterExpression, elements: readonly Element<unknown>[]): HeldRule["named"] {
  return (key.kind === "concat" ? key.parts : [key]).flatMap((part, index) =>
    part.kind === "field" && /(?:source|destination)$/.test(part.field)
      ? [elements.flatMap((element) => element.key.slice(index, index + 1).filter((each) => "from" in each))]
      : [],
  );
}
