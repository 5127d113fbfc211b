import { distinctBy, type Host, type Traffic, type UsedConnection } from "#model/index.js";
import { formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { ownIps } from "./fleet-addresses.js";

/** An SSH connection by which the operator reaches a host. */
export type KnownWayIn = Pick<UsedConnection, "client" | "server" | "port"> & {
  readonly wayIn: NonNullable<UsedConnection["wayIn"]>;
};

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

function keyOf({ client, server, port }: Omit<KnownWayIn, "wayIn">): string {
  return `${formatIp(client)} ${formatIp(server)} ${port.protocol} ${port.number}`;
}
