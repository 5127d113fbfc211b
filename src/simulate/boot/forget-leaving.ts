import { changeViews, type Host, linkOf, mapHosts, type Neighbour, type Snapshot } from "#model/index.js";
import type { NetworkEnds } from "./change.js";
import type { Network } from "./network.js";

/**
 * Removes, from both ends of a change, correctly learnt entries for addresses that are removed or get a new MAC address. Every live
 * state has such entries and they expire within a minute, so nothing may depend on them. If they were kept, a gateway would seem to
 * work after its address is removed. A router would also send a packet for the old address to a node, which forwards it back: a loop
 * for a packet that no host would have answered.
 */
export function forgetLeaving(ends: NetworkEnds): NetworkEnds {
  const leaving = findLeaving(ends.before.snapshot, ends.after.snapshot);
  if (leaving.size === 0) return ends;
  const isKept = ({ ip, mac, state }: Neighbour): boolean =>
    state === "permanent" || state === "noarp" || !leaving.has(`${ip} ${mac}`);
  const forget = (host: Host): Host =>
    host.neighbours.every(isKept) ? host : { ...host, neighbours: host.neighbours.filter(isKept) };
  const within = (network: Network): Network => {
    const snapshot = mapHosts(network.snapshot, (host) => changeViews(host, forget));
    return snapshot === network.snapshot ? network : { ...network, snapshot };
  };
  return { before: within(ends.before), after: within(ends.after) };
}

function findLeaving(before: Snapshot, after: Snapshot): ReadonlySet<string> {
  const staying = new Set(listPairs(after));
  return new Set(listPairs(before).filter((pair) => !staying.has(pair)));
}

/** Each address with the MAC address of its link. */
function listPairs({ hosts }: Snapshot): readonly string[] {
  return [...hosts.values()].flatMap((host) =>
    [...host.addresses, ...(host.ipv6?.addresses ?? [])].map(
      ({ ip, link }) => `${ip} ${linkOf(host, link)?.mac}`,
    ),
  );
}
