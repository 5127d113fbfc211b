import type { StatedRouter } from "#formats/change/index.js";
import {
  type FleetSegment,
  type Host,
  type Issue,
  type LinkName,
  linkName,
  mostFrequent,
  type SegmentId,
} from "#model/index.js";
import { contains, type IPv4 } from "#model/ip/index.js";
import { findPlug, indexSockets, plugText } from "#simulate/boot/index.js";
import type { HostAim } from "./host-aim.js";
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

/** A link by which a host sends to the router. */
interface Sender {
  readonly aim: HostAim;
  readonly link: LinkName;
}

/** The segment and the network of most of the hosts that send to a router once the change is made; or why it has no place. */
export function findPlace(
  router: StatedRouter,
  segments: readonly FleetSegment[],
  aims: readonly HostAim[],
): RouterPlace | Issue {
  const senders = aims.flatMap((aim) => linksTo(router.ip, aim).map((link) => ({ aim, link })));
  if (senders.length === 0) return mistake.unusedRouter(router, nextHops(aims));
  const length = router.length ?? mostFrequent(senders.flatMap((sender) => lengthAt(router.ip, sender)));
  if (length === null) return mistake.noNetwork(router);
  const sockets = indexSockets(segments);
  const plugs = senders.flatMap(({ aim, link }) => findPlug(aim.booted, link, sockets) ?? []);
  const text = mostFrequent(plugs.map(plugText));
  const plug = plugs.find((each) => plugText(each) === text);
  return plug === undefined ? mistake.noWiring(router) : { ...plug, port: linkName("lan"), length };
}

function linksTo(ip: IPv4, aim: HostAim): readonly LinkName[] {
  const ways = [...aim.defaults, ...aim.routes.map(({ route }) => route), ...leased(aim)];
  return [...new Set(ways.flatMap(({ gateway, link }) => (gateway === ip && link !== null ? [link] : [])))];
}

function nextHops(aims: readonly HostAim[]): readonly IPv4[] {
  const ways = aims.flatMap((aim) => [...aim.defaults, ...aim.routes.map(({ route }) => route)]);
  return [...new Set(ways.flatMap(({ gateway }) => gateway ?? []))];
}

/** Routes that come with a lease stand in no file. */
function leased({ booted, configuration }: HostAim): Host["routes"] {
  const dynamic = new Set(configuration.dynamicLinks.map(({ link }) => link));
  return booted.routes.filter(({ link }) => link !== null && dynamic.has(link));
}

function lengthAt(ip: IPv4, { aim, link }: Sender): readonly number[] {
  const near = [...aim.addresses, ...aim.booted.addresses]
    .filter((own) => own.link === link && contains({ address: own.ip, length: own.length }, ip))
    .map(({ length }) => length);
  return near.slice(0, 1);
}
