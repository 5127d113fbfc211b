/** One metric with its series. */
export interface MetricFamily {
  /** Without the prefix, and without `_total`. */
  readonly name: string;
  readonly type: "gauge" | "counter" | "histogram";
  readonly help: string;
  readonly samples: readonly MetricSample[];
}

/** One series; `suffix` is for the parts of a histogram. */
export type MetricSample = readonly [
  labels: Readonly<Record<string, string>>,
  value: number,
  suffix?: string,
];

/** OpenMetrics 1.0, or the older text format of Prometheus, which names a counter with its `_total` and has no end mark. */
export type MetricsFormat = "openmetrics" | "prometheus";

/** Writes metrics; those without series are left out. */
export function renderMetrics(families: readonly MetricFamily[], format: MetricsFormat): string {
  const lines = families.flatMap(({ name, type, help, samples }) => {
    const total = type === "counter" ? "_total" : "";
    const head = `pointsman_${name}${format === "prometheus" ? total : ""}`;
    const series = samples.map(
      ([labels, value, suffix = total]) => `pointsman_${name}${suffix}${renderLabels(labels)} ${value}`,
    );
    return samples.length === 0 ? [] : [`# HELP ${head} ${help}`, `# TYPE ${head} ${type}`, ...series];
  });
  return [...lines, ...(format === "openmetrics" ? ["# EOF"] : []), ""].join("\n");
}

function renderLabels(labels: MetricSample[0]): string {
  const pairs = Object.entries(labels).map(
    ([name, value]) => `${name}="${value.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n")}"`,
  );
  return pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
}
