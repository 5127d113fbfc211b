import { cached, distinctBy, hasRole, isDefaultRoute, isDevice, networkOf } from "#model/index.js";
import { contains, hostPrefix, IPV4, type Ip, isPublicIp, prefix } from "#model/ip/index.js";
import { listExits } from "#model/stack/index.js";
import { ownAddresses, routeTo } from "#plan/planner/index.js";
import { type Exchange, isFlowTarget, type PacketEnd, podAt, somePodOf } from "#simulate/dataplane/index.js";
import type { AddressSpace } from "./address-classes.js";
import { isSameBorder, isSameWire } from "./borders.js";
import type { PacketEnds } from "./name-packets.js";
import type { AddressClass, BothSides, PacketClass } from "./packet-class.js";
import { readRules } from "./rule-terms.js";
import { longestRoute, sendAll, stateIn, type Walked } from "./send.js";
import { type ComparedSides, type HostPair, isCollected } from "./sides.js";

/** The start of exchanges. */
export interface Origin extends BothSides<Omit<Exchange, "to">> {
  readonly from: AddressClass | null;
}

/**
 * Every class of packets that the change may matter to: from `senders`, their pods and whatever enters through them, to `hosts` and the
 * rest. `isOpen` is asked just before each class, so it can use what the earlier ones showed.
 */
export function* listClasses(
  sides: ComparedSides,
  space: AddressSpace,
  { senders, hosts }: Readonly<Record<"senders" | "hosts", readonly HostPair[]>>,
  isOpen: (ends: PacketEnds) => boolean,
): Generator<PacketClass, void> {
  const owned = hosts.flatMap(listAddresses);
  const all = [...owned, ...hosts.flatMap((host) => findPods(sides, host) ?? []), ...space.outside];
  const touched = all.filter(({ sample }) => space.isTouched(sample));
  const targetsOf = (sources: readonly AddressClass[]): readonly AddressClass[] =>
    sources.some(({ sample }) => space.isTouched(sample)) ? all : touched;
  for (const host of senders) yield* listLeaving(sides, host, targetsOf, isOpen);
  for (const host of senders.filter(
    ({ change, before }) => change !== "none" || readRules(before).redirects,
  )) {
    const sorted = new Map<readonly AddressClass[], HostTargets>();
    for (const others of space.outside)
      yield* listEntering(
        sides,
        { host, from: others },
        cached(sorted, targetsOf([others]), (targets) => sortTargets(sides, space, host, targets)),
        isOpen,
      );
  }
}

/** The packets of a host and of its pods. */
function* listLeaving(
  sides: ComparedSides,
  host: HostPair,
  targetsOf: (sources: readonly AddressClass[]) => readonly AddressClass[],
  isOpen: (ends: PacketEnds) => boolean,
): Generator<PacketClass, void> {
  const pods = findPods(sides, host);
  const own = listAddresses(host);
  const isAsked = ({ kind }: AddressClass): boolean =>
    kind === "host" || (kind === "pods" ? pods !== null : !isDevice(host.before));
  for (const to of targetsOf(own))
    if (isAsked(to) && isOpen({ host, from: null, to })) yield* sendTo(sides, fromHost(host), [to]);
  if (pods === null) return;
  for (const to of targetsOf([pods, ...own]))
    if (isOpen({ host, from: pods, to })) yield* sendTo(sides, fromPod(host, pods), [to]);
}

/** The classes from one origin. An address that its host gives up is followed to the new one. If there is none, it is left out, unless `instead` takes its place. */
export function sendTo(
  sides: ComparedSides,
  origin: Origin,
  targets: readonly AddressClass[],
  instead?: Ip,
): readonly PacketClass[] {
  const { id, firewall, filter } = stateIn(sides.before.world, origin.before.host).host;
  // Every usual CNI masquerades IPv4. Only a snapshot with the node's rules can show that it does not.
  const lacksRules = firewall === undefined && (filter !== undefined || !isCollected(sides.networks.before));
  // Once no file has rules, the model leaves out those of the cluster too.
  const losesRules =
    firewall !== undefined && stateIn(sides.after.world, origin.after.host).host.firewall === undefined;
  return targets.flatMap((to) => {
    const later = followAddress(sides, to.sample) ?? instead;
    if (later === undefined) return [];
    const mayMasquerade = sides.family === IPV4 && to.kind !== "pods";
    const exchanges = {
      before: { ...origin.before, isMasqueraded: mayMasquerade && lacksRules, to: to.sample },
      after: { ...origin.after, isMasqueraded: mayMasquerade && (lacksRules || losesRules), to: later },
    };
    return { host: id, from: origin.from, to, exchanges };
  });
}

