import { cached, everyStage, rowOf, type Segment, type StagedHost } from "#model/index.js";
import { type Ip, isLoopbackIp } from "#model/ip/index.js";
import { findLeaves } from "../layer2/find-leaves.js";
import { type CompiledHost, compileHost } from "../routing/compiled-host.js";
import { anycastRoutesOf } from "../routing/ipv6-anycast.js";
import { indexOwners } from "../routing/owners.js";
import type { FleetClasses } from "./classes.js";
import { type Name, networkName } from "./names.js";
import { findOverlayTables } from "./overlay-facts.js";

/**
 * The hosts, by index, that in all their stages have no effect on unicast between other hosts: no other host names them, they share no
 * address, answer ARP for themselves only, and carry no frames for others. The first host of each class is inspected.
 */
export function findBystanders(
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  { names, homes, named }: FleetClasses,
): ReadonlySet<number> {
  const tables = [...findOverlayTables(hosts).tables.keys()];
  const used = hosts[0]?.stages[0]?.isIpv6View ? findUsed(hosts) : new Set();
  const inspect = (host: StagedHost, index: number): boolean => {
    const isOwn = (name: Name): boolean => homes.homeOf(name)?.host === index;
    const stages = everyStage(host).map(compileHost);
    const subnets = tables.flatMap((table) => rowOf(table, host.id)?.subnet ?? []);
    return (
      subnets.every((subnet) => isOwn(networkName(subnet)) && isOwn(subnet.address)) &&
      [...indexOwners([stages]).keys()].every((ip) => isLoopbackIp(ip) || isOwn(ip)) &&
      stages.every((stage) => keepsToItself(stage, isOwn)) &&
      stages
        .flatMap(({ host }) => anycastRoutesOf(host))
        .every(({ destination: { address } }) => isOwn(address) || !used.has(address)) &&
      findLeaves([{ id: host.id, stages }], segments, []).hosts.size > 0
    );
  };
  const known = new Map<string | undefined, boolean>();
  const found = hosts.flatMap((host, index) =>
    !named.has(index) && cached(known, names[index], () => inspect(host, index)) ? index : [],
  );
  return new Set(found);
}

/** The addresses that a host may ask its neighbours for. */
function findUsed(hosts: readonly StagedHost[]): ReadonlySet<Ip | null> {
  const used = new Set<Ip | null>();
  for (const { addresses, routes } of hosts.flatMap(everyStage)) {
    for (const { ip } of addresses) used.add(ip);
    for (const { gateway } of routes) used.add(gateway);
  }
  return used;
}

/** A bridge entry for another MAC address may be a guest's, and WireGuard finds its peers by key. */
function keepsToItself(
  { host, leases, mayAnswerForOthers, isPartlyRead }: CompiledHost,
  isOwn: (name: Name) => boolean,
): boolean {
  return (
    !mayAnswerForOthers &&
    !isPartlyRead &&
    leases.length === 0 &&
    host.wireguard === undefined &&
    host.links.every(
      ({ type, mac, hasCarrier }) => type.kind === "loopback" || !hasCarrier || mac === null || isOwn(mac),
    ) &&
    host.fdb.every(({ master, mac }) => master === null || isOwn(mac))
  );
}
