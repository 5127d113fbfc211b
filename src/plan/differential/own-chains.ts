import type { FilterRule, Statement } from "#model/filter/index.js";
import { type FilterTable, type Firewall, memoized } from "#model/index.js";
import { firewallPattern } from "#model/software/index.js";

/** The part of a firewall that no kube-proxy, CNI or Docker manages. */
interface OwnChains {
  readonly tables: readonly FilterTable[];
  readonly chains: readonly OwnChain[];
  readonly hasForeign: boolean;
}

interface OwnChain {
  readonly name: string;
  readonly rules: readonly FilterRule[];
  /** Only packets for the host itself pass it. */
  readonly isInbound: boolean;
}

const FOREIGN_CHAIN = new RegExp(`^(?!${firewallPattern("operatorChains")})${firewallPattern("chains")}`);
const FOREIGN_TABLE = new RegExp(`^${firewallPattern("tables")}$`);

/** Lists a host's own tables and chains. */
export const listOwnChains = memoized((firewall: Firewall): OwnChains => {
  const tables = firewall.tables.filter(({ name }) => !FOREIGN_TABLE.test(name));
  const isMixed = (table: FilterTable): boolean =>
    table.chainNames().some((name) => FOREIGN_CHAIN.test(name));
  const chains = tables.flatMap((table) => {
    // Another program's chain may jump to any of the host's own.
    const passing = isMixed(table) || table.family !== "ip" ? null : findPassing(table);
    return table.chainNames().flatMap((name): readonly OwnChain[] => {
      const chain = FOREIGN_CHAIN.test(name) ? null : table.chain(name);
      return chain === null
        ? []
        : [{ name: chain.name, rules: chain.rules, isInbound: passing?.has(name) === false }];
    });
  });
  return { tables, chains, hasForeign: tables.length < firewall.tables.length || tables.some(isMixed) };
});

/** The chains that a hook other than input leads to. */
function findPassing(table: FilterTable): ReadonlySet<string> {
  const found = new Set(table.bases.flatMap(({ name, hook }) => (hook === "input" ? [] : name)));
  for (const name of found)
    for (const { statements } of table.chain(name)?.rules ?? [])
      for (const target of statements.flatMap(listTargets)) found.add(target);
  return found;
}

function listTargets(statement: Statement): readonly string[] {
  if (statement.kind === "verdict-map") return statement.elements.flatMap(({ value }) => listTargets(value));
  return statement.kind === "jump" || statement.kind === "goto" ? [statement.chain] : [];
}
