import type { RunProgram } from "#apply/engine/index.js";
import { findPods, inParallel, type NodePods, type SessionOf } from "#hosts/probe/index.js";
import { type HostId, networksOf } from "#model/index.js";
import { formatIp, offsetIp, type Prefix } from "#model/ip/index.js";
import type { BalancedService } from "#model/pools/index.js";
import { clustersOf, type PlanFile } from "#plan/file/index.js";
import { API_SERVICE, askBalanced, askPolicies, askServices, type ProbedService } from "./ask-services.js";

/** The name of the pre-flight check. Skipping it leaves workloads out of the gates. */
export const WORKLOADS = "workloads";

/** What a cluster runs before a change. */
export interface ClusterWorkloads {
  /** Those that are asked about Services. */
  readonly servers: readonly HostId[];
  /** null: the node did not answer. */
  readonly nodes: ReadonlyMap<HostId, NodePods | null>;
  /** The cluster IPs of the API and of DNS, if they are known. */
  readonly api: string | null;
  readonly dns: string | null;
  /** All others. */
  readonly services: readonly ProbedService[];
  /** Those of type LoadBalancer, including the ones that cannot be probed. Missing: none are known. */
  readonly balanced?: readonly BalancedService[];
  /** The namespaces that are known to have network policies; "" stands for all. */
  readonly policed: ReadonlySet<string>;
}

const MAX_SERVERS = 3;
const AT_ONCE = 32;

/** Reads the pods and Services of each cluster. A fix has no time to wait for an API server. */
export function surveyWorkloads(
  sessionOf: SessionOf,
  plan: PlanFile,
  { hosts, fix }: Pick<RunProgram, "hosts" | "fix">,
): Promise<readonly ClusterWorkloads[]> {
  const reached = new Set(hosts);
  return inParallel(clustersOf(plan), 1, async (cluster) => {
    const among = (members: typeof cluster.servers): readonly HostId[] =>
      members.map(({ host }) => host).filter((host) => reached.has(host));
    const found = await inParallel(among([...cluster.servers, ...cluster.agents]), AT_ONCE, async (node) => {
      const pods = await findPods(sessionOf, node);
      return [node, pods.ok ? pods.value : null] as const;
    });
    const nodes = new Map(found);
    const servers = fix === undefined ? among(cluster.servers).slice(0, MAX_SERVERS) : [];
    const services = await askServices(sessionOf, servers);
    const sorted = sortServices(services ?? []);
    const policed = sorted.services.length === 0 ? null : await askPolicies(sessionOf, servers);
    const balanced = services === null ? null : await askBalanced(sessionOf, servers);
    const isDenied = services === null && servers.some((server) => nodes.get(server)?.isRoot === false);
    return {
      servers,
      nodes,
      ...sorted,
      ...(balanced?.length && { balanced }),
      policed: policed ?? new Set<string>(),
      ...(isDenied && usualAddresses(networksOf(cluster, "serviceCidr")[0] ?? null)),
    };
  });
}

function sortServices(all: readonly ProbedService[]): Pick<ClusterWorkloads, "api" | "dns" | "services"> {
  const api = all.find(({ name }) => name === API_SERVICE);
  const dns = all.find(({ isDns, clusterIp }) => isDns && clusterIp !== null);
  const services = all.filter((service) => service !== api && service !== dns);
  return { api: api?.clusterIp ?? null, dns: dns?.clusterIp ?? null, services };
}

/** For a login that may not use kubectl: the API has the first address of the Service network, and DNS usually the tenth. */
function usualAddresses(network: Prefix | null): Pick<ClusterWorkloads, "api" | "dns"> {
  const at = (offset: number): string | null =>
    network === null || network.length === 32 ? null : formatIp(offsetIp(network.address, offset));
  return { api: at(1), dns: at(10) };
}
