import { cached } from "#model/index.js";
import { contains, type Ip, isPublicIp, type Prefix, prefixKey } from "#model/ip/index.js";
import type { World } from "#simulate/dataplane/index.js";
import type { AddressSpace } from "./address-classes.js";
import type { HostKinds, PacketKinds } from "./host-kinds.js";
import { PART_OF_INTERNET } from "./negligible.js";
import type { AddressClass } from "./packet-class.js";
import { listClusterNetworks } from "./prefix-mentions.js";
import { indexRuleLists } from "./rule-lists.js";
import { stateIn } from "./send.js";
import type { ComparedSides, HostPair } from "./sides.js";

/** The packets of a class, before it is known how they are sent. `from` is null for the host's own. */
export interface PacketEnds {
  readonly host: HostPair;
  readonly from: AddressClass | null;
  readonly to: AddressClass;
}

/** Names packets; null if the change cannot reach them. */
export type NamePackets = (ends: PacketEnds) => string | null;

/**
 * Gives the same name to packets that an exchange of hosts of one kind turns into each other. The change cannot reach those whose ends
 * stay as they are, if only bystanders change.
 */
export function buildNamePackets(sides: ComparedSides, hosts: HostKinds, space: AddressSpace): NamePackets {
  const { main, bystanders } = hosts;
  const isLocal = sides.hosts.every(({ index, change }) => change === "none" || bystanders.has(index));
  const changes = (host: number | null): boolean => host !== null && sides.hosts[host]?.change !== "none";
  const openView = (view: PacketKinds) => ({
    ...view,
    endOf: buildEnds(sides, { ...view, bystanders }, space),
  });
  const [all, wider] = [openView(hosts), main && openView(main)];
  const known = new Map<AddressClass | null, boolean>();
  const isMain = (end: AddressClass | null): boolean =>
    cached(known, end, () => end === null || main?.covers(end.sample) === true);
  return ({ host: { index }, from, to }) => {
    const view = wider !== null && isMain(from) && isMain(to) ? wider : all;
    const [source, target] = [from === null ? OWN : view.endOf(from), view.endOf(to)];
    const ends = [index, source.owner, target.owner];
    if (isLocal && !ends.some(changes)) return null;
    const routesOf = ({ far }: End): string =>
      far.size === 0 ? "" : `${ends.map((end) => far.get(end ?? -1))}`;
    const sameAs = `${ends.indexOf(source.owner)} ${ends.indexOf(target.owner)}`;
    return `${view === all} ${view.kinds[index]} ${source.number} ${target.number} ${sameAs} ${routesOf(source)} ${routesOf(target)}`;
  };
}

function buildEnds(
  sides: ComparedSides,
  { kinds, classes, bystanders }: PacketKinds & Pick<HostKinds, "bystanders">,
  space: AddressSpace,
): (end: AddressClass) => End {
  const ofCluster = listClusterNetworks(sides);
  const { holding } = indexRuleLists(sides);
  const numbers = new Map<string, number>();
  // A bystander's far route matters only to its own packets, whose name has it anyway.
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
    const text = `${kind} ${home === null ? alone() : `${home.place} of ${kinds[home.host]} in ${holding(sample)}`}`;
    const number = cached(numbers, text, () => numbers.size);
    return { number, owner: home?.host ?? null, far: classes.farRoutesTo(sample) };
  };
  const known = new Map<AddressClass, End>();
  return (end) => cached(known, end, describe);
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
