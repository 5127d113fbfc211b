import { readFileSync } from "node:fs";
import { distinctBy, type Host, type Traffic, tryRead, type UsedConnection } from "#model/index.js";
import { formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { SSH_PORT } from "#model/nodes/index.js";
import { ownIps } from "./fleet-addresses.js";

/** An SSH connection by which the operator reaches a host. */
export type KnownWayIn = Pick<UsedConnection, "client" | "server" | "port"> & {
  readonly wayIn: NonNullable<UsedConnection["wayIn"]>;
};

/** A terminal, sudo and a few shells are far fewer. */
const MAX_ANCESTORS = 32;

/** `SSH_CONNECTION` of the session in which this process runs. sudo and `su -` clear it, but an ancestor still has it; proc(5). */
export function readOwnSession(parent = process.ppid): string {
  let variable = process.env["SSH_CONNECTION"];
  let pid = parent;
  for (let left = MAX_ANCESTORS; variable === undefined && pid > 1 && left > 0; left -= 1) {
    const read = (name: string): string => tryRead(() => readFileSync(`/proc/${pid}/${name}`, "utf8")) ?? "";
    variable = /(?:^|\0)SSH_CONNECTION=([^\0]*)/.exec(read("environ"))?.[1];
    pid = Number(/^PPid:\s*(\d+)$/m.exec(read("status"))?.[1]);
  }
  return variable ?? "";
}

/** Parses `SSH_CONNECTION`: the client's address and port, then the server's; ssh(1). null if it is empty or has another form. */
export function parseWayIn(variable: string, wayIn: KnownWayIn["wayIn"]): KnownWayIn | null {
  const [from = "", , to = "", port] = variable.split(" ");
  const [client, server, number] = [parseIp(from), parseIp(to), Number(port)];
  if (client === null || server === null || !(number > 0 && number < 2 ** 16)) return null;
  return { client, server, port: { protocol: "tcp", number }, wayIn };
}

/**
 * Marks the ways in among a host's connections; a jump host has them too, as connections that it has opened. Those that end on the host
 * are added if its tables lack them and `mayAdd` accepts their client. Of two that are alike, the first counts.
 */
export function markWaysIn(
  traffic: Traffic,
  host: Host,
  ways: readonly KnownWayIn[],
  mayAdd: (client: Ip) => boolean,
): Traffic {
  const own = ownIps(host);
  const known = new Map(ways.toReversed().map((way) => [keyOf(way), way.wayIn]));
  const inbound = ways
    .filter(({ client, server }) => own.includes(server) && !own.includes(client) && mayAdd(client))
    .map((way): UsedConnection => ({ direction: "in", ...way, count: 1 }));
  const connections = distinctBy([...traffic.connections, ...inbound], keyOf).map((each) => {
    const wayIn = known.get(keyOf(each));
    return wayIn === undefined ? each : { ...each, wayIn };
  });
  return { ...traffic, connections };
}

/**
 * Drops the SSH sessions to a host from addresses that are gone. When a jump host moves, nothing closes those that it has
 * opened. The ways in must be marked already, since they are alive, and show the server's port. A router also goes on tracking
 * connections with such an address. If the other end is in `readIps`, that host's sockets say whether one over TCP is alive.
 */
export function withoutDeadSessions(
  traffic: Traffic,
  isGone: (ip: Ip) => boolean,
  readIps: ReadonlySet<Ip>,
): Traffic {
  const inbound = traffic.connections.filter(({ direction }) => direction === "in");
  const ports = new Set([SSH_PORT, ...inbound.flatMap(({ wayIn, port }) => (wayIn ? port.number : []))]);
  const dead = inbound.filter(
    ({ wayIn, client, port }) =>
      !wayIn && port.protocol === "tcp" && ports.has(port.number) && isGone(client),
  );
  const isLeftToEnd = ({ direction, wayIn, client, server, port }: UsedConnection): boolean =>
    direction === "through" &&
    !wayIn &&
    port.protocol === "tcp" &&
    ((readIps.has(client) && isGone(server)) || (readIps.has(server) && isGone(client)));
  const connections = traffic.connections.filter((each) => !dead.includes(each) && !isLeftToEnd(each));
  return { ...traffic, connections };
}

function keyOf({ client, server, port }: Omit<KnownWayIn, "wayIn">): string {
  return `${formatIp(client)} ${formatIp(server)} ${port.protocol} ${port.number}`;
}
