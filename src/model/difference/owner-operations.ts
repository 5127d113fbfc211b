import {
  type Address,
  type AnnouncedAddress,
  addressKey,
  EMPTY_PART,
  FLANNEL_POD,
  type Host,
  isSameNode,
  isSameValue,
  type NodeMove,
  needsRestart,
  networkOf,
  type Operation,
  type OwnedPart,
  type OwnerResult,
  ownedPart,
  ownerOfAddress,
  type Route,
  settingKind,
  settingsBetween,
  viewOf,
} from "#model/index.js";
import { contains, IPV6 } from "#model/ip/index.js";
import { followsNextHop, isRoutedByCni } from "../owners/owner.js";
import { moveBehind } from "./move-behind.js";
import { isSamePart } from "./sameness.js";

/** Whether the owners of both hosts are known; otherwise everything counts as the host's own. */
export function areOwnersTold(host: Host, after: Host): boolean {
  return host.owners !== undefined && after.owners !== undefined;
}

/**
 * The operations that make a host's owned part match the target's: its software acts. If it announces a new address for this node, that
 * address must be the first on its link by then. Empty if the owned parts are the same.
 */
export function ownerOperations(host: Host, after: Host): readonly Operation[] {
  if (!areOwnersTold(host, after)) return [];
  const restarts = settingsOperations(host, after);
  if (restarts.length > 0) return restarts;
  const [held, expected] = [ownedPart(host), ownedPart(after)];
  const have = { ...held, routes: withLeaseOf(held.routes, expected.routes) };
  const lease = isSamePart(host, held, have) ? [] : [renewLease(host, have)];
  return [...lease, ...podNetworkOperations(host, after, have)];
}

/** The steps between two stages of a host whose setting changes, in either direction. */
function settingsOperations(host: Host, after: Host): readonly Operation[] {
  const ends = settingsBetween(host, after);
  if (ends === null) return [];
  const [stages = [], ipv6 = []] = viewPairs(host, after).map(([old, next]) =>
    settingKind(ends.to).difference(ends, ownedPart(old), desiredPart(old, next)),
  );
  const { service: unit = null, announced = null, flannelPod } = host.owners ?? {};
  const service = flannelPod && ends.to.kind === "backend" ? FLANNEL_POD : unit;
  // Only a family with a table has the last stage, in which the node hears from its peers.
  return (ipv6.length > stages.length ? ipv6 : stages).map(({ settings }, index, all): Operation => {
    const step = { from: all[index - 1]?.settings ?? ends.from, to: settings };
    const expected = (stages[index] ?? stages.at(-1))?.part ?? ownedPart(host);
    const part = (ipv6[index] ?? ipv6.at(-1))?.part;
    const second = part && { announced: host.owners?.ipv6?.announced ?? null, expected: part };
    return {
      kind: "owner-acts",
      service,
      isRestart: needsRestart(step),
      settings: step,
      announced,
      expected,
      ...(second && { ipv6: second }),
    };
  });
}

/** Both hosts in IPv4, and in IPv6 if the cluster uses it. */
function viewPairs(host: Host, after: Host): readonly (readonly [Host, Host])[] {
  const hasIpv6 = host.ipv6 && after.ipv6 && (host.owners?.ipv6 ?? after.owners?.ipv6);
  return hasIpv6
    ? [
        [host, after],
        [viewOf(host, IPV6), viewOf(after, IPV6)],
      ]
    : [[host, after]];
}

/** No cluster's service changes what routers advertise. */
function desiredPart(host: Host, after: Host): OwnedPart {
  const [held, desired] = [ownedPart(host), ownedPart(after)];
  if (!host.isIpv6View) return desired;
  const links = new Set([...held.links, ...desired.links].map(({ name }) => name));
  const isOfPods = ({ link }: Address | Route): boolean => link !== null && links.has(link);
  const isRouted = (route: Route): boolean =>
    isOfPods(route) || isRoutedByCni(route.destination, after.owners);
  return {
    ...desired,
    addresses: [...held.addresses.filter((each) => !isOfPods(each)), ...desired.addresses.filter(isOfPods)],
    routes: [...held.routes.filter((each) => !isRouted(each)), ...desired.routes.filter(isRouted)],
  };
}

/** The routes of a lease belong to the DHCP client alone, whichever software sets up the pod network. */
function withLeaseOf(routes: readonly Route[], others: readonly Route[]): readonly Route[] {
  const isLeased = ({ protocol }: Route): boolean => protocol === "dhcp";
  return [...routes.filter((route) => !isLeased(route)), ...others.filter(isLeased)];
}

function renewLease({ owners }: Host, expected: OwnedPart): Operation {
  const announced = owners?.announced ?? null;
  return { kind: "owner-acts", service: null, isRestart: false, isLease: true, announced, expected };
}

/** One action covers both families. */
function podNetworkOperations(host: Host, after: Host, have: OwnedPart): readonly Operation[] {
  const needs = viewPairs(host, after).map(([old, next]) =>
    findNeed(old, next, old === host ? have : ownedPart(old)),
  );
  const [first, second] = needs;
  if (first === undefined || needs.every(({ isMet }) => isMet)) return [];
  const isRestart = needs.some((need) => need.isRestart);
  const serversAt = after.owners?.serversAt;
  const keepsNode = viewPairs(host, after).every(([old, next]) => isSameNode(old, next));
  return [
    ...(isRestart || needs.some(({ isTold }) => !isTold) ? needs.flatMap(({ reorder }) => reorder()) : []),
    {
      kind: "owner-acts",
      service: after.owners?.flannelPod && keepsNode ? FLANNEL_POD : (after.owners?.service ?? null),
      isRestart,
      ...first.result,
      ...(second && { ipv6: second.result }),
      ...(serversAt && serversAt !== host.owners?.serversAt && { serversAt }),
    },
  ];
}

