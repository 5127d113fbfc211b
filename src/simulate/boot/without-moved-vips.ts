import { changeViews, type Host, mapHosts, statesAddress } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import type { BalancedService } from "#model/pools/index.js";
import { withoutTargets } from "#model/probes/index.js";
import type { OpenedChange } from "./change.js";
import type { Network } from "./network.js";

/**
 * Collected state without the moving addresses that a renumbering takes along: the virtual IPs of clusters, and those of Services.
 * Guarded steps move these, so the proof must neither keep one reachable nor take it for its holder's own address.
 */
export function withoutMovedVips(
  live: Network,
  { before, after, renumbered }: OpenedChange,
  readServices: () => readonly BalancedService[],
): Network {
  if (renumbered.length === 0) return live;
  const ofServices = readServices()
    .flatMap(({ announcer, requested }) => (announcer === "kube-vip" ? requested : []))
    .filter((ip) => renumbered.some(({ from }) => contains(from, ip)))
    .filter((ip) =>
      [...after.configurations.values(), ...before.configurations.values()].every(
        (each) => !statesAddress(each, ip),
      ),
    );
  const moved = new Set([
    ...(after.fleet?.clusters ?? []).flatMap(({ oldVip }) => oldVip ?? []),
    ...ofServices,
  ]);
  if (moved.size === 0) return live;
  const { snapshot, measurement } = live;
  return {
    ...live,
    snapshot: mapHosts(snapshot, (host) => changeViews(host, (view) => withoutAddresses(view, moved))),
    ...(measurement && {
      measurement: withoutTargets(measurement, (to) => moved.has(to)),
    }),
  };
}

function withoutAddresses(host: Host, moved: ReadonlySet<Ip>): Host {
  if (![...host.addresses, ...host.neighbours].some(({ ip }) => moved.has(ip))) return host;
  return {
    ...host,
    addresses: host.addresses.filter(({ ip }) => !moved.has(ip)),
    routes: host.routes.filter(
      ({ type, protocol, destination }) =>
        (type !== "local" && protocol !== "kernel") || !moved.has(destination.address),
    ),
    neighbours: host.neighbours.filter(({ ip, state }) => state === "permanent" || !moved.has(ip)),
  };
}
