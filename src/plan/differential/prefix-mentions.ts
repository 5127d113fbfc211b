import { type FilterRange, ipOfValue } from "#model/filter/index.js";
import { cached, clustersIn, distinctBy, type Host, leasesOf, type Route } from "#model/index.js";
import {
  defaultPrefix,
  familyOf,
  hostPrefix,
  networksBetween,
  type Prefix,
  prefixKey,
} from "#model/ip/index.js";
import { clusterNetwork } from "#plan/planner/index.js";
import { buildNeedsBothEnds } from "./paired-rules.js";
import { readRules } from "./rule-terms.js";
import type { ComparedSides, HostPair } from "./sides.js";

/** All that the two sides say about one prefix. */
export interface PrefixMention {
  readonly prefix: Prefix;
  /** Its routes, by host and table. */
  readonly routes: Map<string, Record<"before" | "after", string>>;
  /** The hosts with those routes, by index. */
  readonly hosts: Set<number>;
  /** The lists of other settings that hold it, by index. */
  readonly lists: number[];
  /** The rules that hold it and need both ends of a packet, by index. */
  readonly pairs: { readonly rule: number; readonly end: number }[];
}

/** Every prefix that these hosts or the fleet file name, on either side. */
export function collectMentions(sides: ComparedSides, hosts: readonly HostPair[]): readonly PrefixMention[] {
  const mentions = new Map<number | string, PrefixMention>();
  const mentionOf = (prefix: Prefix): PrefixMention =>
    cached(mentions, prefixKey(prefix), () => ({
      prefix,
      routes: new Map(),
      hosts: new Set<number>(),
      lists: [],
      pairs: [],
    }));
  mentionOf(defaultPrefix(sides.family));
  for (const host of hosts)
    for (const side of ["before", "after"] as const)
      for (const route of host[side].routes) {
        const mention = mentionOf(route.destination);
        mention.hosts.add(host.index);
        const slot = cached(mention.routes, `${host.index} ${route.table}`, () => ({
          before: "",
          after: "",
        }));
        slot[side] += describeRoute(route);
      }
  const mentionsOf = (list: readonly Prefix[]): readonly PrefixMention[] =>
    list.filter(({ address }) => familyOf(address) === sides.family).map(mentionOf);
  const { singles, pairs } = listInRules(sides, hosts);
  for (const [index, list] of [...listNamed(sides, hosts), ...singles].entries())
    for (const mention of mentionsOf(list)) mention.lists.push(index);
  pairs.forEach((lists, rule) => {
    for (const [end, list] of lists.entries())
      for (const mention of mentionsOf(list)) mention.pairs.push({ rule, end });
  });
  return [...mentions.values()];
}

function describeRoute({
  type,
  from,
  gateway,
  link,
  metric,
  preferredSource,
  nextHops = [],
  isDead,
}: Route): string {
  const others = nextHops.map((hop) => `${hop.gateway} ${hop.link}`);
  return `${type} ${from && prefixKey(from)} ${gateway} ${link} ${metric} ${preferredSource} ${others} ${isDead};`;
}

/** Equal for prefixes that the two sides treat alike. */
export function describeMention({ prefix, routes, lists, pairs }: PrefixMention): string {
  return JSON.stringify([routes.size > 0 && prefix.length, [...routes], lists, pairs]);
}

/** The networks of pods and Services. Their addresses are no machines. */
export function listClusterNetworks({ intent, networks, family }: ComparedSides): readonly Prefix[] {
  const stated = intent.clusters.map((cluster) => ({
    ...cluster,
    podCidr: clusterNetwork(networks.before, cluster, "podCidr"),
  }));
  return clustersIn(stated, family).flatMap(({ podCidr, serviceCidr }) => [podCidr, serviceCidr]);
}

/** What is named outside of routes and firewalls. The prefixes of one list are treated alike. */
function listNamed(sides: ComparedSides, hosts: readonly HostPair[]): readonly (readonly Prefix[])[] {
  const { intent, networks } = sides;
  const states = hosts.flatMap(({ before, after }) => [before, after]);
  const singles = [
    ...listClusterNetworks(sides),
    ...intent.invariants.flatMap(({ to }) => (to.kind === "prefix" ? to.prefix : [])),
    ...states.flatMap(namedByHost),
  ];
  return [
    ...singles.map((each) => [each]),
    ...(networks.before.balancers?.pools ?? []).map(({ ranges }) =>
      ranges.flatMap(({ first, last }) => networksBetween(first, last)),
    ),
  ];
}

type Lists = readonly (readonly Prefix[])[];

function listInRules(
  sides: ComparedSides,
  hosts: readonly HostPair[],
): { readonly singles: Lists; readonly pairs: readonly Lists[] } {
  const terms = distinctBy(
    hosts.flatMap(({ before, after }) => [before, after]).map(readRules),
    ({ text }) => text,
  );
  const pairs = terms.flatMap((each) => each.pairs);
  const needsBothEnds = buildNeedsBothEnds(sides);
  const singles = [
    ...terms.flatMap(({ addresses }) => addresses),
    ...pairs.filter((pair) => !needsBothEnds(pair)).flat(),
  ];
  const networksOf = (ranges: readonly FilterRange[]): readonly Prefix[] =>
    ranges.flatMap(({ from, to }) => networksBetween(ipOfValue(from), ipOfValue(to)));
  return {
    // Many rules may test one set.
    singles: [...new Set(singles)].map(networksOf),
    pairs: pairs.filter(needsBothEnds).map((pair) => pair.map(networksOf)),
  };
}

function namedByHost(host: Host): readonly Prefix[] {
  return [
    ...host.rules.flatMap(({ from, to }) => [from ?? [], to ?? []].flat()),
    ...host.routes.flatMap(({ from }) => from ?? []),
    ...host.neighbours.flatMap(({ ip, isProxy }) => (isProxy ? hostPrefix(ip) : [])),
    ...(host.wireguard ?? []).flatMap(({ peers }) => peers.flatMap(({ allowed }) => allowed)),
    ...leasesOf(host).flatMap(({ routes }) => routes.map(({ destination }) => destination)),
  ];
}
