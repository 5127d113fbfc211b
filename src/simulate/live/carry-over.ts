import { findOrderedDifference } from "#model/difference/index.js";
import {
  type Address,
  addressText,
  applyOperation,
  areOverlaysSame,
  cached,
  changeViews,
  err,
  familyOfHost,
  groupBy,
  type Host,
  type HostId,
  type Issue,
  isSameAddress,
  isSameWay,
  isUnread,
  leasedPart,
  type Neighbour,
  type Operation,
  ok,
  operationIn,
  type Refusal,
  type Result,
  type Route,
  type Snapshot,
  viewOf,
  withNicsOf,
  withoutAutomatic,
} from "#model/index.js";
import { FAMILIES, IPV6, type Ip } from "#model/ip/index.js";
import { findAdvertisedTwins, findLostIpv6, followLeases } from "./carry-ipv6.js";
import { type BootedEnds, endsIn, findUnlisted, keepAttributes, withPortsDown } from "./carry-links.js";
import { followNextHops, keepRouteAttributes, withLiveBroadcast } from "./carry-routes.js";
import { findDrift } from "./drift.js";
import { followOwners, putAnnouncedFirst, withRemadeLinks } from "./follow-owners.js";
import { raiseGuestPorts } from "./guest-mtus.js";
import { trunkGuestPorts } from "./guest-vlans.js";
import { isSet } from "./lacking.js";

/** Live state with a change of files applied. */
export interface CarriedChange {
  readonly hosts: ReadonlyMap<HostId, Host>;
  /** Hosts whose current state does not allow the change. They are left unchanged. */
  readonly conflicts: readonly Conflict[];
  /** Hosts on which the change deletes an interface with dependants that no file lists. */
  readonly cutOff: readonly Conflict[];
}

/** How a host differs from its files in the very part that changes. */
export interface Conflict {
  readonly host: HostId;
  readonly reasons: readonly string[];
  /** The host has not drifted: the reasons are new routes that it already has from a router. */
  readonly isAdvertised?: true;
}

/** Both ends of a change after cold boots, and how to describe an operation. */
export interface FileChange {
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly describe: (operation: Operation) => string;
  /** Software could not set up its part of the network with the new files. Its state is kept, and the files get a finding. */
  readonly isOverlayLost?: boolean;
  /** Live state with the protocols that its routes had before `claimStated`. */
  readonly collected?: Snapshot;
}

/**
 * Applies the difference between the two cold boots to each live host. State that is not in the files is kept. If a fact that changes
 * differs between host and files, the intended value is unknown, which is a conflict.
 */
export function carryOver(live: Snapshot, change: FileChange): CarriedChange {
  const { before, after, describe, isOverlayLost = false, collected = live } = change;
  const hosts = new Map(live.hosts);
  const conflicts: Conflict[] = [];
  const cutOff: Conflict[] = [];
  for (const host of live.hosts.values()) {
    const [was, is] = [before.hosts.get(host.id), after.hosts.get(host.id)];
    if (was === undefined || is === undefined) continue;
    const carried = carryHost(host, {
      was: withNicsOf(was, is),
      is: withNicsOf(is, was),
      describe,
      isOverlayLost,
      leased: (collected.hosts.get(host.id) ?? host).routes.filter(({ protocol }) => protocol === "dhcp"),
    });
    const advertised = carried.ok ? [] : findAdvertisedTwins(host, { was, is });
    if (carried.ok) hosts.set(host.id, carried.value);
    else if (advertised.length > 0)
      conflicts.push({ host: host.id, reasons: advertised, isAdvertised: true });
    else conflicts.push({ host: host.id, reasons: carried.error });
    const reasons = [
      ...findUnlisted(host, { was, is }),
      ...(carried.ok ? findLostIpv6(host, carried.value, was) : []),
    ];
    if (reasons.length > 0) cutOff.push({ host: host.id, reasons });
  }
  return { hosts, conflicts, cutOff };
}

interface HostChange extends BootedEnds {
  readonly describe: (operation: Operation) => string;
  readonly isOverlayLost: boolean;
  readonly leased: readonly Route[];
}

