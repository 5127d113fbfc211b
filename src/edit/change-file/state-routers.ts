import type { StatedRouter } from "#formats/change/index.js";
import {
  type DeviceFacts,
  type DeviceLink,
  type DeviceRoute,
  type Fleet,
  type FleetHost,
  type FleetSegment,
  findPlug,
  type HostId,
  hostId,
  type Issue,
  indexSockets,
  type LinkName,
  linkName,
  mostFrequent,
  plugText,
  type Segment,
  type SegmentId,
} from "#model/index.js";
import { type Family, familyOf, formatIp, type Ip, isOnEveryLink, samePrefix } from "#model/ip/index.js";
import { aimedRoutes, type HostAim, isDynamic, isInSubnet, leasedAddresses } from "./host-aim.js";
import { mistake, note } from "./messages.js";

/** The fleet before and after a change, with the routers that the change file declares. */
export interface StatedFleets {
  readonly before: Fleet;
  readonly after: Fleet;
  readonly issues: readonly Issue[];
}

/** Where the routers of a change file belong. */
export interface RouterSurroundings {
  /** The current fleet, and the fleet with the change applied to its devices. */
  readonly before: Fleet;
  readonly after: Fleet;
  /** The desired configuration of each host. */
  readonly aims: readonly HostAim[];
  /** Which hosts share a segment, if the fleet file does not specify it. */
  readonly wiring: readonly Segment[];
}

/**
 * Adds the routers declared in a change file to the current and desired fleet, as device facts: a router forwards the same before and
 * after. A router already in the fleet gets its missing routes; any other is added as a device next to the hosts that route through it.
 */
export function stateRouters(routers: readonly StatedRouter[], given: RouterSurroundings): StatedFleets {
  if (routers.length === 0) return { ...given, issues: [] };
  let [before, after] = [withWiring(given.before, given), withWiring(given.after, given)];
  const issues: Issue[] = [];
  for (const router of routers) {
    const owner = findOwner(router, after, given.aims);
    const add = owner === null ? place(router, before, given.aims) : settleOwner(router, owner);
    if ("code" in add) issues.push(add);
    else [before, after] = [add(before), add(after)];
  }
  const said = routers.map(note.statedRouter);
  const assume = (fleet: Fleet): Fleet => ({ ...fleet, assumptions: [...fleet.assumptions, ...said] });
  return { before: assume(before), after: assume(after), issues };
}

function withWiring(fleet: Fleet, { wiring }: RouterSurroundings): Fleet {
  if (fleet.segments.length > 0) return fleet;
  const source = { file: "", line: 1, column: 1 };
  return { ...fleet, segments: wiring.map(({ id, ports }) => ({ id, ports, mtu: null, source })) };
}

/** Adds a router to a fleet. */
type AddRouter = (fleet: Fleet) => Fleet;

function findOwner({ ip }: StatedRouter, after: Fleet, aims: readonly HostAim[]): FleetHost | null {
  const isOwn = (aim: HostAim): boolean =>
    [...aim.addresses, ...(aim.host.device === undefined ? aim.booted.addresses : [])].some(
      (address) => address.ip === ip,
    );
  const owner = aims.find(isOwn)?.host.id;
  return after.hosts.find(({ id }) => id === owner) ?? null;
}

function settleOwner(router: StatedRouter, { id, device }: FleetHost): AddRouter | Issue {
  if (device === undefined) return mistake.ownFiles(router, id);
  const other = router.forwards.find(({ destination, gateway }) =>
    device.routes.some(
      (route) => samePrefix(route.destination, destination) && gateway !== null && route.gateway !== gateway,
    ),
  );
  if (other !== undefined) return mistake.otherNextHop(router, other.destination, id);
  return (fleet) => ({
    ...fleet,
    hosts: fleet.hosts.map((host) =>
      host.id === id && host.device !== undefined
        ? { ...host, device: withRoutes(host.device, router) }
        : host,
    ),
  });
}

function place(router: StatedRouter, before: Fleet, aims: readonly HostAim[]): AddRouter | Issue {
  const found = findPlace(router, before.segments, aims);
  if ("code" in found) return found;
  const id = freeName(router, before);
  const added: FleetHost = {
    id,
    role: "router",
    os: "other",
    ssh: null,
    configuration: [],
    macs: new Map(),
    sysctls: new Map(),
    device: routerFacts(router, found),
    source: router.source,
  };
  return (fleet) => plugIn({ ...fleet, hosts: [...fleet.hosts, added] }, id, found);
}

function freeName({ ip }: StatedRouter, { hosts }: Fleet): HostId {
  const taken = new Set<string>(hosts.map(({ id }) => id));
  let name = `router-${formatIp(ip).replaceAll(":", "-")}`;
  while (taken.has(name)) name = `${name}-stated`;
  return hostId(name);
}

