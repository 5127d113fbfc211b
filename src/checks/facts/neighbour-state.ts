import { type Host, holdsIp, type Neighbour } from "#model/index.js";

/**
 * The entries that the kernel uses without resolving them first; include/net/neighbour.h, NUD_VALID. It never uses one for the host's own
 * address, such as the one that a virtual IP's new holder keeps from before the failover.
 */
export function listNeighboursInUse(host: Host): readonly Neighbour[] {
  return host.neighbours.filter(({ state, isProxy, mac, ip }) => {
    const isResolved = state !== "failed" && state !== "incomplete";
    return !isProxy && mac !== null && isResolved && !holdsIp(host, ip);
  });
}
