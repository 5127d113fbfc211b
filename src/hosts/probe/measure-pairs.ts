import { groupBy, type HostId, type MeasuredPair, type Probe, type ProbedPair } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { askConnects } from "./ask-connects.js";
import { askPings } from "./ask-pings.js";
import { inParallel } from "./in-parallel.js";
import type { PairReading } from "./pair-reading.js";
import type { SessionOf } from "./session.js";

/** How patient a round is. */
interface Patience {
  readonly replyTimeoutMs: number;
  readonly intervalMs: number;
  readonly connectSeconds: number;
}

/** All pairs of the fleet at once: a lost one costs one time-out. */
const FIRST: Patience = { replyTimeoutMs: 500, intervalMs: 1, connectSeconds: 2 };

/**
 * Lost ones alone, when all else is over, one packet after the other. A neighbour that is not known is asked for once a second
 * (net/ipv4/neighbour, retrans_time), so that a lost ARP request has a second one within this time; a SYN too (RFC 6298, 2.1).
 */
const AGAIN: Patience = { replyTimeoutMs: 1100, intervalMs: 10, connectSeconds: 3 };

/** How many hosts ask at the same time. */
const HOSTS_AT_ONCE = 32;

/**
 * Asks pairs in all their ways from the hosts' own view: one command of each host for each way. What was lost is asked again alone when every
 * host is done, and is lost when it stays so; what could not be asked is not measured and says why. In the order of the pairs. Never throws.
 */
export async function measurePairs<Pair extends ProbedPair>(
  sessionOf: SessionOf,
  pairs: readonly Pair[],
): Promise<readonly (Pair & MeasuredPair)[]> {
  const openOnce = rememberRefusals(sessionOf);
  const first = await askAll(openOnce, pairs, FIRST);
  const lost = pairs.filter((pair) => first.get(pair)?.kind === "lost");
  const again = await askAll(openOnce, lost, AGAIN);
  return pairs.map((pair) => ({ ...pair, ...observe(again.get(pair) ?? first.get(pair)) }));
}

/** A host that gave no session is not asked for one again: each try takes as long as a dead host does. */
export function rememberRefusals(sessionOf: SessionOf): SessionOf {
  const refused = new Map<HostId, Awaited<ReturnType<SessionOf>>>();
  return async (host) => {
    const known = refused.get(host);
    if (known !== undefined) return known;
    const opened = await sessionOf(host);
    if (!opened.ok) refused.set(host, opened);
    return opened;
  };
}

function observe(reading: PairReading | undefined): Omit<MeasuredPair, keyof ProbedPair> {
  if (reading === undefined) return { observed: "not-measured", why: "" };
  const { kind, ...reason } = reading;
  return { observed: kind, why: "", ...reason };
}

async function askAll<Pair extends ProbedPair>(
  sessionOf: SessionOf,
  pairs: readonly Pair[],
  patience: Patience,
): Promise<ReadonlyMap<Pair, PairReading>> {
  const hosts = [...groupBy(pairs, ({ from }) => from)];
  const asked = await inParallel(hosts, HOSTS_AT_ONCE, ([host, own]) =>
    askOneHost({ sessionOf, host, patience }, own),
  );
  return new Map(asked.flat());
}

interface Asking {
  readonly sessionOf: SessionOf;
  readonly host: HostId;
  readonly patience: Patience;
}

/**
 * One way after the other: a session takes one command at a time. Whoever opens sessions keeps time and says why there is none: many hosts
 * wait for their turn, longer than a question may take.
 */
async function askOneHost<Pair extends ProbedPair>(
  asking: Asking,
  pairs: readonly Pair[],
): Promise<readonly (readonly [Pair, PairReading])[]> {
  await asking.sessionOf(asking.host).catch(() => undefined);
  const readings: (readonly [Pair, PairReading])[] = [];
  for (const [way, some] of groupBy(pairs, ({ probe }) => wayOf(probe))) {
    const answers = await askOneWay(asking, way, [...new Set(some.map(nameOf))]);
    for (const pair of some) {
      const reading = answers.get(nameOf(pair));
      if (reading !== undefined) readings.push([pair, reading]);
    }
  }
  return readings;
}

/** What one command can ask: small packets, those of one length, or TCP ports whatever their number. */
type Way = "echo" | "tcp" | number;

function wayOf(probe: Probe): Way {
  return probe.kind === "full-size" ? probe.bytes : probe.kind;
}

/** What a script calls a pair: `10.0.0.1`, or `10.0.0.1:6443`. */
function nameOf({ to, probe }: ProbedPair): string {
  return probe.kind === "tcp" ? `${formatIPv4(to)}:${probe.port}` : formatIPv4(to);
}

function askOneWay(
  { sessionOf, host, patience }: Asking,
  way: Way,
  names: readonly string[],
): Promise<ReadonlyMap<string, PairReading>> {
  const { replyTimeoutMs, intervalMs, connectSeconds } = patience;
  if (way === "tcp") return askConnects(sessionOf, host, { pairs: names, seconds: connectSeconds });
  const manner = { replyTimeoutMs, intervalMs, bytes: way === "echo" ? null : way };
  return askPings(sessionOf, host, { addresses: names, manner });
}
