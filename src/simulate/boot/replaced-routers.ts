import {
  type Fleet,
  type FleetHost,
  FORMAT_FACTS,
  type Host,
  type HostId,
  roleOf,
  type Snapshot,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";

/** One side of a change. */
interface Side {
  readonly fleet: Fleet;
  readonly snapshot: Snapshot;
}

/**
 * The routers that another machine replaces, by the new machine's name. Under a new name, that machine takes over a next hop. Under
 * the same name, its entry must show that it is another one.
 */
export function findReplacedRouters(before: Side, after: Side): ReadonlyMap<HostId, HostId> {
  const hops = new Set([...before.snapshot.hosts.values()].flatMap(nextHopsOf));
  const added = [...after.snapshot.hosts.values()].filter(({ id }) => !before.snapshot.hosts.has(id));
  const replaced = new Map<HostId, HostId>();
  for (const old of before.snapshot.hosts.values()) {
    const used = addressesOf(old).filter((ip) => hops.has(ip));
    if (used.length === 0 || isNode(before, old.id)) continue;
    if (after.snapshot.hosts.has(old.id)) {
      if (isOtherMachine(old.id, before.fleet, after.fleet)) replaced.set(old.id, old.id);
      continue;
    }
    const heir = added.find((host) => addressesOf(host).some((ip) => used.includes(ip)));
    if (heir !== undefined && !replaced.has(heir.id) && !isNode(after, heir.id))
      replaced.set(heir.id, old.id);
  }
  return replaced;
}

function nextHopsOf({ routes, ipv6 }: Host): readonly Ip[] {
  return [...routes, ...(ipv6?.routes ?? [])].flatMap(({ gateway }) => gateway ?? []);
}

function addressesOf({ addresses, ipv6 }: Host): readonly Ip[] {
  return [...addresses, ...(ipv6?.addresses ?? [])].map(({ ip }) => ip);
}

function isNode({ fleet }: Side, id: HostId): boolean {
  return fleet.clusters.some((cluster) => roleOf(cluster, id) !== null);
}

/** One machine may get a new config format, or move a cable. It keeps its system meanwhile, and does not do both at once. */
function isOtherMachine(id: HostId, before: Fleet, after: Fleet): boolean {
  const [was, is] = [before, after].map(({ hosts }) => hosts.find((host) => host.id === id));
  if (was === undefined || is === undefined) return false;
  if (was.device !== undefined || is.device !== undefined)
    return was.device === undefined || is.device === undefined;
  const [old, now] = [portsOf(id, before), portsOf(id, after)];
  if (formatsOf(was) !== formatsOf(is)) return was.os !== is.os || now.some((port) => !old.includes(port));
  return now.length > 1 && now.every((port) => !old.includes(port));
}

function portsOf(id: HostId, { segments }: Fleet): readonly string[] {
  return segments.flatMap(({ ports }) => ports.flatMap(({ host, link }) => (host === id ? link : [])));
}

function formatsOf({ configuration }: FleetHost): string {
  const formats = configuration.flatMap(({ dialect }) =>
    FORMAT_FACTS[dialect].setsInterfaces ? dialect : [],
  );
  return [...new Set(formats)].sort().join();
}
