import type { StatedRouter } from "#formats/change/index.js";
import { type Fleet, type FleetHost, type HostId, hostId, type Issue, type Segment } from "#model/index.js";
import { formatIPv4, samePrefix } from "#model/ip/index.js";
import { findPlace, type RouterPlace } from "./find-router-place.js";
import type { HostAim } from "./host-aim.js";
import { mistake, note } from "./messages.js";
import { routerFacts, withRoutes } from "./router-facts.js";

/** Both ends of a change with the routers that its file speaks of. */
export interface StatedFleets {
  readonly before: Fleet;
  readonly after: Fleet;
  readonly issues: readonly Issue[];
}

/** Where the routers of a change file belong. */
export interface RouterSurroundings {
  /** The fleet as it is, and with its devices as the change has them. */
  readonly before: Fleet;
  readonly after: Fleet;
  /** What each host is to have. */
  readonly aims: readonly HostAim[];
  /** Who hears whom where the fleet file does not say it. */
  readonly wiring: readonly Segment[];
}

/**
 * Adds what a change file states of routers to the fleet at both ends, as it would stand there of a device: a router forwards the same before
 * and after. One that the fleet has already gets the routes that it has not; for any other a device is added beside the hosts that send to it.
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

/** How a router comes into a fleet. */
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
  let name = `router-${formatIPv4(ip)}`;
  while (taken.has(name)) name = `${name}-stated`;
  return hostId(name);
}

function plugIn(fleet: Fleet, host: HostId, { segment, port }: RouterPlace): Fleet {
  const segments = fleet.segments.map((each) =>
    each.id === segment ? { ...each, ports: [...each.ports, { host, link: port }] } : each,
  );
  return { ...fleet, segments };
}
