import { formatIp, type Ip } from "#model/ip/index.js";
import type { MeasuredPair, Measurement } from "#model/probes/index.js";

/** Writes `measured.json`, one pair a line, in pieces. */
export function* renderMeasurement({ at, pairs, ipv6 }: Measurement): Generator<string, void> {
  yield `{"version": 1, "at": ${JSON.stringify(at)}`;
  yield* renderPairs("pairs", pairs);
  if (ipv6 !== undefined) yield* renderPairs("ipv6", ipv6);
  yield "}\n";
}

function* renderPairs(key: string, pairs: readonly MeasuredPair<Ip>[]): Generator<string, void> {
  yield `, "${key}": [`;
  let separator = "\n";
  for (const pair of pairs) {
    yield `${separator}${JSON.stringify(documentOf(pair))}`;
    separator = ",\n";
  }
  yield "\n]";
}

function documentOf({ from, to, probe, observed, why }: MeasuredPair<Ip>): object {
  const { kind, ...rest } = probe;
  return { from, to: formatIp(to), probe: kind, ...rest, observed, ...(why === "" ? {} : { why }) };
}
