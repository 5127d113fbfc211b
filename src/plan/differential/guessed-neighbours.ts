import {
  addressesOfLink,
  grouped,
  type Host,
  isDevice,
  type LinkName,
  networkOf,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { FAMILIES, familyOf, formatPrefix, type Ip } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import { type NetworkEnds, ownAddresses, routeTo } from "#plan/planner/index.js";
import { compileHost, type DomainMember, topologyOf } from "#simulate/dataplane/index.js";

/**
 * Names the hosts that start to reach each other directly, or as next hops, on a segment that was only guessed from addresses. A cloud's
 * private network looks like a switch, but delivers only what is sent to its gateway.
 */
export function findGuessedNeighbours({ before, after }: NetworkEnds): readonly Caveat[] {
  if (after.fleet?.hasGuessedSegments !== true) return [];
  const startsToAsk = ({ host }: DomainMember, { host: other }: DomainMember): boolean => {
    const old = before.snapshot.hosts.get(host.id) ?? host;
    return (
      host !== other &&
      !asksDirectly(old, before.snapshot.hosts.get(other.id) ?? other) &&
      asksDirectly(host, other)
    );
  };
  const isNewHop = ({ host }: DomainMember, { host: hop }: DomainMember): boolean => {
    const [old, oldHop] = [
      before.snapshot.hosts.get(host.id) ?? host,
      before.snapshot.hosts.get(hop.id) ?? hop,
    ];
    if (host === hop || isDevice(hop) || asksDirectly(old, oldHop)) return false;
    const used = gatewaysOf(old);
    return !FAMILIES.some((family) => viewOf(oldHop, family).addresses.some(({ ip }) => used.includes(ip)));
  };
  const askers = topologyOf(after.snapshot).domains.flatMap((members) => {
    const asked = sampleSubnets(members, before.snapshot);
    const owners = new Map(
      members.flatMap((member) => addressesOn(member).map((ip) => [ip, member] as const)),
    );
    const hopsOf = (member: DomainMember): readonly DomainMember[] =>
      gatewaysOf(member.host, member.link.name).flatMap((ip) => owners.get(ip) ?? []);
    return members.filter(
      (member) =>
        !isDevice(member.host) &&
        (asked.some((other) => startsToAsk(member, other)) ||
          hopsOf(member).some((hop) => isNewHop(member, hop))),
    );
  });
  if (askers.length === 0) return [];
  const hosts = fewQuoted([...new Set(askers.map(({ host }) => host.id))]);
  const message = `${hosts} will send directly, by ARP, to hosts that are not reached that way now. Their segment is only a guess, and a routed network, as in a cloud, would drop these packets. If they share a switch, remove the guess from \`assumptions\` in the fleet file.`;
  return [{ kind: "loss", message, notCovered: `the guessed segment of ${hosts}` }];
}

/** Two hosts stand for all that have the same subnets now. */
function sampleSubnets(members: readonly DomainMember[], { hosts }: Snapshot): readonly DomainMember[] {
  const subnetsOf = ({ host }: DomainMember): string =>
    ownAddresses(hosts.get(host.id))
      .map((address) => formatPrefix(networkOf(address)))
      .join();
  return grouped(members, subnetsOf).flatMap((same) => same.slice(0, 2));
}

function addressesOn({ host, link }: DomainMember): readonly Ip[] {
  return FAMILIES.flatMap((family) => addressesOfLink(viewOf(host, family), link.name)).map(({ ip }) => ip);
}

/** The next hops of a host's routes, on one link or on all. */
function gatewaysOf(host: Host, on?: LinkName): readonly Ip[] {
  return FAMILIES.flatMap((family) => viewOf(host, family).routes)
    .flatMap((route) => route.nextHops ?? [route])
    .flatMap(({ gateway, link }) => (gateway !== null && (on === undefined || link === on) ? gateway : []));
}

function asksDirectly(host: Host, other: Host): boolean {
  return FAMILIES.flatMap((family) => ownAddresses(viewOf(other, family))).some(({ ip }) => {
    const route = routeTo(compileHost(viewOf(host, familyOf(ip))), ip);
    return route?.type === "unicast" && (route.gateway ?? ip) === ip;
  });
}
