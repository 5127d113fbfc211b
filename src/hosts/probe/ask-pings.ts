import type { HostId } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import { askHost } from "./ask-host.js";
import type { PairReading } from "./pair-reading.js";
import { parsePings } from "./parse-pings.js";
import { PING_SCRIPT, PINGS_AT_ONCE } from "./ping-script.js";
import type { SessionOf } from "./session.js";

/** How pings are sent. */
export interface PingManner {
  /** How long a reply may take; hosts without fping round it up to seconds. */
  readonly replyTimeoutMs: number;
  /** The interval between a host's requests. */
  readonly intervalMs: number;
  /** The length of an IP packet that must not be fragmented; null for a small one. */
  readonly bytes: number | null;
  /** The sender adapts to `fragmentation needed`, as TCP does, so that only a silent drop keeps losing such packets. */
  readonly learnsMtu?: boolean;
}

/** The ping of a gate. */
export const SMALL_PING: PingManner = { replyTimeoutMs: 500, intervalMs: 1, bytes: null };

/** Extra time for a slow router to start its processes. */
export const STARTING_MS = 10_000;

/** The size of a ping's IPv4 and ICMP headers. */
export const HEADER_BYTES = 28;

/** The pings for one host to send. */
export interface Pings {
  readonly addresses: readonly string[];
  readonly manner: PingManner;
}

/**
 * Pings each address once from one host, using one command for IPv4 and another for IPv6. Never throws. An address that could not be
 * probed is reported as not measured, with a reason.
 */
export async function askPings(
  sessionOf: SessionOf,
  host: HostId,
  { addresses, manner }: Pings,
): Promise<ReadonlyMap<string, PairReading>> {
  const isIpv6 = (address: string): boolean => address.includes(":");
  const readings = new Map<string, PairReading>();
  for (const some of [addresses.filter((address) => !isIpv6(address)), addresses.filter(isIpv6)]) {
    if (some.length === 0) continue;
    const answers = await askFamily(sessionOf, host, { addresses: some, manner });
    for (const [address, reading] of answers) readings.set(address, reading);
  }
  return readings;
}

async function askFamily(
  sessionOf: SessionOf,
  host: HostId,
  { addresses, manner }: Pings,
): Promise<ReadonlyMap<string, PairReading>> {
  const { replyTimeoutMs, intervalMs, bytes, learnsMtu } = manner;
  const seconds = Math.max(1, Math.ceil(replyTimeoutMs / 1000));
  const rounds = Math.ceil(addresses.length / PINGS_AT_ONCE);
  const headers = HEADER_BYTES + (addresses[0]?.includes(":") ? IPV6.headerBytes - IPV4.headerBytes : 0);
  const data = bytes === null ? "" : `${Math.max(0, bytes - headers)}${learnsMtu ? "-" : ""}`;
  const answer = await askHost(sessionOf, host, {
    script: PING_SCRIPT,
    words: [String(replyTimeoutMs), String(seconds), String(intervalMs), data, ...addresses],
    timeoutMs: STARTING_MS + replyTimeoutMs + addresses.length * intervalMs + rounds * seconds * 1000,
  });
  if (answer.ok) return parsePings(answer.value.stdout, addresses);
  const none: PairReading = { kind: "not-measured", ...answer.error };
  return new Map(addresses.map((address) => [address, none]));
}
