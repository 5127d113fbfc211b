import type { FilterRule, Statement } from "#model/filter/index.js";
import { type FilterChain, type FilterTable, type Firewall, memoized } from "#model/index.js";
import { firewallPattern } from "#model/software/index.js";

/** The part of a firewall that no kube-proxy, CNI or Docker manages. */
interface OwnChains {
  readonly tables: readonly FilterTable[];
  readonly chains: readonly OwnChain[];
}

interface OwnChain extends FilterChain {
  /** Only packets for the host itself pass it. */
  readonly isInbound: boolean;
}

const FOREIGN_CHAIN = new RegExp(`^(?!${firewallPattern("operatorChains")})${firewallPattern("chains")}`);
const OPERATOR_CHAIN = new RegExp(`^${firewallPattern("operatorChains")}`);
const FOREIGN_TABLE = new RegExp(`^${firewallPattern("tables")}$`);

/** Lists a host's own tables and chains. */
export const listOwnChains = memoized((firewall: Firewall): OwnChains => {
  const tables = firewall.tables.filter(({ name }) => !FOREIGN_TABLE.test(name));
  const chains = tables.flatMap((table) => {
    const passing = findPassing(table);
    return table.chainNames().flatMap((name): readonly OwnChain[] => {
      const chain = FOREIGN_CHAIN.test(name) ? null : table.chain(name);
      return chain === null
        ? []
        : [{ name: chain.name, rules: chain.rules, sourceOf: chain.sourceOf, isInbound: !passing.has(name) }];
    });
  });
  return { tables, chains };
});

/** Whether no other program has a part in a table. */
export function isAllOwn(table: FilterTable): boolean {
  return !FOREIGN_TABLE.test(table.name) && !table.chainNames().some((name) => FOREIGN_CHAIN.test(name));
}

/** The chains of other programs that packets reach whatever their port. `testsPort` tells the rules that lead on only for some. */
export function listForeignChains(
  { tables }: Firewall,
  testsPort: (rule: FilterRule) => boolean,
): readonly FilterChain[] {
  return tables.flatMap((table) => {
    if (isAllOwn(table)) return [];
    const isForeign = (name: string): boolean => FOREIGN_TABLE.test(table.name) || FOREIGN_CHAIN.test(name);
    const first = [
      ...table.bases.map(({ name }) => name),
      ...table.chainNames().filter((name) => !isForeign(name)),
    ];
    const reached = followJumps(first, (name) => table.chain(name)?.rules.filter((rule) => !testsPort(rule)));
    return [...reached].filter(isForeign).flatMap((name) => table.chain(name) ?? []);
  });
}

/**
 * The own chains that may see other packets than those for the host itself. A chain counts as inbound only if the input
 * hook leads to it, and nothing else may. Other programs' chains are not followed, so any chain that the input hook
 * does not reach may be one that they jump to, as Docker does to `DOCKER-USER`.
 */
function findPassing(table: FilterTable): ReadonlySet<string> {
  const own = table.chainNames().filter((name) => !FOREIGN_CHAIN.test(name));
  const rulesOf = (name: string) => (FOREIGN_CHAIN.test(name) ? [] : table.chain(name)?.rules);
  const isInput = ({ hook }: FilterTable["bases"][number]): boolean =>
    hook === "input" && table.family === "ip";
  const inbound = followJumps(
    table.bases.filter(isInput).map(({ name }) => name),
    rulesOf,
  );
  return followJumps(
    own.filter((name) => !inbound.has(name) || OPERATOR_CHAIN.test(name)),
    rulesOf,
  );
}

function followJumps(
  first: readonly string[],
  rulesOf: (chain: string) => readonly FilterRule[] | undefined,
): ReadonlySet<string> {
  const found = new Set(first);
  for (const name of found)
    for (const { statements } of rulesOf(name) ?? [])
      for (const target of statements.flatMap(listTargets)) found.add(target);
  return found;
}

function listTargets(statement: Statement): readonly string[] {
  if (statement.kind === "verdict-map") return statement.elements.flatMap(({ value }) => listTargets(value));
  return statement.kind === "jump" || statement.kind === "goto" ? [statement.chain] : [];
}
