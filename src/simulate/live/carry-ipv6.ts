import {
  addressText,
  compareRoutes,
  EMPTY_IPV6,
  type Host,
  IPV6_NOT_READ,
  isDevice,
  isIpv6Read,
  isSameAddress,
  isSameWay,
  type LinkName,
  leasedPart,
  leasesOf,
  linkOf,
  mapHosts,
  ownerOfLink,
  type Route,
  routeText,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import type { BootedEnds } from "./carry-links.js";

/** Takes from the files what a snapshot lacks of a host's IPv6, so that their commands can be planned. It still counts as not read. */
export function fillIpv6(live: Snapshot, booted: Snapshot): Snapshot {
  return mapHosts(live, (host) => {
    const stated = booted.hosts.get(host.id)?.ipv6;
    if (stated === undefined || isIpv6Read(host)) return host;
    if (isDevice(host)) return { ...host, ipv6: stated };
    const exists = ({ link }: OnLink): boolean => link === null || linkOf(host, link) !== null;
    const addresses = host.ipv6?.addresses ?? stated.addresses.filter(exists);
    const routes = host.ipv6?.routes.length ? host.ipv6.routes : stated.routes.filter(exists);
    const { rules, sysctls } = stated;
    return {
      ...host,
      ipv6: { ...EMPTY_IPV6, addresses, routes, rules, sysctls, unmodelled: [IPV6_NOT_READ] },
    };
  });
}

interface OnLink {
  readonly link: LinkName | null;
}

/**
 * A changed view once the routers have had their say. An interface that was down or recreated gets its leases again, and one that no
 * longer takes advertisements loses them.
 */
export function followLeases(view: Host, live: Host, { was, is }: BootedEnds): Host {
  const leased = leasedPart(live);
  if (leased.addresses.length + leased.routes.length === 0) return view;
  const lasts = ({ link }: OnLink): boolean => {
    if (link === null) return true;
    const [had, has] = [was, is].map((end) => leasesOf(end).some((lease) => lease.link === link));
    return isStillUsable(view, live, link) && (has === true || !had);
  };
  const held = leasedPart(view);
  const ended = new Set([...held.addresses, ...held.routes].filter((row) => !lasts(row)));
  const returns = (row: OnLink): boolean => view.links !== live.links && lasts(row);
  const addresses = leased.addresses.filter(
    (one) => returns(one) && !view.addresses.some((own) => isSameAddress(own, one)),
  );
  const routes = leased.routes.filter(
    (one) => returns(one) && !view.routes.some((own) => isSameWay(own, one)),
  );
  if (ended.size + addresses.length + routes.length === 0) return view;
  return {
    ...view,
    addresses: [...addresses, ...view.addresses.filter((one) => !ended.has(one))],
    routes: [...view.routes.filter((one) => !ended.has(one)), ...routes].sort(compareRoutes),
  };
}

function isStillUsable(host: Host, live: Host, name: LinkName): boolean {
  const [old, now] = [linkOf(live, name), linkOf(host, name)];
  return now !== null && now.isUp === old?.isUp && now.master === old.master && now.mtu >= IPV6.minMtu;
}

/**
 * The advertised routes that a change states again. The kernel holds only one of the two, and no rollback could restore the advertised one.
 * With the static one it also ignores that router's prefixes; net/ipv6/ndisc.c, ndisc_router_discovery.
 */
export function findAdvertisedTwins(live: Host, { was, is }: BootedEnds): readonly string[] {
  const states = ({ ipv6 }: Host, route: Route): boolean =>
    ipv6?.routes.some((own) => own.protocol !== "ra" && isSameWay(own, route)) === true;
  return (live.ipv6?.routes ?? [])
    .filter((route) => route.protocol === "ra" && states(is, route) && !states(was, route))
    .map((route) => `\`${routeText(route)}\``);
}

/** The static IPv6 addresses that are in no file, and that a change takes away. A single one may be virtual: its holder sets it again. */
export function findLostIpv6(live: Host, target: Host, was: Host): readonly string[] {
  if (target.links === live.links) return [];
  const stated = new Set(was.ipv6?.addresses.map(({ ip }) => ip));
  const kept = new Set(target.ipv6?.addresses.map(addressText));
  return viewOf(live, IPV6).addresses.flatMap((address) => {
    const { ip, length, link, origin, scope } = address;
    const old = linkOf(live, link);
    if (origin || scope !== "global" || length === 128 || stated.has(ip) || !old || ownerOfLink(old))
      return [];
    const isLeft = linkOf(target, link)?.master !== old.master;
    const isMoved = target.ipv6?.addresses.some((own) => own.ip === ip && own.link !== link);
    return (isLeft || !kept.has(addressText(address))) && !isMoved
      ? `the change would remove \`${ip}/${length}\` from \`${link}\`, and no command restores it`
      : [];
  });
}
