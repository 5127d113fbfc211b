import { changeViews, type Host, mapHosts } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { withoutTargets } from "#model/probes/index.js";
import type { OpenedChange } from "./change.js";
import type { Network } from "./network.js";

/**
 * Collected state without the virtual IPs that a renumbering takes along. Guarded steps move those, so the proof must neither keep one
 * reachable nor take it for its holder's own address.
 */
export function withoutMovedVips(live: Network, { after, renumbered }: OpenedChange): Network {
  const moved = new Set(after.fleet?.clusters.flatMap(({ oldVip }) => oldVip ?? []));
  if (renumbered.length === 0 || moved.size === 0) return live;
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
