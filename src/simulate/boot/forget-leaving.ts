import { type Host, linkOf, mapHosts, type Neighbour, type Snapshot } from "#model/index.js";
import type { Network } from "./network.js";

type Ends = Readonly<Record<"before" | "after", Network>>;

/**
 * Both ends of a change without what hosts have rightly learnt of the addresses that go, or that get another MAC address. Such an entry is
 * in every live state, and ends within a minute by itself, so nothing may depend on it. With it, a gateway would seem to work on after its
 * address is removed. And a router would hand a packet for the old address to a node, which forwards it back: a circle of a packet that
 * nobody would have answered.
 */
export function forgetLeaving(ends: Ends): Ends {
  const leaving = findLeaving(ends.before.snapshot, ends.after.snapshot);
  if (leaving.size === 0) return ends;
  const isKept = ({ ip, mac, state }: Neighbour): boolean =>
    state === "permanent" || state === "noarp" || !leaving.has(`${ip} ${mac}`);
  const forget = (host: Host): Host =>
    host.neighbours.every(isKept) ? host : { ...host, neighbours: host.neighbours.filter(isKept) };
  const within = (network: Network): Network => {
    const snapshot = mapHosts(network.snapshot, forget);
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
    host.addresses.map(({ ip, link }) => `${ip} ${linkOf(host, link)?.mac}`),
  );
}
