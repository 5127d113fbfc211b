import { cached, groupBy, type HostId } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import type { MeasuredPair, Probe, ProbedPair } from "#model/probes/index.js";
import { askConnects } from "./ask-connects.js";
import { askPings } from "./ask-pings.js";
import { inParallel } from "./in-parallel.js";
import type { PairReading } from "./pair-reading.js";
import type { SessionOf } from "./session.js";

/** The timing of a round. */
interface Patience {
  readonly replyTimeoutMs: number;
  readonly intervalMs: number;
  readonly connectSeconds: number;
}

/** All pairs of the fleet at once: a lost one costs one time-out. */
const FIRST: Patience = { replyTimeoutMs: 500, intervalMs: 1, connectSeconds: 2 };

/**
 * Retries only lost pairs, after everything else, one packet at a time. An unknown neighbour is solicited once a second
 * (net/ipv4/neighbour, retrans_time), so a lost ARP request is repeated within this time, as is a SYN (RFC 6298, 2.1).
 */
const AGAIN: Patience = { replyTimeoutMs: 1100, intervalMs: 10, connectSeconds: 3 };

/** How many hosts probe concurrently. */
const HOSTS_AT_ONCE = 32;

/**
 * Probes pairs from the hosts, with one command per host and probe type. Lost pairs are retried separately once all hosts are done, and
 * are lost if they fail again. Pairs that could not be probed are not measured, with a reason. Results are in pair order. Never throws.
 */
export async function measurePairs<Pair extends ProbedPair<Ip>>(
  sessionOf: SessionOf,
  pairs: readonly Pair[],
): Promise<readonly (Pair & MeasuredPair<Pair["to"]>)[]> {
  const openOnce = rememberRefusals(sessionOf);
  const readings = new Map<ProbedPair<Ip>, PairReading>();
  const askAll = (some: readonly Pair[], patience: Patience) =>
    inParallel([...groupBy(some, ({ from }) => from)], HOSTS_AT_ONCE, ([host, own]) =>
      askOneHost({ sessionOf: openOnce, host, patience }, own, readings),
    );
  await askAll(pairs, FIRST);
  const lost = pairs.filter((pair) => readings.get(pair)?.kind === "lost");
  await askAll(lost, AGAIN);
  // Most pairs share one reading.
  const observed = new Map<PairReading | undefined, ReturnType<typeof observe>>();
  return pairs.map((pair) => ({ ...pair, ...cached(observed, readings.get(pair), observe) }));
}

/** A host whose session failed is not retried, since each attempt takes the full timeout for a dead host. */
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

interface Asking {
  readonly sessionOf: SessionOf;
  readonly host: HostId;
  readonly patience: Patience;
}

/**
 * Probe types run in sequence, because a session takes one command at a time. The session opener has its own timeout and reports why it
 * failed: with many hosts, queueing can take longer than a probe may.
 */
async function askOneHost(
  asking: Asking,
  pairs: readonly ProbedPair<Ip>[],
  readings: Map<ProbedPair<Ip>, PairReading>,
): Promise<void> {
  await asking.sessionOf(asking.host).catch(() => undefined);
  for (const [way, some] of groupBy(pairs, ({ probe }) => wayOf(probe))) {
    const byName = groupBy(some, nameOf);
    for (const [name, reading] of await askOneWay(asking, way, [...byName.keys()]))
      for (const pair of byName.get(name) ?? []) readings.set(pair, reading);
  }
}

/** What one command can probe: small packets, packets of one length, or any TCP ports. */
type Way = "echo" | "tcp" | number;

function wayOf(probe: Probe): Way {
  return probe.kind === "full-size" ? probe.bytes : probe.kind;
}

/** What a script calls a pair: `10.0.0.1`, or `10.0.0.1:6443`. */
function nameOf({ to, probe }: ProbedPair<Ip>): string {
  return probe.kind === "tcp" ? `${formatIp(to)}:${probe.port}` : formatIp(to);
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
