import { findBalancers, POOLS_FILE, readManifest } from "#formats/pins/index.js";
import { askPools } from "#hosts/collect/index.js";
import { ASK_KUBECTL } from "#hosts/discover/index.js";
import { askAsRoot, type RootReading, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";
import { familyOf, formatIp, IPV6, type Ip, parseIp } from "#model/ip/index.js";
import type { BalancedService } from "#model/pools/index.js";
import { isUnforgivingPort, OVER } from "#model/probes/index.js";

/** A Service that has a ready endpoint, with the TCP port on which it is probed. */
export interface ProbedService {
  /** `NAMESPACE/NAME`. A dual-stack Service is listed again, with its second family after that. */
  readonly name: string;
  readonly port: number;
  /** null, like `nodePort`, if only nodes with one of its pods serve it: that pod may move. */
  readonly clusterIp: string | null;
  readonly nodePort: number | null;
  /** null if it is not a LoadBalancer; empty while it waits for an address. */
  readonly balancers: readonly string[] | null;
  readonly isDns: boolean;
  readonly isIpv6?: true;
}

/** How pods reach the API. */
export const API_SERVICE = "default/kubernetes";

const SERVICE_FIELDS = [
  "{.metadata.namespace}/{.metadata.name}",
  '{range .spec.ports[?(@.protocol=="TCP")]}{.port}:{.targetPort}:{.nodePort} {end}',
  "{.spec.clusterIPs[*]}",
  "{.status.loadBalancer.ingress[*].ip}",
  "{.spec.internalTrafficPolicy}",
  "{.spec.externalTrafficPolicy}",
  "{.metadata.labels.k8s-app}",
  "{.spec.type}",
];

const SERVICES = `
ask get services -A -o 'jsonpath={range .items[*]}service|${SERVICE_FIELDS.join("|")}{"\\n"}{end}' &&
ask get endpointslices -A -o 'jsonpath={range .items[*]}slice|{.metadata.namespace}/{.metadata.labels.kubernetes\\.io/service-name}|{.endpoints[*].conditions.ready}{"\\n"}{end}'`;

/** Calico, Cilium and Antrea have kinds of their own. */
const POLICIES = `
kinds=$(ask api-resources --verbs=list -o name | grep '^[a-z]*networkpolicies[.]' | tr '\\n' ,)
[ -n "$kinds" ] && ask get "\${kinds%,}" -A -o 'jsonpath={range .items[*]}policy|{.metadata.namespace}{"\\n"}{end}'`;

/** The Services, and whether their endpoints are ready. */
export const SERVICES_READING: RootReading = {
  name: "services",
  script: () => `${TOOL_PATH}\n${ASK_KUBECTL}${SERVICES}`,
};

/** The namespaces of network policies. */
export const POLICIES_READING: RootReading = {
  name: "policies",
  script: () => `${TOOL_PATH}\n${ASK_KUBECTL}${POLICIES}`,
};

/** Web servers are used to connections that send nothing. */
const WEB_PORTS = [80, 443, 8080, 8443];

/** The Services that can be probed, those with a web port first; null if no server answers. */
export async function askServices(
  sessionOf: SessionOf,
  servers: readonly HostId[],
): Promise<readonly ProbedService[] | null> {
  const rows = (await askServers(sessionOf, servers, SERVICES_READING))
    ?.split("\n")
    .map((line) => line.split("|"));
  if (rows === undefined) return null;
  const ready = new Set(
    rows.flatMap(([kind, name, states]) => (kind === "slice" && states?.includes("true") ? name : [])),
  );
  return rows
    .flatMap(([kind, ...fields]) => (kind === "service" && ready.has(fields[0]) ? parseService(fields) : []))
    .sort(webFirst);
}

/** The namespaces that have network policies, with "" for cluster-wide ones; null if no server answers. */
export async function askPolicies(
  sessionOf: SessionOf,
  servers: readonly HostId[],
): Promise<ReadonlySet<string> | null> {
  const text = await askServers(sessionOf, servers, POLICIES_READING);
  return text === null ? null : new Set(text.split("\n").flatMap((line) => line.split("|")[1] ?? []));
}

/** All Services of type LoadBalancer, whatever their ports, and how they are announced; null if no server answers. */
export async function askBalanced(
  sessionOf: SessionOf,
  servers: readonly HostId[],
): Promise<readonly BalancedService[] | null> {
  const pools = await askPools(sessionOf, servers);
  return pools && findBalancers(readManifest(pools.text, POOLS_FILE, pools.host)).services;
}

async function askServers(
  sessionOf: SessionOf,
  servers: readonly HostId[],
  reading: RootReading,
): Promise<string | null> {
  for (const server of servers) {
    const answer = await askAsRoot(sessionOf, server, reading, { timeoutMs: 25_000 });
    if (answer.ok && answer.value.code === 0) return answer.value.stdout;
  }
  return null;
}

function parseService(fields: readonly string[]): readonly ProbedService[] {
  const [name = "", ports = "", inner = "", outer = "", internal, external, app, type] = fields;
  const [chosen] = [...ports.matchAll(/(\d+):([\w-]*):(\d*)/g)]
    .filter(([, port = "", target = ""]) => !isUnforgivingPort(port) && !isUnforgivingPort(target))
    .map(([, port, , nodePort]) => ({ port: Number(port), nodePort: Number(nodePort) || null }))
    .sort(webFirst);
  if (chosen === undefined) return [];
  // One answer is enough for a probe, so each family has its own.
  const [clusterIps, balancers] = [addressesIn(inner), addressesIn(outer)];
  const families = [...new Set([...clusterIps, ...balancers].map(familyOf))];
  return families.map((family, index) => {
    const own = (all: readonly Ip[]) => all.filter((ip) => familyOf(ip) === family).map(formatIp);
    return {
      name: index === 0 ? name : name + OVER[family === IPV6 ? "ipv6" : "ipv4"],
      port: chosen.port,
      clusterIp: internal === "Local" ? null : (own(clusterIps)[0] ?? null),
      nodePort: external === "Local" ? null : chosen.nodePort,
      balancers: type === "LoadBalancer" ? own(balancers) : null,
      isDns: app === "kube-dns" && chosen.port === 53,
      ...(family === IPV6 && { isIpv6: true }),
    };
  });
}

function addressesIn(list: string): readonly Ip[] {
  return list.split(" ").flatMap((word) => parseIp(word) ?? []);
}

function webFirst(a: { readonly port: number }, b: { readonly port: number }): number {
  return Number(WEB_PORTS.includes(b.port)) - Number(WEB_PORTS.includes(a.port));
}
