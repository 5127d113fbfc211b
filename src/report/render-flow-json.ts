import type { FlowResult } from "#dataplane/index.js";
import type { HostId } from "#model/index.js";
import { renderJson } from "./render-json.js";

/** One destination of a matrix. */
export interface Destination {
  readonly address: string;
  /** What it is to the clusters of the fleet file; without one it is `host` or `other`. */
  readonly kind: "node" | "pod-network" | "service" | "vip" | "host" | "other";
  readonly owners: readonly HostId[];
}

interface MatrixFlows {
  readonly targets: readonly Destination[];
  readonly flows: Iterable<FlowResult>;
}

/** One flow as `trace --json` prints it; the fields are those of the matrix. */
export function renderTraceJson(flow: FlowResult): string {
  return renderJson(flow);
}

/** The matrix as `matrix --json` prints it, one flow a line, in pieces: it may be too long for one string. */
export function* renderMatrixJson({ targets, flows }: MatrixFlows): Generator<string, void> {
  // Written once for each address: a copy of each flow would take a third longer.
  const written = new Map(targets.map(({ address, ...target }) => [address, JSON.stringify(target)]));
  yield '{"schemaVersion": 1, "flows": [';
  let separator = "\n";
  for (const flow of flows) {
    yield `${separator}${JSON.stringify(flow).slice(0, -1)},"target":${written.get(flow.to)}}`;
    separator = ",\n";
  }
  yield "\n]}\n";
}
