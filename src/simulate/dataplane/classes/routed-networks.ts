import { distinctRoutes, everyStage, LOCAL_TABLE, type StagedHost } from "#model/index.js";
import { comparePrefixes, overlaps, type Prefix } from "#model/ip/index.js";
import { findKeptRoutes } from "./far-routes.js";
import { type Name, networkName } from "./names.js";

/** A network outside the fleet, and the only host that has a route to it. */
export interface RoutedNetwork {
  readonly host: number;
  readonly network: Prefix;
}

/** With fewer hosts, telling their networks apart costs less than exchanging them. */
const MIN_HOSTS = 3;

/**
 * Finds the networks that only one host has a route to, in the order of its stages and routes. Two such hosts can be exchanged together
 * with their networks. Routes that a host keeps claim nothing, because most flows can ignore them altogether.
 * None of the result overlaps another, or one of the `taken` networks and addresses.
 */
export function findRoutedNetworks(
  hosts: readonly StagedHost[],
  taken: () => readonly Prefix[],
): readonly RoutedNetwork[] {
  const routed = new Map<Name, RoutedNetwork | null>();
  hosts.forEach((staged, host) => {
    const kept = findKeptRoutes(staged);
    for (const { table, destination: network, protocol } of distinctRoutes(everyStage(staged))) {
      if (table === LOCAL_TABLE || protocol === "kernel") continue;
      const name = networkName(network);
      const isOwn = !routed.has(name) || routed.get(name)?.host === host;
      routed.set(name, isOwn && network.length > 0 && !kept.has(name) ? { host, network } : null);
    }
  });
  const candidates = [...routed.values()].filter((each) => each !== null);
  if (countHosts(candidates) < MIN_HOSTS) return [];
  const tangled = findOverlapping([...candidates.map(({ network }) => network), ...taken()]);
  const own = candidates.filter(({ network }) => !tangled.has(network));
  return countHosts(own) < MIN_HOSTS ? [] : own;
}

function countHosts(networks: readonly RoutedNetwork[]): number {
  return new Set(networks.map(({ host }) => host)).size;
}

/** A network sorts before those inside it. */
function findOverlapping(networks: readonly Prefix[]): ReadonlySet<Prefix> {
  const found = new Set<Prefix>();
  let widest: Prefix | undefined;
  for (const network of networks.toSorted(comparePrefixes)) {
    if (widest !== undefined && overlaps(widest, network)) found.add(widest).add(network);
    else widest = network;
  }
  return found;
}
