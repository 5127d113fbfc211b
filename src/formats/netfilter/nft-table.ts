import type { FilterRule } from "#model/filter/index.js";
import {
  type BaseChain,
  cached,
  type FilterChain,
  type FilterTable,
  type Hook,
  type Source,
} from "#model/index.js";
import type { Family } from "#model/ip/index.js";
import { unknownTest } from "./build.js";
import { unclear } from "./messages.js";
import { isOfOtherFamily, type NftScope } from "./nft-expression.js";
import { fieldsOf, listOf, type NftFields, textOf } from "./nft-json.js";
import { entriesOf, type ListedTable, rulesOf } from "./nft-listing.js";
import { parseNftRule } from "./nft-rule.js";
import { named } from "./values.js";

const FAMILIES = { ip: "ip", ip6: "ip", inet: "ip", bridge: "bridge", netdev: "netdev", arp: "arp" } as const;
const HOOKS: readonly Hook[] = [
  "ingress",
  "prerouting",
  "input",
  "forward",
  "output",
  "postrouting",
  "egress",
];

/** A native table; null if it sees no such packets. nft prints everything on one line, so a rule is identified by its handle. */
export function buildNftTable(listed: ListedTable, file: string, packets: Family): FilterTable | null {
  const family = named<FilterTable["family"]>(FAMILIES, listed.family);
  const flags = listOf(entriesOf(listed, "table")[0]?.["flags"]);
  if (family === null || isOfOtherFamily(listed.family, packets) || flags.includes("dormant")) return null;
  const source = { file, line: 1, column: 1 };
  const written = rulesOf(listed);
  const bases = entriesOf(listed, "chain")
    .flatMap((chain) => parseBase(chain, source) ?? [])
    .filter(({ name, policy }) => policy === "drop" || written.get(name)?.length !== 0);
  const scope = scopeOf(listed, family, packets);
  const mayBeDormant = flags.some((flag) => flag !== "owner" && flag !== "persist");
  const read = new Map<string, FilterChain | null>();
  const build = (name: string): FilterChain | null => {
    const rules = written.get(name)?.map((rule) => parseNftRule(rule, scope));
    if (rules === undefined) return null;
    const first = mayBeDormant && bases.some((base) => base.name === name) ? [PERHAPS_DORMANT] : [];
    return { name, rules: [...first, ...rules], sourceOf: () => source };
  };
  return {
    backEnd: "nftables",
    family,
    name: listed.name,
    bases,
    chain: (name) => cached(read, name, build),
    chainNames: () => [...written.keys()],
  };
}

/** nft 1.0.6 prints some other text in the place of a table's only flag. */
const PERHAPS_DORMANT: FilterRule = {
  text: "flags",
  statements: [{ kind: "test", test: unknownTest(unclear.tableFlag()) }, { kind: "accept" }],
};

function parseBase(
  { name, hook: word, prio, type, policy, dev }: NftFields,
  source: Source,
): BaseChain | null {
  const hook = HOOKS.find((each) => each === word);
  if (hook === undefined) return null;
  return {
    name: textOf(name),
    hook,
    priority: typeof prio === "number" ? prio : 0,
    type: type === "nat" || type === "route" ? type : "filter",
    policy: policy === "drop" ? "drop" : "accept",
    links: dev === undefined ? null : listOf(dev).map(textOf),
    source,
  };
}

/** What the rules of a table may name. */
export function scopeOf(
  listed: ListedTable,
  family: NftScope["family"],
  packets: Family,
): Omit<NftScope, "needs"> {
  const statements = entriesOf(listed, "rule").flatMap(({ expr }) => listOf(expr));
  const changed = (kind: string): ReadonlySet<string> =>
    new Set(
      statements
        .map((statement) => textOf(fieldsOf(fieldsOf(statement)[kind])[kind]))
        .filter((name) => name !== ""),
    );
  const sets = new Map(
    [...entriesOf(listed, "set"), ...entriesOf(listed, "map")].map(({ name, elem }) => [
      `@${textOf(name)}`,
      listOf(elem),
    ]),
  );
  for (const name of changed("map")) sets.delete(name);
  return {
    family,
    packets,
    sets,
    written: new Map([...changed("set")].map((name, index) => [name, 2 ** (index % 31)])),
    members: new Map(),
  };
}
