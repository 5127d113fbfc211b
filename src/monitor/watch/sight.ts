import type { Host } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { type Facts, factsOf } from "./facts.js";
import { isMoving, type Lens, steadyPart } from "./steady-part.js";

/** What a watch keeps of the network of a host. */
export interface NetworkSight {
  readonly facts: Facts;
  /** Every address that it has, with where it is: `moving` ones are virtual, and on the `loopback` nobody is told by ARP. */
  readonly addresses: ReadonlyMap<string, "steady" | "moving" | "loopback" | "other">;
  /** The Ethernet addresses of its own VXLAN links, by the addresses on them. */
  readonly tunnelEnds: ReadonlyMap<string, string>;
  /** What it takes to be those of others. */
  readonly tunnelPeers: ReadonlyMap<string, string>;
}

/** One look at a host. */
export interface Sight {
  readonly network: NetworkSight;
  /** Another one after each boot; empty where the host does not say. */
  readonly bootId: string;
  /** null: no member answers on this host. */
  readonly etcd: NonNullable<Host["etcdHealth"]> | null;
  /** null: the host tracks no connections. */
  readonly connections: { readonly count: number; readonly limit: number } | null;
}

/** The last that was heard of a host, and the round in which it was asked. */
export type Heard =
  | { readonly kind: "seen"; readonly round: number; readonly sight: Sight }
  | { readonly kind: "silent"; readonly round: number; readonly why: string };

/** What a watch keeps of a host on which `owners` is noted. */
export function networkSightOf(host: Host, lens: Lens): NetworkSight {
  const part = steadyPart(host, lens);
  const steady = new Set(part.addresses);
  const links = new Map(part.links.map((link) => [link.name, link]));
  const tunnelOf = (name: Host["links"][number]["name"]): string | null => {
    const link = links.get(name);
    return link?.type.kind === "vxlan" ? link.mac : null;
  };
  return {
    facts: factsOf(host, lens),
    addresses: new Map(
      host.addresses.map((address) => {
        const kind = links.get(address.link)?.type.kind;
        const place = kind !== undefined && isMoving(address, host, lens) ? "moving" : "other";
        const where = steady.has(address) ? "steady" : place;
        return [formatIPv4(address.ip), kind === "loopback" || kind === "dummy" ? "loopback" : where];
      }),
    ),
    tunnelEnds: new Map(
      part.addresses.flatMap(({ ip, link }) => {
        const mac = tunnelOf(link);
        return mac === null ? [] : [[formatIPv4(ip), mac]];
      }),
    ),
    tunnelPeers: new Map(
      part.neighbours.flatMap(({ ip, link, mac }) =>
        mac === null || tunnelOf(link) === null ? [] : [[formatIPv4(ip), mac]],
      ),
    ),
  };
}
