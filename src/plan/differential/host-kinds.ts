import { cached, groupBy, grouped, isSameValue, listLinkNames, roleOf } from "#model/index.js";
import { contains, type Ip, isPublicIp, type Prefix, prefixKey } from "#model/ip/index.js";
import { namedBy } from "#plan/planner/index.js";
import {
  classifyHosts,
  type FleetClasses,
  findBystanders,
  fits,
  type World,
} from "#simulate/dataplane/index.js";
import type { AddressSpace } from "./address-classes.js";
import { PART_OF_INTERNET } from "./negligible.js";
import { describeWithoutPorts } from "./own-ports.js";
import type { AddressClass } from "./packet-class.js";
import { listClusterNetworks } from "./prefix-mentions.js";
import { readRules } from "./rule-terms.js";
import { stateIn } from "./send.js";
import { asStaged, type ComparedSides, type HostPair } from "./sides.js";

/** How the hosts of a change resemble each other on both sides. */
export interface HostKinds {
  /** The hosts that can be exchanged for all packets. A loss of one is a loss of each. */
  readonly groups: readonly (readonly HostPair[])[];
  /** By host index. Hosts of one kind may still differ in far routes, and in the ports that they open for themselves. */
  readonly kinds: readonly number[];
  readonly classes: FleetClasses;
  readonly bystanders: ReadonlySet<number>;
  /** Only bystanders change, so packets between other hosts do not notice. */
  readonly isLocal: boolean;
}

/** The packets of a class, before it is known how they are sent. `from` is null for the host's own. */
export interface PacketEnds {
  readonly host: HostPair;
  readonly from: AddressClass | null;
  readonly to: AddressClass;
}

/** Sorts the hosts into groups and kinds. */
export function findHostKinds(sides: ComparedSides): HostKinds {
  const { hosts, networks, intent, uses } = sides;
  const [staged, { segments }] = [hosts.map(asStaged), networks.before.snapshot];
  const classes = classifyHosts(staged, segments);
  const dnsServers = groupBy(
    uses.filter(({ evidence }) => evidence.kind === "dns"),
    ({ host }) => host,
  );
  const shapes = describeWithoutPorts(hosts);
  const labelOf = (host: HostPair): string =>
    [
      classes.names[host.index],
      host.change,
      intent.clusters.map((cluster) => roleOf(cluster, host.id)),
      namedBy(intent.invariants, asStaged(host)),
      listNamedLinks(host),
      shapes[host.index],
      JSON.stringify(dnsServers.get(host.id)?.map(({ to, port }) => [to, port])),
    ].join(" ");
  const numbers = new Map<string, number>();
  const kinds = hosts.map((host) => cached(numbers, labelOf(host), () => numbers.size));
  const groups = grouped(hosts, ({ index, before, after }) =>
    [kinds[index], [...(classes.farRoutes[index] ?? [])], readRules(before).text, readRules(after).text].join(
      " ",
    ),
  );
  const bystanders = findBystanders(staged, segments, classes);
  const isLocal =
    hosts.every(({ index, change }) => change === "none" || bystanders.has(index)) &&
    isSameValue(segments, networks.after.snapshot.segments);
  return { groups, kinds, classes, bystanders, isLocal };
}

/** The classes compare only the rules for a cluster's ports, and so leave out the names of links that only other rules test. */
function listNamedLinks({ before, after }: HostPair): readonly string[] {
  const patterns = [before, after].flatMap((host) => readRules(host).links);
  return listLinkNames([before, after]).map((name) =>
    patterns.some((each) => fits(each, name)) ? name : "",
  );
}

/**
 * Names the packets that an exchange of hosts of one kind turns into each other. null: the change cannot reach them, because it leaves
 * their ends and all hosts between as they are.
 */
export function buildNamePackets(
  sides: ComparedSides,
  { kinds, classes, bystanders, isLocal }: HostKinds,
  space: AddressSpace,
): (ends: PacketEnds) => string | null {
  const ofCluster = listClusterNetworks(sides);
  const numbers = new Map<string, number>();
  // A bystander's far route matters only to its own packets, which name it anyway.
  const isOwnBusiness = (host: number, network: Prefix): boolean =>
    bystanders.has(host) && classes.farRoutes[host]?.has(prefixKey(network)) === true;
  // All that decides whether a loss is negligible counts too.
  const describeOutside = ({ sample, networks }: AddressClass): string =>
    [
      space.keyWithout(sample, isOwnBusiness),
      isPublicIp(sample),
      networks.some(({ length }) => length <= PART_OF_INTERNET),
      listRouters(sides.before.world, [...classes.farRoutesTo(sample).keys()], sample),
    ].join(" ");
  const describe = (end: AddressClass): End => {
    const { kind, sample } = end;
    const home = classes.homes.homeOf(sample);
    const isOutside = kind === "others" && !ofCluster.some((each) => contains(each, sample));
    const alone = (): string => (isOutside ? describeOutside(end) : `at ${sample}`);
    const text = `${kind} ${home === null ? alone() : `${home.place} of ${kinds[home.host]}`}`;
    const number = cached(numbers, text, () => numbers.size);
    return { number, owner: home?.host ?? null, far: classes.farRoutesTo(sample) };
  };
  const known = new Map<AddressClass, End>();
  const endOf = (end: AddressClass): End => cached(known, end, describe);
  const changes = (host: number | null): boolean => host !== null && sides.hosts[host]?.change !== "none";
  return ({ host: { index }, from, to }) => {
    const [source, target] = [from === null ? OWN : endOf(from), endOf(to)];
    const ends = [index, source.owner, target.owner];
    if (isLocal && !ends.some(changes)) return null;
    const routesOf = ({ far }: End): string =>
      far.size === 0 ? "" : `${ends.map((end) => far.get(end ?? -1))}`;
    const sameAs = `${ends.indexOf(source.owner)} ${ends.indexOf(target.owner)}`;
    return `${kinds[index]} ${source.number} ${target.number} ${sameAs} ${routesOf(source)} ${routesOf(target)}`;
  };
}

/** The gateways through which these hosts reach an address. */
function listRouters(world: World, hosts: readonly number[], address: Ip): readonly (Ip | null)[] {
  const tables = hosts.flatMap((host) => [...stateIn(world, host).tables.values()]);
  const gateways = tables.flatMap((table) => table.lookup(address) ?? []).map(({ gateway }) => gateway);
  return [...new Set(gateways)].sort();
}

interface End {
  readonly number: number;
  readonly owner: number | null;
  readonly far: ReadonlyMap<number, string>;
}

const OWN: End = { number: -1, owner: null, far: new Map() };
