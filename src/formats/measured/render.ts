import type { MeasuredPair, Measurement } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";

/** Writes `measured.json`, one pair a line, in pieces. */
export function* renderMeasurement({ at, pairs }: Measurement): Generator<string, void> {
  yield `{"version": 1, "at": ${JSON.stringify(at)}, "pairs": [`;
  let separator = "\n";
  for (const pair of pairs) {
    yield `${separator}${JSON.stringify(documentOf(pair))}`;
    separator = ",\n";
  }
  yield "\n]}\n";
}

function documentOf({ from, to, probe, observed, why }: MeasuredPair): object {
  const { kind, ...rest } = probe;
  return { from, to: formatIPv4(to), probe: kind, ...rest, observed, ...(why === "" ? {} : { why }) };
}
