import type { StatedRouter } from "#formats/change/index.js";
import {
  type FleetSegment,
  type Issue,
  type LinkName,
  linkName,
  mostFrequent,
  type SegmentId,
} from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import { findPlug, indexSockets, plugText } from "#simulate/boot/index.js";
import { aimedRoutes, type HostAim, isDynamic, isInSubnet } from "./host-aim.js";
import { mistake } from "./messages.js";

/** Where a router is heard by the hosts that send to it. */
export interface RouterPlace {
  readonly segment: SegmentId;
  /** The link of the router that is plugged in there. */
  readonly port: LinkName;
  /** The VLAN whose frames are for it, or null for those without a tag. */
  readonly vlan: number | null;
  /** Of its address. */
  readonly length: number;
}

/** The segment and the network of most of the hosts that send to a router once the change is made; or why it has no place. */
export function findPlace(
  router: StatedRouter,
  segments: readonly FleetSegment[],
  aims: readonly HostAim[],
): RouterPlace | Issue {
  const senders = aims.flatMap((aim) => linksTo(router.ip, aim).map((link) => ({ aim, link })));
  if (senders.length === 0) return mistake.unusedRouter(router, nextHops(aims));
  const length =
    router.length ?? mostFrequent(senders.flatMap(({ aim, link }) => lengthAt(router.ip, aim, link) ?? []));
  if (length === null) return mistake.noNetwork(router);
  const sockets = indexSockets(segments);
  const plugs = senders.flatMap(({ aim, link }) => findPlug(aim.booted, link, sockets) ?? []);
  const text = mostFrequent(plugs.map(plugText));
  const plug = plugs.find((each) => plugText(each) === text);
  return plug === undefined ? mistake.noWiring(router) : { ...plug, port: linkName("lan"), length };
}

function linksTo(ip: IPv4, aim: HostAim): readonly LinkName[] {
  // Routes that come with a lease are in no file.
  const ways = [...aimedRoutes(aim), ...aim.booted.routes.filter(({ link }) => isDynamic(aim, link))];
  return [...new Set(ways.flatMap(({ gateway, link }) => (gateway === ip && link !== null ? [link] : [])))];
}

function nextHops(aims: readonly HostAim[]): readonly IPv4[] {
  return [...new Set(aims.flatMap(aimedRoutes).flatMap(({ gateway }) => gateway ?? []))];
}

function lengthAt(ip: IPv4, aim: HostAim, link: LinkName): number | undefined {
  return [...aim.addresses, ...aim.booted.addresses].find((own) => own.link === link && isInSubnet(own, ip))
    ?.length;
}
