import { addTo, type Host, type Link, type LinkName, linkOf, memoized, type Snapshot } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { Domain } from "../layer2/layer2.js";
import { buildSnapshotWorld, type World } from "./world.js";

/** A host's link as a member of a broadcast domain. */
export interface DomainMember {
  readonly host: Host;
  readonly link: Link;
}

/** A snapshot's wiring: which links are neighbours, and which hosts own which addresses. */
export interface Topology {
  readonly world: World;
  /** The members of each broadcast domain, in the order of hosts and links; a domain may have one member. */
  readonly domains: readonly (readonly DomainMember[])[];
  /** The members of this link's domain, including itself (all share one array); empty if it is down, unplugged or not Ethernet. */
  readonly neighboursOf: (host: Host, link: LinkName) => readonly DomainMember[];
  /** Whether all receivers of this link's frames are known. */
  readonly isClear: (host: Host, link: LinkName) => boolean;
  readonly ownersOf: (address: Ip) => readonly Host[];
}

/** Indexes a snapshot once, for as long as the value lives. */
export const topologyOf = memoized(buildTopology);

function buildTopology(snapshot: Snapshot): Topology {
  // Checks let one host stand for its class.
  const world = buildSnapshotWorld({ ...snapshot, bondPorts: undefined });
  const layer2 = world.layer2(() => 0);
  const members = new Map<Domain, DomainMember[]>();
  const domainByLink = new Map<Link, Domain>();
  const hosts = [...snapshot.hosts.values()];
  hosts.forEach((host, index) => {
    for (const link of host.links) {
      const domain = layer2.domainOf(index, link.name);
      if (domain === null || !isLeg(domain, index, link)) continue;
      addTo(members, domain, { host, link });
      domainByLink.set(link, domain);
    }
  });
  return {
    world,
    domains: [...members.values()],
    neighboursOf: (host, name) => {
      const link = linkOf(host, name);
      const domain = link === null ? undefined : domainByLink.get(link);
      return (domain === undefined ? undefined : members.get(domain)) ?? [];
    },
    isClear: ({ id }, name) => {
      const domain = layer2.domainOf(world.indexOf.get(id) ?? -1, name);
      return (domain?.fog ?? domain?.unknown ?? null) === null;
    },
    ownersOf: (address) =>
      (world.owners.get(address) ?? []).map((index) => hosts[index]).filter((host) => host !== undefined),
  };
}

/** Bridge ports receive frames but have no layer 3 of their own. */
function isLeg(domain: Domain, host: number, link: Link): boolean {
  return (domain.byHost.get(host) ?? []).some((leg) => leg.link === link.name && leg.mac === link.mac);
}
