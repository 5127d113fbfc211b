import { groupBy } from "#model/index.js";
import { formatIp, type Ip, isZeroIp } from "#model/ip/index.js";
import type { SocketEnd, SocketRow, TrackedRow, TrafficTables } from "./parse-tables.js";

/**
 * Each connection of a host once. Only tracking knows about NAT. Otherwise a socket is the better source: tracking that starts in the
 * middle of a connection may swap its ends, and keeps a dead one for five days.
 */
export function joinTables(tables: TrafficTables, own: ReadonlySet<Ip>): readonly TrackedRow[] {
  const sockets = new Map(readSockets(tables, own).map((row) => [keyOf(row.client, row.server), row]));
  const kept: TrackedRow[] = [];
  for (const row of tables.tracked) {
    const key = keyOf(row.client, own.has(row.client.ip) ? row.dialled : row.server);
    const hasOwnEnd = own.has(row.client.ip) || own.has(row.server.ip);
    if (row.protocol === "udp" || !hasOwnEnd) kept.push(row);
    else if (sockets.has(key)) {
      if (isTranslated(row)) sockets.set(key, row);
    } else if (row.isClosed) kept.push(row);
  }
  return [...sockets.values(), ...kept];
}

function isTranslated({ dialled, server }: TrackedRow): boolean {
  return dialled.ip !== server.ip || dialled.port !== server.port;
}

function keyOf(...ends: readonly SocketEnd[]): string {
  return ends
    .map(({ ip, port }) => `${formatIp(ip)} ${port}`)
    .sort()
    .join(" ");
}

/** A socket outlives its address. It does not say which end connected, and some servers stop listening after one client. */
function readSockets({ sockets, ephemeral }: TrafficTables, own: ReadonlySet<Ip>): readonly TrackedRow[] {
  const listening = groupBy(
    sockets.filter(({ protocol, state }) => protocol === "tcp" && state === "listening"),
    ({ local }) => local.port,
  );
  const isEphemeral = ({ port }: SocketEnd): boolean => port >= ephemeral.first && port <= ephemeral.last;
  const isAccepted = ({ local, remote }: SocketRow): boolean =>
    listening.get(local.port)?.some(({ local: { ip } }) => isZeroIp(ip) || ip === local.ip) ??
    (isEphemeral(remote) && !isEphemeral(local) && !isOfRpcClient(local));
  return sockets
    .filter(({ state, local }) => state !== "listening" && own.has(local.ip))
    .map((socket) => {
      const client = isAccepted(socket) ? socket.remote : socket.local;
      const server = client === socket.local ? socket.remote : socket.local;
      return { protocol: "tcp", client, dialled: server, server, isClosed: socket.state === "closed" };
    });
}

/** Clients of NFS and its helpers take a privileged port; bindresvport(3). */
function isOfRpcClient({ port }: SocketEnd): boolean {
  return port >= 512 && port < 1024;
}
