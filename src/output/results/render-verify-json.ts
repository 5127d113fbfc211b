import { formatIPv4 } from "#model/ip/index.js";
import type { EvaluatedPair } from "#monitor/verify/index.js";
import type { VerifyView } from "./verify-view.js";

/** Yields every probe with its expected and observed result, one per line; see schemas/verify.schema.json. */
export function* renderVerifyJson(
  { pairs, counts, dns, components }: VerifyView,
  at: string,
): Generator<string, void> {
  const summary = {
    asExpected: counts["as-expected"],
    differs: counts.differs,
    nothingExpected: counts["nothing-expected"],
    notMeasured: counts["not-measured"],
  };
  yield `{"schemaVersion": 1, "at": ${JSON.stringify(at)}, "counts": ${JSON.stringify(summary)}, "probes": [`;
  let separator = "\n";
  for (const pair of pairs) {
    yield `${separator}${JSON.stringify(documentOf(pair))}`;
    separator = ",\n";
  }
  yield "\n]";
  if (dns !== undefined) yield `, "dns": ${JSON.stringify(dns)}`;
  if (components !== undefined)
    yield `, "components": ${JSON.stringify(components, ["host", "name", "state"])}`;
  yield "}\n";
}

function documentOf({ from, to, owners, probe, ...judged }: EvaluatedPair): object {
  const { kind, ...size } = probe;
  const { expected, verdicts, observed, outcome, why } = judged;
  return {
    from,
    to: formatIPv4(to),
    owners,
    probe: kind,
    ...size,
    expected,
    verdicts,
    observed,
    outcome,
    why,
  };
}