function plugIn(fleet: Fleet, host: HostId, { segment, port }: RouterPlace): Fleet {
  const segments = fleet.segments.map((each) =>
    each.id === segment ? { ...each, ports: [...each.ports, { host, link: port }] } : each,
  );
  return { ...fleet, segments };
}

/** Converts a router whose forwarding a change file declares into device facts. */
function routerFacts(router: StatedRouter, { port, vlan, length }: RouterPlace): DeviceFacts {
  const { ip, source, answers } = router;
  const own = { addresses: [{ ip, length }], source };
  const links: readonly DeviceLink[] =
    vlan === null
      ? [{ name: port, ...own }]
      : [
          { name: port, addresses: [], source },
          { name: linkName(`${port}.${vlan}`), ...own, vlan: { id: vlan, lower: port } },
        ];
  return withRoutes({ links, routes: [], forwards: true, answers, isStatedByChange: true }, router);
}

/** Adds the declared routes to a device's existing ones; traffic with no next hop in the fleet leaves through a separate link. */
function withRoutes(device: DeviceFacts, { forwards, source }: StatedRouter): DeviceFacts {
  const out = freeLink(device.links);
  const isThere = ({ destination }: StatedRouter["forwards"][number]): boolean =>
    device.routes.some((route) => samePrefix(route.destination, destination));
  const missing = forwards.filter((network) => !isThere(network));
  const routes = missing.map(({ destination, gateway, source: place }): DeviceRoute => {
    const near = device.links.find(({ addresses }) => addresses.some((own) => isInSubnet(own, gateway)));
    return near === undefined
      ? { destination, gateway: null, link: out, source: place }
      : { destination, gateway, link: near.name, source: place };
  });
  const isLeft = routes.some(({ link }) => link === out);
  const links = isLeft ? [...device.links, { name: out, addresses: [], source }] : device.links;
  return { ...device, links, routes: [...device.routes, ...routes], forwards: true };
}

function freeLink(links: readonly DeviceLink[]): LinkName {
  const taken = new Set<string>(links.map(({ name }) => name));
  let name = "out";
  for (let number = 2; taken.has(name); number += 1) name = `out${number}`;
  return linkName(name);
}

/** Where a router is attached to the hosts that route through it. */
interface RouterPlace {
  readonly segment: SegmentId;
  /** The link of the router that is plugged in there. */
  readonly port: LinkName;
  /** The VLAN that it is on, or null if untagged. */
  readonly vlan: number | null;
  /** The prefix length of its address. */
  readonly length: number;
}

/** The segment and subnet of most hosts that use a router after the change, or the reason why it cannot be placed. */
function findPlace(
  router: StatedRouter,
  segments: readonly FleetSegment[],
  aims: readonly HostAim[],
): RouterPlace | Issue {
  const senders = aims.flatMap((aim) => linksTo(router.ip, aim).map((link) => ({ aim, link })));
  if (senders.length === 0) return mistake.unusedRouter(router, nextHops(aims));
  const length =
    router.length ?? mostFrequent(senders.flatMap(({ aim, link }) => lengthAt(router.ip, aim, link) ?? []));
  if (length === null) {
    const blind = senders.find(({ aim, link }) => lacksLease(aim, link, familyOf(router.ip)));
    return blind === undefined
      ? mistake.noNetwork(router)
      : mistake.leasedNetwork(router, blind.aim.host.id, blind.link);
  }
  const sockets = indexSockets(segments);
  const plugs = senders.flatMap(({ aim, link }) => findPlug(aim.booted, link, sockets) ?? []);
  const text = mostFrequent(plugs.map(plugText));
  const plug = plugs.find((each) => plugText(each) === text);
  return plug === undefined ? mistake.noWiring(router) : { ...plug, port: linkName("lan"), length };
}

function linksTo(ip: Ip, aim: HostAim): readonly LinkName[] {
  // Routes that come with a lease are in no file.
  const ways = [
    ...aimedRoutes(aim),
    ...aim.booted.routes.filter(({ link }) => isDynamic(aim, link, familyOf(ip))),
  ];
  return [...new Set(ways.flatMap(({ gateway, link }) => (gateway === ip && link !== null ? [link] : [])))];
}

/** Whether a link gets an address at run time that neither a snapshot nor a reservation shows. */
function lacksLease(aim: HostAim, link: LinkName, family: Family): boolean {
  const isKnown = leasedAddresses(aim).some((own) => own.link === link && familyOf(own.ip) === family);
  return isDynamic(aim, link, family) && !isKnown;
}

function nextHops(aims: readonly HostAim[]): readonly Ip[] {
  return [...new Set(aims.flatMap(aimedRoutes).flatMap(({ gateway }) => gateway ?? []))];
}

function lengthAt(ip: Ip, aim: HostAim, link: LinkName): number | undefined {
  if (isOnEveryLink(ip)) return 64;
  return [...aim.addresses, ...aim.booted.addresses].find((own) => own.link === link && isInSubnet(own, ip))
    ?.length;
}
