import {
  type Cluster,
  distinctRoutes,
  type Host,
  type HostId,
  type Invariant,
  networksOf,
} from "#model/index.js";
import {
  compareIps,
  contains,
  covers,
  familyOf,
  formatPrefix,
  type Ip,
  lastIpOf,
  offsetIp,
  type Prefix,
} from "#model/ip/index.js";

/** The Service network of each member. */
export function serviceNetworks(clusters: readonly Cluster[]): ReadonlyMap<HostId, Prefix> {
  const known = clusters.filter(({ serviceCidr }) => serviceCidr.length < familyOf(serviceCidr.address).bits);
  return new Map(
    known.flatMap(({ servers, agents, serviceCidr }) =>
      [...servers, ...agents].map(({ host }) => [host, serviceCidr]),
    ),
  );
}

/**
 * One address for each part of a Service network that a node's routes and rules distinguish in any stage, the API's address first.
 * Empty under IPVS, where every Service address is local.
 */
export function sampleServices(network: Prefix, stages: readonly Host[]): readonly Ip[] {
  if (stages[0]?.links.some(({ name }) => name === "kube-ipvs0")) return [];
  const parts = [...distinctRoutes(stages)]
    .map(({ destination }) => destination)
    .concat(stages.flatMap(({ rules }) => rules.flatMap(({ to }) => to ?? [])))
    .filter((part) => covers(network, part));
  const starts = parts.flatMap((part) => [part.address, offsetIp(lastIpOf(part), 1)]);
  const inside = starts.filter(
    (start) => compareIps(start, network.address) > 0 && compareIps(start, lastIpOf(network)) < 0,
  );
  return [...new Set([offsetIp(network.address, 1), ...inside])].sort(compareIps);
}

/** An invariant applies to Service addresses only if it names nothing else; one that exempts the internet does not apply. */
export function serviceInvariants(
  clusters: readonly Cluster[],
  invariants: readonly Invariant[],
): readonly Invariant[] {
  return invariants.filter(
    ({ to }) => to.kind === "prefix" && allOf(clusters).some((network) => covers(network, to.prefix)),
  );
}

/** Explains why a target that leaves a node without a route to this Service address is refused, and how to fix it. */
export function describeLostServices(clusters: readonly Cluster[], address: Ip): string {
  const network = allOf(clusters).find((each) => contains(each, address));
  const name = network === undefined ? "" : formatPrefix(network);
  return `A node would have no route to the Service network ${name}, so its host-network pods could not connect to Services. Keep a route via any gateway: \`routes: { add: [${name} via GATEWAY] }\`. No blackhole route or rule may override it.`;
}

function allOf(clusters: readonly Cluster[]): readonly Prefix[] {
  return clusters.flatMap((cluster) => networksOf(cluster, "serviceCidr"));
}
