import { dnsPortOf, parseSystemdServer } from "#model/dns/index.js";
import { grouped, type Host, type Listener, type Traffic, type UsedConnection } from "#model/index.js";
import {
  compareIps,
  formatIp,
  type Ip,
  isLinkLocalIp,
  isPublicIp,
  isUnicastIp,
  isZeroIp,
} from "#model/ip/index.js";
import { CLUSTER_PORTS } from "#model/nodes/index.js";
import { type FleetAddresses, ownIps } from "./fleet-addresses.js";
import { joinTables } from "./join-tables.js";
import type { TrackedRow, TrafficTables } from "./parse-tables.js";

/** For connections, and again for listeners. */
const MAX_LISTED = 500;
/** Pointsman also connects to these at addresses that no host has, such as the old ones after a renumbering. */
const PROBED_PORTS = new Set([22, ...CLUSTER_PORTS.map(({ number }) => number)]);
const DIRECTIONS: readonly UsedConnection["direction"][] = ["out", "through", "in"];

/** A run that has just ended, and whose traces are still in the tables. */
export interface EndedRun {
  /** The peers that its gates have tested, each with a host that uses it. */
  readonly peers: readonly { readonly host: string; readonly address: string; readonly port: number }[];
  /** The hosts' addresses before and after its change. */
  readonly addresses: ReadonlySet<string>;
  /** Whether a run has added or removed this address so recently that SSH sessions from it may still look open. It reads plans. */
  readonly hasMoved?: (address: string) => boolean;
}

/** What counts of a host's tables. The order does not depend on the kernel's. */
export function summarizeTraffic(
  tables: TrafficTables,
  host: Host,
  fleet: FleetAddresses,
  run: EndedRun = { peers: [], addresses: new Set() },
): Traffic {
  const own = new Set(ownIps(host));
  const rows = joinTables(tables, own).filter(
    (row) =>
      leavesHost(row, own) &&
      !mayBeProbe(row, fleet) &&
      !isOfControl(row, host, run) &&
      !isOfRemovedAddress(row, fleet, run),
  );
  const all = groupRows(rows, own, fleet);
  const ofFleet = all.filter((each) => isOfFleet(each, fleet));
  const named = ofFleet.filter((each) => listPublicEnds(each, fleet).length === 0);
  const ranked = rank(named, fleet);
  return {
    connections: ranked.slice(0, MAX_LISTED),
    listeners: findListeners(tables).slice(0, MAX_LISTED),
    withPublic: ofFleet.flatMap((each) => listPublicEnds(each, fleet).map((peer) => ({ ...each, peer }))),
    unlisted: {
      public: total(all) - total(named),
      overLimit: total(ranked.slice(MAX_LISTED).filter((each) => !isInner(each, fleet))) + tables.more,
      ...(tables.unread > 0 && { unread: tables.unread }),
    },
  };
}

function leavesHost({ client, server }: TrackedRow, own: ReadonlySet<Ip>): boolean {
  const ends = [client.ip, server.ip];
  return ends.every(isRoutable) && !ends.every((ip) => own.has(ip));
}

/** Whether other hosts can send to an address through a router. */
export function isRoutable(ip: Ip): boolean {
  return isUnicastIp(ip) && !isLinkLocalIp(ip);
}

/** No table says which program connected. Probes close at once and stay within the fleet, or query a host's own DNS servers. */
function mayBeProbe({ protocol, client, server, isClosed }: TrackedRow, fleet: FleetAddresses): boolean {
  if (protocol === "tcp")
    return isClosed && (PROBED_PORTS.has(server.port) || isWithin(fleet, client.ip, server.ip));
  // Gates ask for a host's lease, which is a use by itself.
  if (client.port === 68 && server.port === 67 && fleet.hostOf(client.ip) !== undefined) return true;
  const queried = fleet.hostOf(client.ip)?.dnsServers ?? [];
  return queried
    .flatMap(({ address }) => parseSystemdServer(address) ?? [])
    .some((each) => each.ip === server.ip && dnsPortOf(each).number === server.port);
}

/** Gates also connect from hosts that do not use a peer, to compare. That must not make them its users. */
function isOfControl({ server, isClosed }: TrackedRow, { id }: Host, { peers }: EndedRun): boolean {
  if (!isClosed) return false;
  const ip = formatIp(server.ip);
  const users = peers.filter(({ address, port }) => port === server.port && address === ip);
  return users.length > 0 && users.every(({ host }) => host !== id);
}

