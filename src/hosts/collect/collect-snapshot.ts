import { maskState } from "#formats/secrets/index.js";
import {
  askAsRoot,
  askDnsServers,
  type HostFiles,
  inParallel,
  type NoAnswer,
  parseHost,
  type RootReading,
  readCollectScript,
  type SessionOf,
} from "#hosts/probe/index.js";
import type { HostId, LoginFailure, Segment } from "#model/index.js";
import { say } from "./messages.js";

/** What is collected, and how. */
export interface CollectSnapshotRequest {
  readonly sessionOf: SessionOf;
  readonly hosts: readonly HostId[];
  /** The wiring, which no host knows. */
  readonly segments: readonly Segment[];
  /** How many hosts are queried concurrently. Defaults to 16. */
  readonly parallel?: number;
  /** Whether each host also queries its DNS servers. A dead one costs seconds. */
  readonly queriesDns?: boolean;
  /** A time limit for hosts that have a session already. By default, a host may take minutes. */
  readonly withinMs?: number | undefined;
}

/** How much of a host was collected. */
export interface CollectedHost {
  readonly host: HostId;
  /** `partly`: a file that the model needs is missing; `not-reached`: all are. */
  readonly outcome: "whole" | "partly" | "not-reached";
  /** Names of the files that the host could not provide. */
  readonly missing: readonly string[];
  /** Why it was not reached, or why a part is missing; empty otherwise. */
  readonly why: string;
  /** Set if it was not reached because its login failed. */
  readonly login?: LoginFailure;
  /** Why its firewall rules are unknown. Absent if all rules were read, or if nothing was collected. */
  readonly unreadFilters?: string;
  /** How many connections it tracks, if it could not list them. */
  readonly unreadConnections?: number;
}

/** A snapshot directory in memory. */
export interface CollectedSnapshot {
  /** Relative paths and texts, as `readSnapshot` reads them. */
  readonly files: ReadonlyMap<string, string>;
  /** In request order. */
  readonly hosts: readonly CollectedHost[];
}

/** The kernel's state, with the firewall. */
export const STATE_READING: RootReading = { name: "state", script: readCollectScript };

/** A large host prints megabytes of routes, and a small router needs seconds for them. */
const HOST_MS = 60_000;
/** The session opener has its own timeout and reports why it failed. Unresponsive DNS servers take most of this time. */
const OPENING_MS = 120_000;
const OPEN_SESSION_MS = 1000;

/** The files that the model needs from each host; the others are optional. One file from each row is enough. */
const NEEDED = [
  ["addr.json", "addr.txt"],
  ["route.json", "route.txt"],
  ["rule.json", "rule.txt"],
  ["neigh.json", "neigh.txt"],
  ["sysctl.txt"],
];

/**
 * Collects the live state of hosts as a snapshot directory (docs/snapshot.md), with one command per host. The directory of an
 * unreachable host contains only the reason, so its state is unknown rather than empty. Never throws and writes nothing.
 */
export async function collectSnapshot(request: CollectSnapshotRequest): Promise<CollectedSnapshot> {
  const collected = await inParallel(request.hosts, request.parallel ?? 16, (host) =>
    collectHost(request, host),
  );
  const segments = withoutOthers(request.segments, new Set(request.hosts));
  const files = new Map([["wiring.json", renderWiring(segments)]]);
  for (const { host, texts } of collected) {
    for (const [name, text] of texts) files.set(`hosts/${host.host}/${name}`, text);
  }
  return { files, hosts: collected.map(({ host }) => host) };
}

interface Collected {
  readonly host: CollectedHost;
  readonly texts: ReadonlyMap<string, string>;
}

async function collectHost(
  { sessionOf, queriesDns, withinMs }: CollectSnapshotRequest,
  host: HostId,
): Promise<Collected> {
  const openingMs = withinMs === undefined ? OPENING_MS : OPEN_SESSION_MS;
  const answer = await askAsRoot(sessionOf, host, STATE_READING, {
    timeoutMs: withinMs ?? HOST_MS,
    openingMs,
  });
  if (!answer.ok) return notReached(host, answer.error);
  const parsed = parseHost(maskState(answer.value.stdout));
  if (!parsed.isWhole) return notReached(host, { why: say.notWhole });
  const lacks = NEEDED.filter((names) => !names.some((name) => parsed.files.has(name)));
  const outcome = lacks.length === 0 ? "whole" : "partly";
  const unread = parsed.unread.length === 0 ? {} : { unreadFilters: say.unreadRules(parsed.unread) };
  const [{ missing }, texts] = [parsed, new Map(parsed.files)];
  const servers = queriesDns ? await askDnsServers(sessionOf, host) : null;
  if (servers !== null) texts.set("dns.json", `${JSON.stringify({ servers })}\n`);
  return { host: { host, outcome, missing, why: whyOf(parsed), ...unread }, texts };
}

function whyOf({ missing, unread }: HostFiles): string {
  const rules = unread.length === 0 ? [] : [say.unreadRules(unread)];
  return [...(missing.length === 0 ? [] : [say.missing(missing)]), ...rules].join("; ");
}

function notReached(host: HostId, { why, noSession }: NoAnswer): Collected {
  const login = noSession?.login;
  return {
    host: { host, outcome: "not-reached", missing: [], why, ...(login && { login }) },
    texts: new Map([["not-reached.txt", `${why}\n`]]),
  };
}

/** Keeps only the ports of queried hosts. Other ports, such as those of devices, are left to the fleet file. */
function withoutOthers(segments: readonly Segment[], asked: ReadonlySet<HostId>): readonly Segment[] {
  return segments.map((segment) => ({
    ...segment,
    ports: segment.ports.filter(({ host }) => asked.has(host)),
  }));
}

/** Writes `wiring.json`. */
export function renderWiring(segments: readonly Segment[]): string {
  const ports = segments.map(
    ({ id, ports }) =>
      [
        id,
        ports.map(({ host, link, vlan, followsHost }) =>
          vlan === undefined ? [host, link] : [host, link, vlan, ...(followsHost ? ["native"] : [])],
        ),
      ] as const,
  );
  return `${JSON.stringify({ segments: Object.fromEntries(ports) }, null, 1)}\n`;
}
