import { isPublicIp, isSharedIp, parseIp } from "#model/ip/index.js";
import { parseDestination } from "../destination.js";
import { guessClusters } from "./guess-clusters.js";
import { isPublic } from "./guess-networks.js";
import type { ReadCandidate } from "./read-candidate.js";

/**
 * The DHCP clients that seem to be at another site than the hosts with private static addresses. Such a host is in no cluster with
 * those. It has a cluster of its own beside theirs, or it alone is deployed through the internet or a VPN.
 */
export function findRemoteHosts(hosts: readonly ReadCandidate[]): readonly ReadCandidate[] {
  const local = hosts.filter(({ legs }) =>
    legs.some((leg) => leg.nics.length > 0 && leg.addresses.length > 0 && !isPublic(leg)),
  );
  if (local.length === 0) return [];
  const clusters = guessClusters(hosts).map(({ servers, agents }) => [...servers, ...agents]);
  const ofSite = clusters.filter((members) => local.some(({ name }) => members.includes(name))).flat();
  return hosts.filter((host) => {
    const isLeased = host.legs.every(
      ({ nics, addresses, routes }) => nics.length === 0 || addresses.length + routes.length === 0,
    );
    if (!isLeased || ofSite.includes(host.name)) return false;
    const hasOwnCluster = ofSite.length > 0 && clusters.flat().includes(host.name);
    return hasOwnCluster || (isReachedFromAfar(host) && !local.some(isReachedFromAfar));
  });
}

/** Tailscale's names are below ts.net. */
function isReachedFromAfar({ ssh }: ReadCandidate): boolean {
  const target = parseDestination(ssh ?? "")?.host ?? "";
  const ip = parseIp(target);
  if (ip === null) return target.endsWith(".ts.net");
  return isPublicIp(ip) || isSharedIp(ip);
}