/** What one family needs of the software. */
interface Need {
  readonly isMet: boolean;
  /** It announces the same address on the same interface. */
  readonly isTold: boolean;
  readonly isRestart: boolean;
  readonly result: OwnerResult;
  /** What must precede a restart or a move, whichever family needs it. */
  readonly reorder: () => readonly Operation[];
}

function findNeed(host: Host, after: Host, have: OwnedPart): Need {
  const [announced, expected] = [after.owners?.announced ?? null, desiredPart(host, after)];
  const isTold = isSameValue(host.owners?.announced ?? null, announced) && isSameNode(host, after);
  const [held, wanted] = host.isIpv6View
    ? [withoutKernelEntries(have), withoutKernelEntries(expected)]
    : [withoutLocalRoutes(have), withoutLocalRoutes(expected)];
  const isMet = isTold && isSamePart(host, held, wanted);
  const ends = ({ links, addresses }: OwnedPart): OwnedPart => ({ ...EMPTY_PART, links, addresses });
  const [oldIp, newIp] = [host.owners?.nodeIp, after.owners?.nodeIp];
  const move = oldIp === undefined || newIp === undefined || oldIp === newIp ? null : { oldIp, newIp };
  return {
    isMet,
    isTold,
    isRestart: !isMet && (!(isTold || findsLink(host, after)) || !isSamePart(host, ends(held), ends(wanted))),
    result: { announced, expected, ...(move && { nodeIp: move.newIp }) },
    reorder: () => [
      ...(announced === null ? [] : putFirst(host, announced, after.addresses)),
      ...(move === null ? [] : putNodeFirst(host, move, announced)),
    ],
  };
}

/** Whether the pod network keeps its address, and finds the interface by itself. */
function findsLink(host: Host, after: Host): boolean {
  const toPods = [...host.routes, ...after.routes].filter(
    ({ destination, gateway }) => gateway !== null && isRoutedByCni(destination, host.owners),
  );
  const isKept = host.owners?.announced?.ip === after.owners?.announced?.ip && isSameNode(host, after);
  return isKept && toPods.length > 0 && toPods.every(followsNextHop);
}

/** The kernel's route to a virtual address names the primary address of its subnet, and follows that by itself. */
function withoutLocalRoutes(part: OwnedPart): OwnedPart {
  const isLocal = ({ type, destination }: Route): boolean =>
    type === "local" && part.addresses.some(({ ip }) => ip === destination.address);
  return part.routes.some(isLocal)
    ? { ...part, routes: part.routes.filter((route) => !isLocal(route)) }
    : part;
}

/** Link-local addresses follow from MAC addresses, which files do not give. */
function withoutKernelEntries(part: OwnedPart): OwnedPart {
  return {
    ...part,
    addresses: part.addresses.filter(({ origin }) => origin !== "kernel"),
    routes: part.routes.filter(({ protocol }) => protocol !== "kernel"),
  };
}

/**
 * If a node address is the first on its link, its successor takes that place before the restart: canal, Calico and a kubelet with no
 * configured address use the first. On a link whose address flannel announces, flannel determines the order.
 */
export function putNodeFirst(
  host: Host,
  { oldIp, newIp }: NodeMove,
  announced: AnnouncedAddress | null,
): readonly Operation[] {
  const link = host.addresses.find(({ ip }) => ip === newIp)?.link;
  if (link === undefined || link === announced?.link) return [];
  const first = host.addresses.find((address) => address.link === link && address.scope === "global");
  return first?.ip === oldIp ? putFirst(host, { link, ip: newIp }) : [];
}

/**
 * Each address before it is moved after it. The kernel then promotes a secondary address of the same network; those that are secondary
 * in `wanted` are moved too, so that the primary is the same again. IPv6 lists the newest first, so the address itself is added again.
 */
function putFirst(
  host: Host,
  { link, ip }: AnnouncedAddress,
  desired: readonly Address[] = [],
): readonly Operation[] {
  const onLink = host.addresses.filter((address) => address.link === link && address.scope === "global");
  const place = onLink.findIndex((address) => address.ip === ip);
  if (host.isIpv6View)
    return place > 0
      ? moveBehind(
          host,
          onLink.filter((each) => each.ip === ip && !each.origin && !each.dad),
        )
      : [];
  const ahead = onLink.slice(0, Math.max(0, place));
  const secondaries = new Set(desired.filter(({ isSecondary }) => isSecondary).map(addressKey));
  const staying = new Set(desired.map(addressKey));
  // The primary is the source of connections to etcd's peers that have not moved yet, and only it is in the certificates.
  const wouldMisleadEtcd = (address: Address): boolean =>
    host.etcdPeer !== undefined &&
    address.isSecondary &&
    !staying.has(addressKey(address)) &&
    ownerOfAddress(address, host) === null;
  const promoted = onLink
    .slice(place + 1)
    .filter((address) => secondaries.has(addressKey(address)) || wouldMisleadEtcd(address))
    .filter((address) =>
      ahead.some((other) => contains(networkOf(other), address.ip) && !contains(networkOf(other), ip)),
    );
  return moveBehind(host, [...ahead, ...promoted]);
}
