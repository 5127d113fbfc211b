import type { NamingLine, Scan, Scans } from "#formats/pins/index.js";
import { grouped, type HostId } from "#model/index.js";
import { contains, formatIp, formatPrefix, type Ip, parseIp, parseIpCidr, prefix } from "#model/ip/index.js";
import { listMovedSessions, type MovedSession } from "#model/pools/index.js";
import { few, fewQuoted, quoted } from "#model/text/index.js";
import { about, type NetworkEnds, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";

/**
 * Refuses to move a node from which a router has learned routes, if the router lists the old address as a neighbour and not the new one.
 * Its files count as they are now, because a guarded step would change them too late.
 */
export function refuseUnknownNeighbours(
  { before, after }: NetworkEnds,
  openScans: (network: Network) => Scans,
): readonly RefusedOutcome[] {
  const sessions = listMovedSessions(
    before.snapshot.hosts,
    after.snapshot.hosts,
    before.fleet?.clusters ?? [],
  );
  if (sessions.length === 0) return [];
  const scans = openScans(before).hosts;
  const unknown = sessions.flatMap((session) => {
    const find = (ip: Ip) => findNeighbour(scans.get(session.router), ip);
    const old = find(session.oldIp);
    return old === undefined || find(session.newIp) ? [] : { ...session, place: `${old.place}:${old.line}` };
  });
  return grouped(unknown, ({ router }) => router).map((own) =>
    about([own[0].router], { ...refused(explain(own)), lines: own.map(({ place }) => place) }),
  );
}

/** A router's scan without the old neighbours whose successors it has already. They must stay for a rollback. */
export function withoutKeptNeighbours(scan: Scan, host: HostId, sessions: readonly MovedSession[]): Scan {
  const kept = sessions
    .filter(({ router, newIp }) => router === host && findNeighbour(scan, newIp))
    .map(({ oldIp }) => oldIp);
  if (kept.length === 0) return scan;
  const isKept = (line: NamingLine): boolean => kept.some((ip) => namesNeighbour(line, ip));
  return {
    ...scan,
    found: scan.found.map((one) => ({ ...one, lines: one.lines.filter((line) => !isKept(line)) })),
  };
}

function findNeighbour(
  scan: Scan | undefined,
  ip: Ip,
): { readonly place: string; readonly line?: number } | undefined {
  return scan?.found.flatMap(({ place, lines }) =>
    lines.flatMap((line) => (namesNeighbour(line, ip) ? { ...line, place } : [])),
  )[0];
}

function namesNeighbour({ kind, key, addresses }: NamingLine, ip: Ip): boolean {
  return kind === "bgp-peer" && key === "neighbor" && addresses.some((word) => admits(word, ip));
}

/** A neighbour is an address, or a range from which the router accepts sessions. */
function admits(word: string, ip: Ip): boolean {
  const range = word.includes("/") ? parseIpCidr(word) : null;
  return range === null ? parseIp(word) === ip : contains(prefix(range.address, range.length), ip);
}

type Unknown = MovedSession & { readonly place: string };

function explain(own: readonly [Unknown, ...Unknown[]]): string {
  const [{ router }] = own;
  const routes = new Set(
    own.flatMap(({ learned }) => learned.map(({ destination }) => formatPrefix(destination))),
  );
  const known = own.map(({ oldIp, place }) => `\`${formatIp(oldIp)}\` (${place})`);
  const missing = quoted(
    own.map(({ newIp }) => formatIp(newIp)),
    own.length,
  );
  return `\`${router}\` would lose what it learns by BGP from ${fewQuoted(own.map(({ node }) => node))}: the routes to ${fewQuoted([...routes])}. Its neighbours include ${few(known)}, but not ${missing}. Add that on \`${router}\` and reload its routing daemon, then plan again with \`--refresh\`. Keep the old neighbours until you no longer need to roll back.`;
}
