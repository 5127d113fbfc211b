import type { HostId } from "#model/index.js";
import type { FlowResult, Hop } from "#simulate/dataplane/index.js";
import { renderJson } from "./render-json.js";

/** One destination of a matrix. */
export interface FlowDestination {
  readonly address: string;
  /** What it is to the clusters of the fleet file; without one it is `host` or `other`. */
  readonly kind: "node" | "pod-network" | "service" | "vip" | "host" | "other";
  readonly owners: readonly HostId[];
}

/** Who is in a matrix, and to whom its flows do not go. */
export interface MatrixHosts {
  readonly hosts: readonly HostId[];
  readonly clusters: readonly {
    readonly name: string;
    readonly servers: readonly HostId[];
    readonly agents: readonly HostId[];
  }[];
  /** The hosts of which no address is known, but for those that a cluster gives: no flow says whether they can be reached. */
  readonly withoutAddress: readonly HostId[];
  /** The links that get an address which the files do not tell. */
  readonly leases: readonly { readonly host: HostId; readonly link: string }[];
}

/** What there is to show of a matrix. Flows come host by host, each to all targets in their order. */
export interface MatrixFlows extends MatrixHosts {
  readonly targets: readonly FlowDestination[];
  readonly flows: Iterable<FlowResult>;
}

/** One flow as `trace --json` prints it; the fields are those of the matrix. */
export function renderTraceJson(flow: FlowResult): string {
  return renderJson(flowJson(flow));
}

/** The matrix as `matrix --json` prints it, one flow a line, in pieces: it may be too long for one string. */
export function* renderMatrixJson(matrix: MatrixFlows): Generator<string, void> {
  const { hosts, clusters, withoutAddress, leases, targets, flows } = matrix;
  // Written once for each address: a copy of each flow would take a third longer.
  const written = new Map(targets.map(({ address, ...target }) => [address, JSON.stringify(target)]));
  const head = JSON.stringify({ hosts, clusters, withoutAddress, leases }).slice(1, -1);
  yield `{"schemaVersion": 1, ${head}, "flows": [`;
  let separator = "\n";
  for (const flow of flows) {
    yield `${separator}${JSON.stringify(flowJson(flow)).slice(0, -1)},"target":${written.get(flow.to)}}`;
    separator = ",\n";
  }
  yield "\n]}\n";
}

/** Most flows have no internal field, and are not copied. */
function flowJson(flow: FlowResult): object {
  if (flow.redirects === undefined && flow.hops.every(({ cause }) => cause === undefined)) return flow;
  return { ...flow, hops: flow.hops.map(hopJson), redirects: undefined };
}

/** A hop without its internal field. */
export function hopJson({ cause: _, ...hop }: Hop): object {
  return hop;
}
