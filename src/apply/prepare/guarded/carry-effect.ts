import {
  changeViews,
  type FilterTable,
  type Firewall,
  familyOfHost,
  type Host,
  isTransientLink,
  linkOf,
  readSysctl,
  viewOf,
} from "#model/index.js";
import { anyPattern, firewallPattern } from "#model/software/index.js";

/** One host's real state around its guarded step. */
export interface SeenEffect {
  readonly before: Host;
  readonly after: Host;
}

const FOREIGN_NAME = anyPattern([
  firewallPattern("chains"),
  firewallPattern("tables"),
  `"?${firewallPattern("comments")}`,
  firewallPattern("bridges"),
]);

/** Chains and tables of Kubernetes, CNIs and Docker. They differ from host to host, and each host keeps its own. */
const FOREIGN = new RegExp(`(?:^| )(?!${firewallPattern("operatorChains")})${FOREIGN_NAME}`);

/** A host as the same step would leave it, as far as that follows: with the sysctls and MTUs that the step has changed elsewhere. */
export function carrySettings(host: Host, { before, after }: SeenEffect): Host {
  const sysctls = [...after.sysctls].filter(
    ([key, value]) => value !== readSysctl(before.sysctls, key) && host.sysctls.has(key),
  );
  const links = host.links.map((link) => {
    const [was, is] = [linkOf(before, link.name), linkOf(after, link.name)];
    return is === null || was === null || was.mtu === is.mtu || isTransientLink(link.name)
      ? link
      : { ...link, mtu: is.mtu };
  });
  return { ...host, links, sysctls: new Map([...host.sysctls, ...sysctls]) };
}

/** The same for firewall rules. A host whose own rules differed before, or were not read, stays as it is. */
export function carryRules(host: Host, { before, after }: SeenEffect): Host {
  return changeViews(host, (view) =>
    carryRulesIn(view, viewOf(before, familyOfHost(view)), viewOf(after, familyOfHost(view))),
  );
}

function carryRulesIn(host: Host, before: Host, after: Host): Host {
  const [own, was, is] = [host, before, after].map(({ firewall }) => describeOwnRules(firewall));
  const isUnread = [host, before, after].some(({ filter }) => filter !== undefined);
  if (isUnread || after.firewall === undefined || own !== was || was === is) return host;
  const { firewall = after.firewall } = host;
  const kept = host.firewall?.tables ?? [];
  const carried = after.firewall.tables.filter(({ name }) => !FOREIGN.test(name));
  return {
    ...host,
    firewall: {
      ...firewall,
      isTracking: firewall.isTracking || after.firewall.isTracking,
      ipsets: after.firewall.ipsets && new Map([...after.firewall.ipsets, ...(firewall.ipsets ?? [])]),
      tables: [
        ...kept.filter(({ name }) => FOREIGN.test(name)),
        ...carried.map((table) =>
          keepForeignChains(
            table,
            kept.find((each) => keyOf(each) === keyOf(table)),
          ),
        ),
      ],
    },
  };
}

function describeOwnRules(firewall: Firewall | undefined): string {
  const lines = (firewall?.tables ?? []).flatMap((table) => [
    ...table.bases.flatMap(({ name, policy }) => (policy === "drop" ? `${keyOf(table)} ${name} drop` : [])),
    ...table
      .chainNames()
      .filter((name) => !FOREIGN.test(`${table.name} ${name}`))
      .flatMap((name) =>
        (table.chain(name)?.rules ?? []).map(({ text }) => `${keyOf(table)} ${name} ${text}`),
      ),
  ]);
  return lines.filter((line) => !FOREIGN.test(line)).join("\n");
}

function keyOf({ backEnd, family, name }: FilterTable): string {
  return `${backEnd} ${family} ${name}`;
}

function keepForeignChains(table: FilterTable, own: FilterTable | undefined): FilterTable {
  if (own === undefined) return table;
  return {
    ...table,
    chainNames: () => [
      ...new Set([...table.chainNames(), ...own.chainNames().filter((name) => FOREIGN.test(name))]),
    ],
    chain: (name) => (FOREIGN.test(name) ? own.chain(name) : null) ?? table.chain(name),
  };
}
