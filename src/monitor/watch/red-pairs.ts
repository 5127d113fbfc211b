import { formatProbe, groupBy } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import type { WatchFinding } from "./finding.js";
import { say } from "./messages.js";
import type { WatchReading } from "./revise-wanted.js";
import { pairId, type WantedPair } from "./wanted.js";

/** A pair that did not end as expected when it was last measured. */
export interface RedPair {
  readonly id: string;
  /** Of its alarm; it keeps that for as long as it is red. */
  readonly key: string;
  readonly why: string;
}

/** Whether a probe was measured and ended otherwise than expected. */
export function isRed({ expected, observed }: WatchReading): boolean {
  return expected !== "open" && observed !== "not-measured" && observed !== expected;
}

/**
 * The red pairs after these readings. Only a measurement ends one, or that nobody asks for it any more. A new one joins the alarm of its
 * sender where that misses more hosts than miss its target, else that of its target: one broken host is one alarm in each direction.
 */
export function reviseRed(
  red: readonly RedPair[],
  readings: readonly WatchReading[],
  pairOf: (id: string) => WantedPair | undefined,
): readonly RedPair[] {
  const judged = readings.filter((reading) =>
    red.length > 0 ? reading.observed !== "not-measured" : isRed(reading),
  );
  const last = new Map(judged.map((reading) => [pairId(reading), reading]));
  const keys = new Map(red.map(({ id, key }) => [id, key]));
  const now = [
    ...red.filter(({ id }) => !last.has(id)),
    ...[...last].flatMap(([id, reading]) => (isRed(reading) ? [{ id, why: reading.why }] : [])),
  ].flatMap(({ id, why }) => {
    const pair = pairOf(id);
    const isStale =
      pair === undefined || pair.expected === "open" || (pair.expected === "lost") !== (why === "");
    return isStale ? [] : [{ id, why, pair }];
  });
  const ends = [...new Map(now.map(({ pair }) => [`${pair.from} ${pair.target}`, pair])).values()];
  const missed = groupBy(ends, ({ from }) => from);
  const missing = groupBy(ends, ({ target }) => target);
  const blame = ({ from, target }: WantedPair): string =>
    (missed.get(from)?.length ?? 0) > (missing.get(target)?.length ?? 0)
      ? `flow:from:${from}`
      : `flow:to:${target}`;
  return now.map(({ id, why, pair }) => ({ id, key: keys.get(id) ?? blame(pair), why }));
}

/** Red pairs as findings. */
export function findInFlows(
  red: readonly RedPair[],
  pairOf: (id: string) => WantedPair | undefined,
): readonly WatchFinding[] {
  return red.flatMap(({ id, key, why }) => {
    const pair = pairOf(id);
    if (pair === undefined || pair.expected === "open") return [];
    const { from, target: to, expected, isOwned } = pair;
    const address = formatIPv4(pair.to);
    const flow = { from, to, address, probe: formatProbe(pair.probe), expected, isOwned };
    const hosts = (key.startsWith("flow:to:") ? [to, from] : [from, to]).filter((host) => host !== address);
    return [{ key, kind: "flow", id, hosts, text: say.flow(flow, why), round: null, flow }];
  });
}
