import {
  type Address,
  type AnnouncedAddress,
  addressKey,
  EMPTY_PART,
  type Host,
  isSameNode,
  isSameValue,
  type NodeMove,
  needsRestart,
  networkOf,
  type Operation,
  type OwnedPart,
  ownedPart,
  type Route,
  settingKind,
  settingsBetween,
} from "#model/index.js";
import { contains } from "#model/ip/index.js";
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
  return [...lease, ...podNetworkOperations(host, after, { have, expected })];
}

/** The steps between two stages of a host whose setting changes, in either direction. */
function settingsOperations(host: Host, after: Host): readonly Operation[] {
  const ends = settingsBetween(host, after);
  if (ends === null) return [];
  const stages = settingKind(ends.to).difference(ends, ownedPart(host), ownedPart(after));
  const { service = null, announced = null } = host.owners ?? {};
  return stages.map(({ settings, part }, index): Operation => {
    const step = { from: stages[index - 1]?.settings ?? ends.from, to: settings };
    const isRestart = needsRestart(step);
    return { kind: "owner-acts", service, isRestart, settings: step, announced, expected: part };
  });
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

function podNetworkOperations(
  host: Host,
  after: Host,
  { have, expected }: { readonly have: OwnedPart; readonly expected: OwnedPart },
): readonly Operation[] {
  const announced = after.owners?.announced ?? null;
  const isTold = isSameValue(host.owners?.announced ?? null, announced) && isSameNode(host, after);
  if (isTold && isSamePart(host, have, expected)) return [];
  const ends = ({ links, addresses }: OwnedPart): OwnedPart => ({ ...EMPTY_PART, links, addresses });
  const isRestart = !isTold || !isSamePart(host, ends(have), ends(expected));
  const serversAt = after.owners?.serversAt;
  const acts = {
    kind: "owner-acts",
    service: after.owners?.service ?? null,
    isRestart,
    announced,
    expected,
    ...(serversAt && serversAt !== host.owners?.serversAt && { serversAt }),
  } as const;
  const first = isRestart && announced !== null ? putFirst(host, announced, after.addresses) : [];
  const [oldIp, nodeIp] = [host.owners?.nodeIp, after.owners?.nodeIp];
  if (oldIp === undefined || nodeIp === undefined || oldIp === nodeIp) return [...first, acts];
  return [...first, ...putNodeFirst(host, { oldIp, newIp: nodeIp }, announced), { ...acts, nodeIp }];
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
 * in `wanted` are moved too, so that the primary is the same again.
 */
function putFirst(
  host: Host,
  { link, ip }: AnnouncedAddress,
  desired: readonly Address[] = [],
): readonly Operation[] {
  const onLink = host.addresses.filter((address) => address.link === link && address.scope === "global");
  const place = onLink.findIndex((address) => address.ip === ip);
  const ahead = onLink.slice(0, Math.max(0, place));
  const secondaries = new Set(desired.filter(({ isSecondary }) => isSecondary).map(addressKey));
  const promoted = onLink
    .slice(place + 1)
    .filter((address) => secondaries.has(addressKey(address)))
    .filter((address) =>
      ahead.some((other) => contains(networkOf(other), address.ip) && !contains(networkOf(other), ip)),
    );
  return moveBehind(host, [...ahead, ...promoted]);
}