/** The host itself, from a given address or from the one that the kernel chooses. */
export function fromHost({ index: host }: HostPair, source?: Ip): Origin {
  return { from: null, before: { host, source }, after: { host, source } };
}

/** One of a host's pods or containers. */
export function fromPod({ index: host }: HostPair, from: AddressClass): Origin {
  return { from, before: { host, pod: from.sample }, after: { host, pod: from.sample } };
}

/**
 * A machine outside the fleet, whose routes are not known. Its packets for a host are taken to enter the fleet where that host's packets
 * for it leave now. They go on doing so, unless that place is gone or has moved to another router.
 */
export function fromOutside(
  sides: ComparedSides,
  pair: HostPair,
  from: AddressClass,
  own?: Ip,
): Origin | null {
  const asked = { host: pair.index, to: from.sample };
  const [now] = sendAll(sides.before.routing, { ...asked, source: own });
  const before = now?.request;
  if (before?.pod !== undefined && before.host === pair.index) return fromPod(pair, from);
  if (now === undefined || before?.nextHop == null) return null;
  const [later] = sendAll(sides.after.routing, {
    ...asked,
    source: own && (followAddress(sides, own) ?? undefined),
  });
  const next = later?.request;
  const isMoved =
    later !== undefined &&
    next?.nextHop != null &&
    movesEntry(sides, { before, after: next }, { before: now, after: later });
  const after = isMoved ? next : before;
  return {
    from,
    before: { host: before.host, incoming: before.link, source: from.sample },
    after: { host: after.host, incoming: after.link, source: from.sample },
  };
}

/** `ways` are those of a host's packets to the machine, and `borders` their ends. */
function movesEntry(sides: ComparedSides, borders: BothSides<PacketEnd>, ways: BothSides<Walked>): boolean {
  const { before } = borders;
  const stays =
    hasAddress(sides.after, before) === hasAddress(sides.before, before) &&
    isSameWire(sides, { before, after: before });
  if (!stays) return true;
  if (isSameBorder(sides, borders)) return sides.moves.byOldIp.has(ways.before.source);
  const [first] = ways.before.transfers;
  if (first === undefined || first.nextHop === first.packet.destination) return false;
  // The address that the machine sends to is still on the old link, although the replies take another.
  const { addresses = [] } = stateIn(sides.after.world, first.host).linkByName.get(first.link.name) ?? {};
  return (
    ways.after.transfers[0]?.link.name === first.link.name ||
    !addresses.some(({ ip }) => ip === ways.after.source)
  );
}

/** A single address. */
export function classOf(kind: AddressClass["kind"], sample: Ip): AddressClass {
  return { kind, sample, networks: [hostPrefix(sample)] };
}

/** The pods of a node; null if the model has none, or if the change replaces their network. */
export function findPods({ before, after }: ComparedSides, { index }: HostPair): AddressClass | null {
  const sample = somePodOf(before.world, stateIn(before.world, index));
  const stays = stateIn(after.world, index).host.addresses.some(
    (own) => sample !== null && hasRole(own.link, "pod-bridge") && contains(networkOf(own), sample),
  );
  if (sample === null || !(stays || podAt(after.world, stateIn(after.world, index), sample))) return null;
  return { kind: "pods", sample, networks: [prefix(sample, longestRoute(before.world, index, sample))] };
}

/** The addresses at which others reach a host now. */
function listAddresses({ before }: HostPair): readonly AddressClass[] {
  return distinctBy(ownAddresses(before).filter(isFlowTarget), ({ ip }) => ip).map(({ ip }) =>
    classOf("host", ip),
  );
}

