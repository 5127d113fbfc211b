import { createHash } from "node:crypto";
import { randomSource } from "../lab/random-source.js";
import {
  isIPv6,
  nodesOf,
  type Outsider,
  outsidersOf,
  type Packet,
  type Site,
  withoutLength,
} from "./case.js";
import { guestAddress, INTERNET, neighbourName, podAddress } from "./machines.js";

export const PORTS = ["icmp", "tcp/443", "tcp/2049", "tcp/5432", "tcp/6443", "tcp/9100", "udp/53", "udp/514"];

/** Anything that sends and receives packets. */
export interface End {
  readonly name: string;
  /** The `sender` by which a verdict names it. */
  readonly kind: "host" | "pods" | "others";
  readonly addresses: readonly string[];
  readonly plug?: Outsider["plug"];
  readonly vlan?: number | undefined;
}

export function endsOf(site: Site): readonly End[] {
  const hosts = site.hosts.map(({ name, links }): End => {
    const all = links.flatMap((link) => (link.name === "wan" ? [] : link.addresses));
    return { name, kind: "host", addresses: all.filter((each) => !isIPv6(each)).map(withoutLength) };
  });
  const pods = nodesOf(site).map(
    ({ name }, place): End => ({ name: `${name}/pod`, kind: "pods", addresses: [podAddress(place)] }),
  );
  const guests = site.hosts.flatMap(({ name: host, guests }) =>
    guests.map(({ port, bridge, number, vlan }): End => {
      const addresses = [guestAddress(number, vlan)];
      return { name: `${host}/${port}`, kind: "others", addresses, plug: { host, bridge, port }, vlan };
    }),
  );
  const neighbours = [...new Set(guests.map(({ vlan }) => vlan))].map(
    (vlan): End => ({ name: neighbourName(vlan), kind: "others", addresses: [guestAddress(1, vlan)] }),
  );
  const outsiders = outsidersOf(site).map(
    ({ name, address, behind = [withoutLength(address)], plug }): End => ({
      name,
      kind: "others",
      addresses: behind,
      plug,
    }),
  );
  return [...hosts, ...pods, ...guests, ...neighbours, ...outsiders];
}

/**
 * Packets from every end to every address, on random ports; on more of them to a host with a firewall. Those of two ends depend only on
 * their names and the site's seed, so a shrunk case keeps them.
 */
export function randomPackets(site: Site): readonly Packet[] {
  const ends = endsOf(site);
  const filtering = site.hosts.flatMap(({ name, firewall }) => (firewall === undefined ? [] : name));
  // Guests in these networks have no router.
  const isClosed = ({ addresses }: End): boolean => addresses.some((each) => each.startsWith("192.168."));
  return ends.flatMap((from) =>
    ends
      .filter((to) => isClosed(to) === isClosed(from))
      .flatMap((to) => {
        const hash = createHash("sha256").update(`${site.surroundings?.seed} ${from.name} ${to.name}`);
        const random = randomSource(hash.digest().readUInt32BE());
        const count = filtering.includes(to.name) ? 4 : Math.min(2, 1 + filtering.length);
        return packetsBetween(from, to, (address) =>
          address === INTERNET ? ["icmp"] : random.shuffled(PORTS).slice(0, count),
        );
      }),
  );
}

/** A host chooses its source itself. An outsider stands for a machine at each of its addresses. */
export function packetsBetween(
  from: End,
  to: End,
  ports: (address: string) => readonly string[],
): readonly Packet[] {
  if (from.name === to.name) return [];
  const senders = from.kind === "host" ? [{}] : from.addresses.map((source) => ({ source }));
  return senders.flatMap((sender) =>
    to.addresses.flatMap((address) =>
      ports(address).map((port) => ({ from: from.name, ...sender, to: to.name, address, port })),
    ),
  );
}

/** The host of a pod or guest; otherwise the name itself. */
export function hostOf(name: string): string {
  return name.replace(/\/.*/, "");
}
