import type { IPv4 } from "#ip/index.js";
import type { Host, Neighbour, Snapshot } from "#model/index.js";
import type { Network } from "./network.js";

type Ends = Readonly<Record<"before" | "after", Network>>;

/**
 * Both ends of a change without what hosts have rightly learnt of the addresses that members of a cluster give up. Such an entry is in every live
 * state, and ends within a minute by itself. Until then a router hands a packet for the old address to the node, which forwards it back: a circle
 * of a packet that nobody would have answered, and no reason to refuse the change.
 *
 * The target also forgets every other address that goes. Otherwise a gateway that the change removes would seem to work on.
 */
export function forgetLeaving(ends: Ends): Ends {
  const staying = addressesOf(ends.after.snapshot);
  const present = addressesOf(ends.before.snapshot);
  const leaving = findLeaving(ends.before, staying);
  return {
    before: forget(ends.before, ({ ip, mac }) => leaving.has(`${ip} ${mac}`)),
    after: forget(ends.after, ({ ip }) => present.has(ip) && !staying.has(ip)),
  };
}

function addressesOf({ hosts }: Snapshot): ReadonlySet<IPv4> {
  return new Set([...hosts.values()].flatMap(({ addresses }) => addresses.map(({ ip }) => ip)));
}

/** Each address with the Ethernet address of its link. */
function findLeaving({ fleet, snapshot }: Network, staying: ReadonlySet<IPv4>): ReadonlySet<string> {
  const members = (fleet?.clusters ?? []).flatMap(({ servers, agents }) => [...servers, ...agents]);
  return new Set(
    members.flatMap((member) => {
      const { addresses = [], links = [] } = snapshot.hosts.get(member.host) ?? {};
      return addresses
        .filter(({ ip }) => !staying.has(ip))
        .map(({ ip, link }) => `${ip} ${links.find(({ name }) => name === link)?.mac}`);
    }),
  );
}

function forget(network: Network, isOver: (entry: Neighbour) => boolean): Network {
  const isKept = (entry: Neighbour): boolean =>
    entry.isProxy || entry.state === "permanent" || entry.state === "noarp" || !isOver(entry);
  const within = (host: Host): Host =>
    host.neighbours.every(isKept) ? host : { ...host, neighbours: host.neighbours.filter(isKept) };
  const hosts = new Map([...network.snapshot.hosts].map(([id, host]) => [id, within(host)]));
  const isSame = [...hosts].every(([id, host]) => host === network.snapshot.hosts.get(id));
  return isSame ? network : { ...network, snapshot: { ...network.snapshot, hosts } };
}
