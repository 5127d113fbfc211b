import { mapHosts } from "#model/index.js";
import type { NetworkEnds } from "./change.js";
import type { Network } from "./network.js";

/**
 * Notes on each host the networks that its tunnels of wg-quick may take, since no boot makes their routes. Both ends get those of the
 * target, so that they do not differ by them. A snapshot has the routes themselves.
 */
export function noteTunnels({ before, after }: NetworkEnds): NetworkEnds {
  const hasTunnels = [...after.configurations.values()].some(({ tunnels }) => tunnels !== undefined);
  if (before.directory !== undefined || !hasTunnels) return { before, after };
  const note = (network: Network): Network => ({
    ...network,
    snapshot: mapHosts(network.snapshot, (host) => {
      const tunnelNetworks = (after.configurations.get(host.id)?.tunnels ?? []).flatMap(
        ({ mayRoute }) => mayRoute,
      );
      return host.owners === undefined || tunnelNetworks.length === 0
        ? host
        : { ...host, owners: { ...host.owners, tunnelNetworks } };
    }),
  });
  return { before: note(before), after: note(after) };
}
