import { type FilterRange, ipOfValue } from "#model/filter/index.js";
import {
  cached,
  clustersIn,
  distinctBy,
  groupBy,
  grouped,
  type Host,
  leasesOf,
  type Route,
} from "#model/index.js";
import {
  buildLongestPrefixMatch,
  contains,
  covers,
  defaultPrefix,
  familyOf,
  hostPrefix,
  type Ip,
  isLinkLocalIp,
  isLoopbackIp,
  isPublicIp,
  isUnicastIp,
  type LongestPrefixMatch,
  networksBetween,
  type Prefix,
  pickInside,
  prefixKey,
} from "#model/ip/index.js";
import { clusterNetwork } from "#plan/planner/index.js";
import { PART_OF_INTERNET } from "./negligible.js";
import type { AddressClass } from "./packet-class.js";
import { buildNeedsBothEnds } from "./paired-rules.js";
import { readRules } from "./rule-terms.js";
import type { ComparedSides, HostPair } from "./sides.js";

/** The addresses of a family, split by every prefix that either side names. */
export interface AddressSpace {
  /** The classes of the addresses that no host, pod or Service has. */
  readonly outside: readonly AddressClass[];
  /** Whether the change may matter to packets from or to an address. */
  readonly isTouched: (address: Ip) => boolean;
  /** The same for the addresses of one class. */
  readonly keyOf: (address: Ip) => string;
  /** A network and the smaller ones in it that either side names, each with the address of a machine that is in no smaller one. */
  readonly split: (network: Prefix) => readonly SampledPrefix[];
  /** Joins the targets that only rules for other senders tell apart. The sender is one of `outside`. */
  readonly joinFor: (sender: AddressClass, targets: readonly AddressClass[]) => readonly AddressClass[];
}

interface SampledPrefix {
  readonly prefix: Prefix;
  readonly sample: Ip;
}

/** All that the two sides say about one prefix. */
interface Mention {
  readonly prefix: Prefix;
  /** Its routes, by host and table. */
  readonly routes: Map<string, Record<"before" | "after", string>>;
  /** The lists of other settings that hold it, by index. */
  readonly lists: number[];
  /** The rules that hold it and need both ends of a packet, by index. */
  readonly pairs: { readonly rule: number; readonly end: number }[];
}

/** Splits the addresses by what these hosts and the fleet file name. */
export function splitAddresses(sides: ComparedSides, hosts: readonly HostPair[]): AddressSpace {
  const mentions = collectMentions(sides, hosts);
  const table = buildLongestPrefixMatch(mentions.map((value) => ({ prefix: value.prefix, value })));
  const keys = new Map<string, number>();
  const numbers = new Map(
    mentions.map((each) => [each, cached(keys, describeMention(each), () => keys.size)]),
  );
  const keyOf = (address: Ip): string =>
    listAround(table, address)
      .map((each) => numbers.get(each))
      .join();
  const prefixes = mentions.map(({ prefix }) => prefix);
  const pickSamples = buildPickSamples(sides);
  const parts = new Map<number | string, readonly SampledPrefix[]>();
  const alike = grouped(pickSamples(prefixes), ({ sample }) => keyOf(sample));
  const touchesAll = sides.hosts.some(({ change }) => change === "more");
  const touched = new Map<Ip, boolean>();
  const listInner = buildListInner(mentions, table);
  const outside = alike.map(
    (same): AddressClass => ({
      kind: "others",
      sample: same[0].sample,
      networks: same.map(({ prefix }) => prefix),
      listInner,
    }),
  );
  return {
    outside,
    keyOf,
    split: (network) =>
      cached(parts, prefixKey(network), () =>
        pickSamples([
          network,
          ...prefixes.filter((each) => each.length > network.length && covers(network, each)),
        ]),
      ),
    joinFor: mentions.some(({ pairs }) => pairs.length > 0)
      ? buildJoin(outside, table)
      : (_, targets) => targets,
    isTouched: (address) =>
      touchesAll || cached(touched, address, () => hasOtherRoute(listAround(table, address))),
  };
}

/** Only a change with losses asks, so the index waits for that. */
function buildListInner(
  mentions: readonly Mention[],
  table: LongestPrefixMatch<Mention>,
): (network: Prefix) => readonly Prefix[] {
  const findOuter = ({ address, length }: Prefix): Prefix | undefined =>
    listAround(table, address).find(({ prefix }) => prefix.length < length)?.prefix;
  const buildIndex = () =>
    groupBy(
      mentions.map(({ prefix }) => prefix),
      (network) => {
        const outer = findOuter(network);
        return outer && prefixKey(outer);
      },
    );
  let index: ReturnType<typeof buildIndex> | undefined;
  return (network) => {
    index ??= buildIndex();
    return index.get(prefixKey(network)) ?? [];
  };
}

