import {
  type BootStep,
  bareOperation,
  DEFAULT_RULES,
  familyOfHost,
  grouped,
  type Host,
  type HostId,
  installedRoute,
  type Route,
  type Rule,
  routeSlot,
  routeText,
  ruleText,
  viewOf,
} from "#model/index.js";
import {
  FAMILIES,
  IPV6,
  type Ip,
  isIPv6,
  lastIpOf,
  offsetIp,
  overlaps,
  type Prefix,
} from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { compileHost, lookupRoute } from "#simulate/dataplane/index.js";

/**
 * Describes two routes or rules of the target that treat a packet differently, and that a boot adds in no defined order; null if the
 * change brings no such pair. The model boots in one order, so its proof would not hold for every boot.
 */
export function findBootRace(before: Network, after: Network): string | null {
  for (const host of after.configurations.keys()) {
    const races = listRaces(after, host);
    if (races.length === 0) continue;
    const known = new Set(listRaces(before, host).map(keyOf));
    const race = races.find((each) => !known.has(keyOf(each)));
    if (race === undefined) continue;
    const [one, other] = race.rivals;
    return `On \`${host}\`, either \`${one}\` or \`${other}\` may win at each boot, because systemd-networkd adds ${race.kind}s in no defined order. Remove one, or give each its own ${race.kind === "route" ? "metric" : "priority"}.`;
  }
  return null;
}

interface Race {
  readonly kind: "route" | "rule";
  /** As `ip` writes them. */
  readonly rivals: readonly [string, string];
}

function keyOf({ rivals }: Race): string {
  return rivals.toSorted().join();
}

function listRaces({ configurations, snapshot }: Network, id: HostId): readonly Race[] {
  const steps = configurations.get(id)?.steps.filter(({ byChance }) => byChance !== undefined) ?? [];
  const host = snapshot.hosts.get(id);
  if (host === undefined || steps.length < 2) return [];
  const ofRules = FAMILIES.flatMap((family) => {
    const rules = steps
      .filter(({ operation }) => (operation.kind === "ipv6") === (family === IPV6))
      .flatMap(ruleOf);
    return rules.length < 2 ? [] : listRuleRaces(viewOf(host, family), rules);
  });
  return [...listRouteRaces(steps), ...ofRules];
}

/** Of the routes with one destination, table and metric, the first wins. IPv6 joins those with gateways into one multipath route. */
function listRouteRaces(steps: readonly BootStep[]): readonly Race[] {
  const routes = steps.flatMap(({ operation }) => installedRoute(bareOperation(operation)) ?? []);
  return grouped(routes, routeSlot)
    .flatMap(pairsOf)
    .filter((pair) => !pair.every(({ gateway }) => gateway !== null && isIPv6(gateway)))
    .filter(([one, other]) => wayOf(one) !== wayOf(other))
    .map(([one, other]) => ({ kind: "route", rivals: [routeText(one), routeText(other)] }));
}

function pairsOf<T>(items: readonly T[]): readonly (readonly [T, T])[] {
  return items.flatMap((one, index) => items.slice(index + 1).map((other) => [one, other] as const));
}

function wayOf({ type, gateway, link, preferredSource, nextHops = [] }: Route): string {
  return [
    type,
    gateway,
    link,
    preferredSource,
    ...nextHops.map((hop) => `${hop.gateway} ${hop.link}`),
  ].join();
}

interface RankedRule {
  readonly rule: Rule;
  /** The stated priority. Rules with the same one, or without one, may change places. */
  readonly rank: number | "none";
}

function ruleOf({ operation, byChance }: BootStep): readonly RankedRule[] {
  const bare = bareOperation(operation);
  if (bare.kind !== "rule-add") return [];
  return [{ rule: bare.rule, rank: byChance === "priority" ? "none" : bare.rule.priority }];
}

function listRuleRaces(host: Host, ranked: readonly RankedRule[]): readonly Race[] {
  const all = [...DEFAULT_RULES, ...ranked.map(({ rule }) => rule)].sort((a, b) => a.priority - b.priority);
  return grouped(ranked, ({ rank }) => rank).flatMap((group) => {
    const rivals = group.map(({ rule }) => rule);
    const earlier = all.slice(
      0,
      all.findIndex((rule) => rivals.includes(rule)),
    );
    return pairsOf(rivals)
      .filter(([one, other]) => mayOverlap(one, other) && dependsOnOrder(host, earlier, one, other))
      .map(([one, other]): Race => ({ kind: "rule", rivals: [ruleText(one), ruleText(other)] }));
  });
}

function mayOverlap(one: Rule, other: Rule): boolean {
  const share = (a: Prefix | null, b: Prefix | null): boolean => a === null || b === null || overlaps(a, b);
  return one.isInverted || other.isInverted || (share(one.from, other.from) && share(one.to, other.to));
}

/** Whether a packet that passes the earlier rules takes another way if these two change places. */
function dependsOnOrder(host: Host, earlier: readonly Rule[], one: Rule, other: Rule): boolean {
  const compiled = compileHost(host);
  const pair = [one, other];
  const linkFor = (side: "incoming" | "outgoing") =>
    compiled.links.find(({ name }) => name === (one[side] ?? other[side])) ?? null;
  const shared = {
    incoming: linkFor("incoming"),
    outgoing: linkFor("outgoing"),
    mark: pair.reduce((mark, rule) => mark | (rule.isInverted ? 0 : (rule.mark?.value ?? 0)), 0),
    pick: (paths: readonly Route[]) => paths[0],
  };
  const tables = pair.flatMap(({ action }) => (action.kind === "lookup" ? action.table : []));
  const routed = host.routes.flatMap(({ table, destination }) => (tables.includes(table) ? destination : []));
  const sources = [
    familyOfHost(host).unspecified,
    ...pair.flatMap(({ from }) => from ?? []).flatMap(samplesOf),
  ];
  const destinations = [...pair.flatMap(({ to }) => to ?? []), ...routed].flatMap(samplesOf);
  const orders = [pair, [other, one]].map((order) => [...earlier, ...order]);
  return sources.some((source) =>
    destinations.some((destination) => {
      const [first, second] = orders
        .map((order) => lookupRoute(compiled, { ...shared, source, destination }, order))
        .map((found) =>
          found.kind === "found" ? wayOf({ ...found.route, preferredSource: null }) : found.kind,
        );
      return first !== second;
    }),
  );
}

/** An address near each end of a network, because one of them may be the host's own. */
function samplesOf(network: Prefix): readonly Ip[] {
  const last = lastIpOf(network);
  return last === network.address ? [last] : [offsetIp(network.address, 1), offsetIp(last, -1)];
}
