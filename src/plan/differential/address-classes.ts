import { cached, groupBy, grouped, type Host } from "#model/index.js";
import {
  buildLongestPrefixMatch,
  contains,
  covers,
  type Ip,
  isLinkLocalIp,
  isLoopbackIp,
  isPublicIp,
  isUnicastIp,
  type LongestPrefixMatch,
  type Prefix,
  pickInside,
  prefixKey,
} from "#model/ip/index.js";
import { PART_OF_INTERNET } from "./negligible.js";
import type { AddressClass } from "./packet-class.js";
import {
  collectMentions,
  describeMention,
  listClusterNetworks,
  type PrefixMention,
} from "./prefix-mentions.js";
import type { ComparedSides, HostPair } from "./sides.js";

/** The addresses of a family, split by every prefix that either side names. */
export interface AddressSpace {
  /** The classes of the addresses that no host, pod or Service has. */
  readonly outside: readonly AddressClass[];
  /** Whether the change may matter to packets from or to an address. */
  readonly isTouched: (address: Ip) => boolean;
  /** The same for the addresses of one class. */
  readonly keyOf: (address: Ip) => string;
  /** The same for addresses that would be of one class without some routes, which are given by host index and destination. */
  readonly keyWithout: (address: Ip, isLeftOut: (host: number, network: Prefix) => boolean) => string;
  /** A network and the smaller ones in it that either side names, each with the address of a machine that is in no smaller one. */
  readonly split: (network: Prefix) => readonly SampledPrefix[];
  /** Joins the targets that only rules for other senders tell apart. The sender is one of `outside`. */
  readonly joinFor: (sender: AddressClass, targets: readonly AddressClass[]) => readonly AddressClass[];
}

interface SampledPrefix {
  readonly prefix: Prefix;
  readonly sample: Ip;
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
    keyWithout: (address, isLeftOut) =>
      listAround(table, address)
        .filter(
          ({ prefix, hosts, lists, pairs }) =>
            lists.length + pairs.length > 0 ||
            hosts.size === 0 ||
            ![...hosts].every((host) => isLeftOut(host, prefix)),
        )
        .map((each) => numbers.get(each))
        .join(),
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
  mentions: readonly PrefixMention[],
  table: LongestPrefixMatch<PrefixMention>,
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
  table: LongestPrefixMatch<PrefixMention>,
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
function listAround(table: LongestPrefixMatch<PrefixMention>, address: Ip): readonly PrefixMention[] {
  const around: PrefixMention[] = [];
  table.search(address, (found) => {
    around.push(...found);
    return false;
  });
  return around;
}

/** Whether the longest match differs in some table of some host. */
function hasOtherRoute(around: readonly PrefixMention[]): boolean {
  return around.some(({ routes }, at) =>
    [...routes].some(
      ([table, { before, after }]) =>
        before !== after && !around.slice(0, at).some((longer) => longer.routes.has(table)),
    ),
  );
}