/** An address that the run or its rollback has removed would look like another machine. Only an open connection may really lead to one. */
function isOfRemovedAddress(row: TrackedRow, { hostOf }: FleetAddresses, { addresses }: EndedRun): boolean {
  if (row.protocol === "tcp" && !row.isClosed) return false;
  return [row.client, row.server].some(({ ip }) => hostOf(ip) === undefined && addresses.has(formatIp(ip)));
}

function isWithin({ hostOf, isHosted }: FleetAddresses, ...ends: readonly Ip[]): boolean {
  return ends.every((ip) => hostOf(ip) !== undefined || isHosted(ip));
}

function groupRows(
  rows: readonly TrackedRow[],
  own: ReadonlySet<Ip>,
  fleet: FleetAddresses,
): readonly UsedConnection[] {
  // What a pod or container dials is its host's own business. No snapshot has another machine's public address.
  const dialledOf = ({ client, dialled, server }: TrackedRow): UsedConnection["dialled"] => {
    const isTranslated = dialled.ip !== server.ip || dialled.port !== server.port;
    const isInner = own.has(client.ip) || fleet.isHosted(client.ip);
    return isTranslated && !isInner && (own.has(dialled.ip) || !isPublicIp(dialled.ip)) ? dialled : undefined;
  };
  const keyOf = (row: TrackedRow): string =>
    [
      row.client.ip,
      row.server.ip,
      row.protocol,
      row.server.port,
      ...Object.values(dialledOf(row) ?? {}),
    ].join(" ");
  return grouped(rows, keyOf).map((same) => {
    const [{ protocol, client, server }] = same;
    const [inward, dialled] = [own.has(server.ip) ? "in" : "through", dialledOf(same[0])] as const;
    return {
      direction: own.has(client.ip) ? "out" : inward,
      client: client.ip,
      server: server.ip,
      port: { protocol, number: server.port },
      ...(dialled && { dialled }),
      count: same.length,
      ...(same.every(({ isClosed }) => isClosed) && { hasEnded: true as const }),
    };
  });
}

function isOfFleet({ direction, client, server }: UsedConnection, fleet: FleetAddresses): boolean {
  return direction !== "through" || [client, server].some(fleet.isHosted);
}

/** Snapshots get committed. The fleet's own public addresses are in them anyway. */
function listPublicEnds({ client, server }: UsedConnection, fleet: FleetAddresses): readonly Ip[] {
  return [client, server].filter((ip) => isPublicIp(ip) && !isWithin(fleet, ip));
}

/** Pods talk to each other most, and plans protect that anyway. So the limit cuts there first, and then at the host's many clients. */
function rank(connections: readonly UsedConnection[], fleet: FleetAddresses): readonly UsedConnection[] {
  const inner = new Set(connections.filter((each) => isInner(each, fleet)));
  return connections.toSorted(
    (a, b) =>
      Number(inner.has(a)) - Number(inner.has(b)) ||
      DIRECTIONS.indexOf(a.direction) - DIRECTIONS.indexOf(b.direction) ||
      comparePorts(a, b) ||
      compareIps(a.server, b.server) ||
      compareIps(a.client, b.client) ||
      compareIps(a.dialled?.ip ?? a.server, b.dialled?.ip ?? b.server) ||
      (a.dialled?.port ?? 0) - (b.dialled?.port ?? 0),
  );
}

function isInner({ client, server }: UsedConnection, fleet: FleetAddresses): boolean {
  return isWithin(fleet, client, server) && [client, server].some(fleet.isHosted);
}

function comparePorts({ port: a }: Pick<Listener, "port">, { port: b }: Pick<Listener, "port">): number {
  return Number(a.protocol === "udp") - Number(b.protocol === "udp") || a.number - b.number;
}

function findListeners({ sockets }: TrafficTables): readonly Listener[] {
  const listeners = sockets
    .filter(
      ({ state, local: { ip, port } }) =>
        state === "listening" && port > 0 && (isZeroIp(ip) || isRoutable(ip)),
    )
    .sort((a, b) => compareIps(a.local.ip, b.local.ip))
    .map(({ protocol, local: { ip, port } }) => ({
      address: isZeroIp(ip) ? null : ip,
      port: { protocol, number: port },
    }));
  return grouped(listeners, (listener) => JSON.stringify(listener))
    .map(([first]) => first)
    .sort(comparePorts);
}

function total(connections: readonly UsedConnection[]): number {
  return connections.reduce((sum, { count }) => sum + count, 0);
}
