import type { Host, HostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type Facts, factsOf } from "./facts.js";
import { isMoving, type Lens, steadyPart } from "./steady-part.js";
import { watchedViews } from "./watched-views.js";

/** What a watch keeps of the network of a host. */
export interface NetworkSight {
  readonly facts: Facts;
  /** All its addresses and their kinds: `moving` ones are virtual, and `loopback` ones are not announced by ARP. */
  readonly addresses: ReadonlyMap<string, "steady" | "moving" | "loopback" | "other">;
  /** The MAC addresses of all its interfaces. */
  readonly macs: readonly string[];
  /** The MAC addresses of its own VXLAN links, keyed by their IP addresses. */
  readonly tunnelEnds: ReadonlyMap<string, string>;
  /** The MAC addresses that it has for its peers' VXLAN links. */
  readonly tunnelPeers: ReadonlyMap<string, string>;
}

/** For each config file by its path, a text that changes when the file does. */
export type FileStamps = Readonly<Record<string, string>>;

/** One observation of a host. */
export interface Sight extends Pick<Host, "components"> {
  readonly network: NetworkSight;
  /** Missing if the host did not report them. */
  readonly files?: FileStamps;
  /** The MAC address that it has learnt for each neighbour. */
  readonly arp: ReadonlyMap<string, string>;
  /** Changes on each boot; empty if the host does not report it. */
  readonly bootId: string;
  /** null: no member answers on this host. */
  readonly etcd: NonNullable<Host["etcdHealth"]> | null;
  /** null: the host tracks no connections. */
  readonly connections: { readonly count: number; readonly limit: number } | null;
}

/** An observation, with its host and round. */
export interface HostSight extends Sight {
  readonly host: HostId;
  readonly round: number;
}

/** The latest result from a host, and the round in which it was queried. */
export type Heard =
  | { readonly kind: "seen"; readonly round: number; readonly sight: Sight }
  | { readonly kind: "silent"; readonly round: number; readonly why: string };

/** What a watch keeps of a host that is annotated with `owners`. */
export function networkSightOf(host: Host, lens: Lens): NetworkSight {
  const views = watchedViews(host).map((view) => listAddresses(view, lens));
  return {
    facts: factsOf(host, lens),
    addresses: new Map(views.flatMap(({ addresses }) => [...addresses])),
    macs: host.links.flatMap(({ mac }) => mac ?? []),
    tunnelEnds: new Map(views.flatMap(({ tunnelEnds }) => [...tunnelEnds])),
    tunnelPeers: new Map(views.flatMap(({ tunnelPeers }) => [...tunnelPeers])),
  };
}

function listAddresses(host: Host, lens: Lens): Omit<NetworkSight, "facts" | "macs"> {
  const part = steadyPart(host, lens);
  const steady = new Set(part.addresses);
  const links = new Map(part.links.map((link) => [link.name, link]));
  const tunnelOf = (name: Host["links"][number]["name"]): string | null => {
    const link = links.get(name);
    return link?.type.kind === "vxlan" ? link.mac : null;
  };
  return {
    addresses: new Map(
      host.addresses.map((address) => {
        const kind = links.get(address.link)?.type.kind;
        const place = kind !== undefined && isMoving(address, host, lens) ? "moving" : "other";
        const where = steady.has(address) ? "steady" : place;
        return [formatIp(address.ip), kind === "loopback" || kind === "dummy" ? "loopback" : where] as const;
      }),
    ),
    tunnelEnds: new Map(
      part.addresses.flatMap(({ ip, link }) => {
        const mac = tunnelOf(link);
        return mac === null ? [] : [[formatIp(ip), mac]];
      }),
    ),
    tunnelPeers: new Map(
      part.neighbours.flatMap(({ ip, link, mac }) =>
        mac === null || tunnelOf(link) === null ? [] : [[formatIp(ip), mac]],
      ),
    ),
  };
}