/** The networks of pods and Services. Their addresses are no machines. */
export function listClusterNetworks({ intent, networks, family }: ComparedSides): readonly Prefix[] {
  const stated = intent.clusters.map((cluster) => ({
    ...cluster,
    podCidr: clusterNetwork(networks.before, cluster, "podCidr"),
  }));
  return clustersIn(stated, family).flatMap(({ podCidr, serviceCidr }) => [podCidr, serviceCidr]);
}

function collectMentions(sides: ComparedSides, hosts: readonly HostPair[]): readonly Mention[] {
  const mentions = new Map<number | string, Mention>();
  const mentionOf = (prefix: Prefix): Mention =>
    cached(mentions, prefixKey(prefix), () => ({ prefix, routes: new Map(), lists: [], pairs: [] }));
  mentionOf(defaultPrefix(sides.family));
  for (const host of hosts)
    for (const side of ["before", "after"] as const)
      for (const route of host[side].routes) {
        const slot = cached(mentionOf(route.destination).routes, `${host.index} ${route.table}`, () => ({
          before: "",
          after: "",
        }));
        slot[side] += describeRoute(route);
      }
  const mentionsOf = (list: readonly Prefix[]): readonly Mention[] =>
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

function describeMention({ prefix, routes, lists, pairs }: Mention): string {
  return JSON.stringify([routes.size > 0 && prefix.length, [...routes], lists, pairs]);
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

function buildPickSamples(sides: ComparedSides): (prefixes: readonly Prefix[]) => readonly SampledPrefix[] {
  const taken = new Set(sides.hosts.flatMap(({ before, after }) => [...listOwn(before), ...listOwn(after)]));
  const ofCluster = listClusterNetworks(sides);
  const isMachine = (ip: Ip): boolean =>
    isUnicastIp(ip) && !isLoopbackIp(ip) && !ofCluster.some((network) => contains(network, ip));
  return (prefixes) => {
    const table = buildLongestPrefixMatch(prefixes.map((prefix) => ({ prefix, value: prefix })));
    return prefixes.flatMap((prefix) => {
      const isOfEveryLink = isLinkLocalIp(prefix.address) && prefix.length !== 32;
      const sample = isOfEveryLink ? null : pickInside(prefix, taken, table);
      return sample !== null && isMachine(sample) ? { prefix, sample } : [];
    });
  };
}

function listOwn({ addresses, routes }: Host): readonly Ip[] {
  return [
    ...addresses.map(({ ip }) => ip),
    ...routes.flatMap(({ type, destination }) => (type === "broadcast" ? destination.address : [])),
  ];
}

/** If no rule names both of two classes, their packets pass the rules that need both ends as if those were not there. */
function buildJoin(
  outside: readonly AddressClass[],
  table: LongestPrefixMatch<Mention>,
): AddressSpace["joinFor"] {
  const keys = new Map<string, number>();
  const describe = ({ sample, networks }: AddressClass) => {
    const around = listAround(table, sample);
    const rest = around
      .filter(({ routes, lists }) => routes.size + lists.length > 0)
      .map((each) => describeMention({ ...each, pairs: [] }));
    const isLarge = networks.some(({ length }) => length <= PART_OF_INTERNET);
    return {
      key: cached(keys, `${isPublicIp(sample)} ${isLarge} ${rest}`, () => keys.size),
      rules: around.flatMap(({ pairs }) => pairs.map(({ rule }) => rule)),
    };
  };
  const described = new Map(outside.map((each) => [each, describe(each)]));
  return (sender, targets) => {
    const own = new Set(described.get(sender)?.rules);
    return grouped(targets, (target) => {
      const known = described.get(target);
      return known === undefined || known.rules.some((rule) => own.has(rule)) ? target : known.key;
    }).map((same) => ({ ...same[0], networks: same.flatMap(({ networks }) => networks) }));
  };
}

/** The longest first. */
function listAround(table: LongestPrefixMatch<Mention>, address: Ip): readonly Mention[] {
  const around: Mention[] = [];
  table.search(address, (found) => {
    around.push(...found);
    return false;
  });
  return around;
}

/** Whether the longest match differs in some table of some host. */
function hasOtherRoute(around: readonly Mention[]): boolean {
  return around.some(({ routes }, at) =>
    [...routes].some(
      ([table, { before, after }]) =>
        before !== after && !around.slice(0, at).some((longer) => longer.routes.has(table)),
    ),
  );
}