function carryHost(live: Host, change: HostChange): Result<Host, readonly string[]> {
  const { was, is, describe, isOverlayLost } = change;
  const difference = findOrderedDifference(was, is);
  if (difference.kind === "not-found")
    return err([
      `cannot find commands that turn its current config into the new one: ${difference.remaining[0] ?? ""}`,
    ]);
  if (difference.operations.length === 0) return ok(changeViews(live, (view) => leaveAlone(view, change)));
  if (isUnread(live)) return err(["its state was not collected"]);
  const drift = FAMILIES.flatMap((family) => findDrift(viewOf(live, family), endsIn(change, family)));
  if (drift.length > 0) return err(drift);
  // State that software manages itself, and the address order that it needs, differ between a live host and a boot.
  const isForOwner = difference.operations.some((each) => each.kind === "owner-acts" && each.isRestart);
  // Files suggest an etcd member on every server. Only the host shows that etcd is external.
  const hasNoMember = live.etcdPeer === undefined && live.components?.every(({ name }) => name !== "etcd");
  const endsSecondary = (address: Address): boolean =>
    is.addresses.some((own) => own.isSecondary && isSameAddress(own, address));
  const own = difference.operations.filter(
    (each) =>
      each.kind !== "owner-acts" &&
      !(isForOwner && each.kind === "address-last" && !endsSecondary(each.address)) &&
      !(hasNoMember && each.kind === "etcd-peer"),
  );
  const carried = carryOut(
    live,
    withPortsDown(own, live, is).map((each) => withLiveBroadcast(each, live, was)),
  );
  const refused = carried.refused.filter((one) => !isSettled(carried.host, one));
  if (refused.length > 0)
    return err(
      refused.map(({ operation, refusal }) => `\`${describe(operation)}\`: ${refusal.kernelMessage}`),
    );
  const { host } = carryOut(
    isOverlayLost ? carried.host : withRemadeLinks(carried.host, live, is),
    [raiseGuestPorts, trunkGuestPorts].flatMap((follow) => follow(live, { was, is })),
  );
  const restored = changeViews(host, (view) => restore(view, viewOf(live, familyOfHost(view)), change, own));
  const whole = isForOwner ? carryOut(restored, putAnnouncedFirst(restored, is)).host : restored;
  return ok(
    changeViews(whole, (view) => {
      const ends = endsIn(change, familyOfHost(view));
      const isKept = isOverlayLost || (view.isIpv6View && !is.owners?.ipv6 && !was.owners?.ipv6);
      return withNews(isKept ? view : followOwners(view, ends), findNews(view, ends));
    }),
  );
}

/** One family of a host that needs no command. */
function leaveAlone(view: Host, change: HostChange): Host {
  const ends = endsIn(change, familyOfHost(view));
  const hearsNothing =
    change.isOverlayLost || isUnread(view) || areOverlaysSame(ends.was.overlay, ends.is.overlay);
  const followed = followLeases(hearsNothing ? view : followOwners(view, ends), view, ends);
  return withNews(followed, findNews(view, ends));
}

/** Undoes in one family what the commands did beyond the files' difference. */
function restore(view: Host, live: Host, change: HostChange, all: readonly Operation[]): Host {
  const family = familyOfHost(view);
  const ran = all.flatMap((each) => operationIn(each, family) ?? []);
  if (ran.length === 0) return followLeases(view, live, endsIn(change, family));
  const { was, is } = endsIn(change, family);
  const leased = followLeases(keepAttributes(view, live, { was, is }), live, { was, is });
  const follow = (host: Host): Host => followNextHops(host, leased);
  const ends = { was, is: withoutAutomatic(is) };
  const restored = bringBack(follow(leased), follow(withoutAutomatic(live)), ends, ran);
  return keepRouteAttributes(restored, live, was, [...change.leased, ...leasedPart(live).routes]);
}

function withNews(host: Host, news: Partial<Host>): Host {
  return Object.keys(news).length === 0 ? host : { ...host, ...news };
}

/** What the new files change about a host, apart from kernel state. */
function findNews(live: Host, { was, is }: BootedEnds): Partial<Host> {
  const unknown = newlyUnknown(was, is).filter((issue) => !live.unmodelled.includes(issue));
  const reserved = (is.reserved ?? []).filter(
    ({ message }) => !was.reserved?.some((old) => old.message === message),
  );
  const { routeros } = is;
  return {
    ...(unknown.length > 0 && { unmodelled: [...live.unmodelled, ...unknown] }),
    ...(reserved.length > 0 && { reserved }),
    ...(routeros && JSON.stringify(routeros) !== JSON.stringify(was.routeros) && { routeros }),
  };
}

