import { groupBy } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { formatProbe } from "#model/probes/index.js";
import { type BaselinePair, pairId } from "./baseline.js";
import type { WatchFinding } from "./finding.js";
import { say } from "./messages.js";
import type { WatchReading } from "./revise-baseline.js";

/** A pair that did not end as expected when it was last measured. */
export interface RedPair {
  readonly id: string;
  /** The key of its alert, fixed for as long as the pair is red. */
  readonly key: string;
  readonly why: string;
}

/** Whether a probe was measured and had an unexpected result. */
export function isRed({ expected, observed }: WatchReading): boolean {
  return expected !== "open" && observed !== "not-measured" && observed !== expected;
}

/**
 * The red pairs after these readings. A pair clears only through a measurement, or when it is no longer probed. A new pair joins its
 * sender's alert if the sender fails to reach more hosts than fail to reach the target, otherwise the target's alert. One broken host
 * thus raises one alert per direction.
 */
export function reviseRed(
  red: readonly RedPair[],
  readings: readonly WatchReading[],
  pairOf: (id: string) => BaselinePair | undefined,
): readonly RedPair[] {
  const evaluated = readings.filter((reading) =>
    red.length > 0 ? reading.observed !== "not-measured" : isRed(reading),
  );
  const last = new Map(evaluated.map((reading) => [pairId(reading), reading]));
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
  const blame = ({ from, target }: BaselinePair): string =>
    (missed.get(from)?.length ?? 0) > (missing.get(target)?.length ?? 0)
      ? `flow:from:${from}`
      : `flow:to:${target}`;
  return now.map(({ id, why, pair }) => ({ id, key: keys.get(id) ?? blame(pair), why }));
}

/** Red pairs as findings. */
export function findInFlows(
  red: readonly RedPair[],
  pairOf: (id: string) => BaselinePair | undefined,
): readonly WatchFinding[] {
  return red.flatMap(({ id, key, why }) => {
    const pair = pairOf(id);
    if (pair === undefined || pair.expected === "open") return [];
    const { from, target: to, expected, isOwned } = pair;
    const address = formatIp(pair.to);
    const flow = { from, to, address, probe: formatProbe(pair.probe), expected, isOwned };
    const hosts = (key.startsWith("flow:to:") ? [to, from] : [from, to]).filter((host) => host !== address);
    return [{ key, kind: "flow", id, hosts, text: say.flow(flow, why), round: null, flow }];
  });
}