function followAddress({ before, after, moves }: ComparedSides, address: Ip): Ip | null {
  if (!before.world.owners.has(address)) return address;
  const successor = moves.byOldIp.get(address)?.successors[0]?.find((each) => !before.world.owners.has(each));
  return successor ?? (after.world.owners.has(address) ? address : null);
}

function hasAddress(
  { world }: ComparedSides["before"],
  { host, link }: { readonly host: number; readonly link: NonNullable<Exchange["incoming"]> },
): boolean {
  return (
    stateIn(world, host)
      .linkByName.get(link)
      ?.addresses.some(({ scope }) => scope === "global") === true
  );
}

/** The destinations that others may reach at one host, or through it. */
interface HostTargets {
  readonly own: readonly AddressClass[];
  readonly routedFor: (others: AddressClass) => readonly AddressClass[];
}

/** Sources that the host reaches by the same next hop share their list, so not every pair of networks is looked up. */
function sortTargets(
  sides: ComparedSides,
  space: AddressSpace,
  host: HostPair,
  targets: readonly AddressClass[],
): HostTargets {
  const state = stateIn(sides.before.world, host.index);
  const isOwn = ({ sample }: AddressClass): boolean => state.ownAddresses.has(sample);
  const beyond = targets.filter((to) => to.kind !== "pods" && !isOwn(to));
  const lists = new Map<string, readonly AddressClass[]>();
  return {
    own: isDevice(host.before) ? [] : targets.filter(isOwn),
    routedFor: (others) => {
      const inward = routeTo(state, others.sample);
      // Only a forwarded port leads from the internet to a private address.
      const hidesPrivate = readRules(host.before).redirects && isPublicIp(others.sample);
      const routed = cached(lists, `${inward?.link} ${inward?.gateway} ${hidesPrivate}`, () =>
        beyond
          .filter(({ sample }) => !hidesPrivate || isPublicIp(sample))
          .filter(buildIsRouted(sides, host, inward)),
      );
      return space.joinFor(
        others,
        routed.filter((to) => to !== others),
      );
    },
  };
}

/** The packets of others to a changed host, and those that it routes for them. */
function* listEntering(
  sides: ComparedSides,
  { host, from }: { readonly host: HostPair; readonly from: AddressClass },
  { own, routedFor }: HostTargets,
  isOpen: (ends: PacketEnds) => boolean,
): Generator<PacketClass, void> {
  for (const to of own) {
    const origin = isOpen({ host, from, to }) ? fromOutside(sides, host, from, to.sample) : null;
    if (origin !== null) yield* sendTo(sides, origin, [to]);
  }
  const beyond = routedFor(from);
  const origin = beyond.length === 0 ? null : fromOutside(sides, host, from);
  if (origin === null) return;
  for (const to of beyond) if (isOpen({ host, from, to })) yield* sendTo(sides, origin, [to]);
}

/**
 * Whether a host may be the router between others and an address. Nodes forward for their pods and guests, and not between their NICs.
 * A host routes back into the same wire only if it has no default gateway there itself.
 */
function buildIsRouted(
  sides: ComparedSides,
  host: HostPair,
  inward: ReturnType<typeof routeTo>,
): (to: AddressClass) => boolean {
  const state = stateIn(sides.before.world, host.index);
  const link = inward?.link;
  if (!link || !state.linkByName.get(link)?.forwards) return () => false;
  const isNode = sides.networks.before.fleet?.hosts.find(({ id }) => id === host.id)?.role === "node";
  const hasNic = (name: typeof link): boolean => listExits(host.before, name).length > 0;
  const isUplink = host.before.routes.some((route) => isDefaultRoute(route) && route.link === link);
  return ({ sample }) => {
    const outward = routeTo(state, sample);
    if (!outward?.link) return true;
    if (isNode && hasNic(link) && hasNic(outward.link)) return false;
    return outward.link !== link || (!isUplink && outward.gateway !== inward.gateway);
  };
}