/** Unknowns that the new files introduce, such as a DHCP address. */
function newlyUnknown(was: Host, is: Host): readonly Issue[] {
  const keyOf = ({ code, message, lease }: Issue): string =>
    JSON.stringify([code, message, lease?.routes.filter(({ destination }) => destination.length === 0)]);
  const known = new Set(was.unmodelled.map(keyOf));
  return is.unmodelled.filter((issue) => !known.has(keyOf(issue)));
}

interface Refused {
  readonly operation: Operation;
  readonly refusal: Refusal;
}

/** Runs operations in order. One that the kernel refuses is retried after the others. */
export function carryOut(
  start: Host,
  operations: readonly Operation[],
): { readonly host: Host; readonly refused: readonly Refused[] } {
  let host = start;
  let waiting = operations;
  for (;;) {
    const refused: Refused[] = [];
    for (const operation of waiting) {
      const applied = applyOperation(host, operation);
      if (applied.ok) host = applied.value;
      else refused.push({ operation, refusal: applied.error });
    }
    if (refused.length === 0 || refused.length === waiting.length) return { host, refused };
    waiting = refused.map(({ operation }) => operation);
  }
}

/** Whether the item to remove is already gone, or the item to add already exists. */
function isSettled(host: Host, { operation, refusal }: Refused): boolean {
  if (operation.kind === "ipv6")
    return isSettled(viewOf(host, IPV6), { operation: operation.operation, refusal });
  if (refusal.kind.startsWith("no-such-")) return /-delete$/.test(operation.kind);
  switch (operation.kind) {
    case "address-add":
      return host.addresses.some((one) => isSameAddress(one, operation.address));
    case "route-add":
    case "route-append":
      return host.routes.some((one) => isSameWay(one, operation.route));
    case "rule-add":
      return refusal.kind === "rule-exists";
    default:
      return false;
  }
}

/**
 * Deleting a primary address also deletes the others in its network, and deleting an address deletes the routes that prefer it as their
 * source. This restores them, unless they belong only to the old files.
 */
function bringBack(host: Host, live: Host, { was, is }: BootedEnds, ran: readonly Operation[]): Host {
  const [known, held] = [was, host].map(({ addresses }) => new Set(addresses.map(addressText)));
  const isNew = (address: Address): boolean =>
    known?.has(addressText(address)) === false && held?.has(addressText(address)) === false;
  const byAddress = new Map<Host, ReadonlyMap<Ip, readonly Route[]>>();
  const has = (holder: Host, route: Route): boolean =>
    cached(byAddress, holder, ({ routes }) => groupBy(routes, ({ destination }) => destination.address))
      .get(route.destination.address)
      ?.some((one) => isSameWay(one, route)) === true;
  const isLost = (route: Route): boolean => isSet(route) && !has(host, route);
  const added = ran.flatMap((each) => ("route" in each && each.kind !== "route-delete" ? each.route : []));
  const lost = [
    ...added.filter((route) => isLost(route) && has(is, route) && !has(was, route)),
    ...live.routes.filter((route) => isLost(route) && !has(was, route)),
    ...is.routes.filter((route) => isLost(route) && has(live, route) && has(was, route)),
  ];
  return carryOut(host, [
    ...live.addresses.filter(isNew).map((address) => ({ kind: "address-add", address }) as const),
    ...is.addresses.filter(isNew).map((address) => ({ kind: "address-add", address }) as const),
    ...lost.map((route) => ({ kind: "route-append", route }) as const),
    ...lostNeighbours(host, live, was).map(
      (neighbour) => ({ kind: "neighbour-replace", neighbour }) as const,
    ),
  ]).host;
}

/** Permanent entries go when their interface goes down or changes its MAC address. */
function lostNeighbours(host: Host, live: Host, was: Host): readonly Neighbour[] {
  if (host.neighbours === live.neighbours) return [];
  const keyOf = ({ link, ip, isProxy }: Neighbour): string => `${link} ${ip} ${isProxy}`;
  const known = new Set([...host.neighbours, ...was.neighbours].map(keyOf));
  return live.neighbours.filter(
    (entry) => (entry.isProxy || entry.state === "permanent") && !known.has(keyOf(entry)),
  );
}
