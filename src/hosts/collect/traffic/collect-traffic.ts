import { readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";
import {
  askAsRoot,
  inParallel,
  type RootReading,
  type SessionOf,
  TOOL_PATH,
  withNodeTools,
} from "#hosts/probe/index.js";
import { type Host, type HostId, type Traffic, withDefinitions } from "#model/index.js";
import { formatIp, type Ip, isPublicIp } from "#model/ip/index.js";
import { indexAddresses, ownIps } from "./fleet-addresses.js";
import { joinTables } from "./join-tables.js";
import { parseTables, type TrackedRow, type TrafficTables } from "./parse-tables.js";
import { type EndedRun, isRoutable, summarizeTraffic } from "./summarize-traffic.js";
import { markWaysIn, parseWayIn, readOwnSession, withoutDeadSessions } from "./ways-in.js";

const SCRIPT = packagePath("host/read/traffic.sh");
/** Of each table: about 4 MB for the largest. */
const MAX_ROWS = 20_000;
/** Six tables, with 5 s for each. */
const TABLES_MS = 40_000;
const AT_ONCE = 16;

/** Sockets and tracked connections. */
export const TRAFFIC_READING: RootReading = {
  name: "traffic",
  script: () => withNodeTools(`${TOOL_PATH}\n${withDefinitions(readFileSync(SCRIPT, "utf8"))}`),
  fixedWords: [String(MAX_ROWS)],
};

/**
 * The traffic of each of these hosts whose state is known and that answers, with the ways in marked. Other machines' public addresses
 * are left out of what is `stored`, because snapshots get committed.
 */
export async function collectTraffic(
  sessionOf: SessionOf,
  hosts: readonly Host[],
  run?: EndedRun,
  purpose: "stored" | "compared" = "stored",
): Promise<ReadonlyMap<HostId, Traffic>> {
  const fleet = indexAddresses(hosts);
  const known = hosts.filter((host) => ownIps(host).length > 0);
  const found = await inParallel(known, AT_ONCE, async (host) => {
    const tables = await askTables(sessionOf, host.id);
    if (tables === null) return [];
    const { withPublic, ...stored } = summarizeTraffic(tables, host, fleet, run);
    return [
      { host, login: tables.login, traffic: purpose === "stored" ? stored : { ...stored, withPublic } },
    ];
  });
  const read = found.flat();
  // The session comes first: commands on this machine inherit it, and would pass it off as their login.
  const ways = [
    parseWayIn(readOwnSession(), "session"),
    ...read.map(({ login }) => parseWayIn(login, "login")),
  ].filter((way) => way !== null);
  const mayAdd = (client: Ip): boolean =>
    isRoutable(client) && (purpose === "compared" || !isPublicIp(client));
  const isGone = (ip: Ip): boolean =>
    fleet.hostOf(ip) === undefined && run?.hasMoved?.(formatIp(ip)) === true;
  const readIps = new Set(read.flatMap(({ host }) => ownIps(host)));
  return new Map(
    read.map(({ host, traffic }) => [
      host.id,
      withoutDeadSessions(markWaysIn(traffic, host, ways, mayAdd), isGone, readIps),
    ]),
  );
}

/** A TCP connection of a host, with both ports. */
export interface OpenSocket extends Pick<TrackedRow, "client" | "server"> {
  readonly isDialled: boolean;
}

/** The open TCP connections between a host and other machines; none if it does not answer. */
export async function collectSockets(sessionOf: SessionOf, host: HostId): Promise<readonly OpenSocket[]> {
  const tables = await askTables(sessionOf, host);
  if (tables === null) return [];
  const own = new Set(tables.sockets.map(({ local }) => local.ip));
  return joinTables({ ...tables, tracked: [] }, own)
    .filter(({ client, server, isClosed }) => !isClosed && own.has(client.ip) !== own.has(server.ip))
    .map(({ client, server }) => ({ client, server, isDialled: own.has(client.ip) }));
}

async function askTables(sessionOf: SessionOf, host: HostId): Promise<TrafficTables | null> {
  const answer = await askAsRoot(sessionOf, host, TRAFFIC_READING, { timeoutMs: TABLES_MS });
  return answer.ok ? parseTables(answer.value.stdout) : null;
}
