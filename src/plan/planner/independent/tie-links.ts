import {
  DisjointSets,
  distinctRoutes,
  everyStage,
  groupBy,
  type Host,
  type HostId,
  type Link,
  type LinkName,
  leasesOf,
  type Route,
  type Segment,
  type StagedHost,
} from "#model/index.js";
import { findLenders } from "./find-lenders.js";

/** The member that stands for everything that any flow may meet. */
export const SHARED = "shared";

/** The member that stands for a link. What belongs to no link is shared. */
export function memberOf(host: HostId, link: LinkName | null): string {
  return link === null ? SHARED : `link ${host} ${link}`;
}

/** The member that stands for all frames with this tag. */
export function memberOfVlan(id: number): string {
  return `vlan ${id}`;
}

/** The values of one list that any of these stages has. */
export function inAnyStage<T>(stages: readonly Host[], listOf: (host: Host) => readonly T[]): readonly T[] {
  const found = new Set<T>();
  for (const list of new Set(stages.map(listOf))) for (const item of list) found.add(item);
  return [...found];
}

/**
 * Puts two links into one set if, in any stages, a frame may pass between them or one depends on the other. A link that carries VLANs
 * is shared, and so are tunnels and VRFs. A VLAN ID counts as the same VLAN on all segments.
 */
export function tieLinks(hosts: readonly StagedHost[], segments: readonly Segment[]): DisjointSets {
  const sets = new DisjointSets();
  const cables = [...listCables(segments), ...listGuestCables(hosts, segments)];
  for (const [port, other] of cables) sets.join(port, other);
  const cabled = new Set(cables.flat());
  for (const host of hosts) {
    const stages = everyStage(host);
    const ties = [
      ...inAnyStage(stages, ({ links }) => links).flatMap((link) => tiesOfLink(host.id, link, cabled)),
      ...[...distinctRoutes(stages)].flatMap((route) => tiesOfRoute(host.id, route)),
      ...[...inAnyStage(stages, leasesOf).map(({ link }) => link), ...findLenders(stages)].map(
        (link): Tie => [memberOf(host.id, link), SHARED],
      ),
    ];
    for (const [one, other] of ties) sets.join(one, other);
  }
  return sets;
}

type Tie = readonly [string, string];

function listCables(segments: readonly Segment[]): readonly Tie[] {
  return segments.flatMap(({ id, ports }) =>
    ports.flatMap(({ host, link, vlan }) =>
      [`segment ${id}`, ...(vlan ? [memberOfVlan(vlan)] : [])].map(
        (other): Tie => [memberOf(host, link), other],
      ),
    ),
  );
}

/** A NIC or tap that is in no segment leads to the hosts whose MAC addresses its bridge has learnt there. */
function listGuestCables(hosts: readonly StagedHost[], segments: readonly Segment[]): readonly Tie[] {
  const wired = new Set(listCables(segments).flat());
  const all = hosts.flatMap((host) =>
    inAnyStage(everyStage(host), ({ links }) => links).map((link) => ({ ...link, host: host.id })),
  );
  const byMac = groupBy(all, ({ mac }) => mac);
  const nics = all
    .filter(({ type }) => type.kind === "ethernet")
    .map(({ host, name }) => memberOf(host, name));
  const taps = new Set(nics.filter((nic) => !wired.has(nic)));
  return hosts.flatMap((host) =>
    inAnyStage(everyStage(host), ({ fdb }) => fdb).flatMap(({ link, mac, isPermanent }) => {
      const tap = memberOf(host.id, link);
      const guests = isPermanent || !taps.has(tap) ? [] : (byMac.get(mac) ?? []);
      return guests.map((guest): Tie => [tap, memberOf(guest.host, guest.name)]);
    }),
  );
}

function tiesOfLink(host: HostId, link: Link, cabled: ReadonlySet<string>): readonly Tie[] {
  const { type, master, bridgeVlans } = link;
  const own = memberOf(host, link.name);
  const ties: Tie[] = master === null ? [] : [[own, memberOf(host, master)]];
  if (type.kind === "vlan") ties.push([own, memberOfVlan(type.id)], [memberOf(host, type.lower), SHARED]);
  else if (!["ethernet", "bridge", "bond", "dummy"].includes(type.kind)) ties.push([own, SHARED]);
  if (type.kind === "vxlan") ties.push([memberOf(host, type.lower), SHARED]);
  const leadsNowhere = type.kind === "ethernet" && !cabled.has(own);
  if (bridgeVlans === undefined || leadsNowhere) return ties;
  const untagged = bridgeVlans.untagged.concat(bridgeVlans.pvid ?? []);
  return [...ties, ...untagged.map((vlan): Tie => [own, memberOfVlan(vlan)])];
}

/** A local route that someone has added, or a source-specific one, changes how the host validates all sources. */
function tiesOfRoute(host: HostId, { link, type, protocol, from, nextHops = [] }: Route): readonly Tie[] {
  const isSpecial = from !== undefined || (type === "local" && protocol !== "kernel");
  const others = [...nextHops.map((hop) => hop.link), ...(isSpecial ? [null] : [])];
  return others.map((other) => [memberOf(host, link), memberOf(host, other)]);
}
