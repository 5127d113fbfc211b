import type { HostId } from "#model/index.js";
import type { FlowResult, Hop } from "#simulate/dataplane/index.js";
import { renderJson } from "./render-json.js";

/** One destination of a matrix. */
export interface FlowDestination {
  readonly address: string;
  /** Its role in the fleet file's clusters. Without a fleet file it is `host` or `other`. */
  readonly kind: "node" | "pod-network" | "service" | "vip" | "host" | "other";
  readonly owners: readonly HostId[];
}

/** The hosts of a matrix, and the destinations that its flows do not cover. */
export interface MatrixHosts {
  readonly hosts: readonly HostId[];
  readonly clusters: readonly {
    readonly name: string;
    readonly servers: readonly HostId[];
    readonly agents: readonly HostId[];
  }[];
  /** Hosts with no known address except those that a cluster assigns. No flow shows whether they are reachable. */
  readonly withoutAddress: readonly HostId[];
  /** The links that get an address not specified in the files. */
  readonly leases: readonly { readonly host: HostId; readonly link: string }[];
}

/** A matrix for display. Flows are ordered by host, then by target. */
export interface MatrixFlows extends MatrixHosts {
  readonly targets: readonly FlowDestination[];
  readonly flows: Iterable<FlowResult>;
  /** The hosts also have IPv6 flows, which these are not. Only the text says so. */
  readonly omitsIpv6?: boolean;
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
export function hopJson({ cause: _, ruleKey: _key, ...hop }: Hop): object {
  return hop;
}
