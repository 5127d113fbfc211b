import { type Fleet, type HostRole, isClusterLink, type Zone } from "#model/index.js";
import { contains, covers, formatPrefix, overlaps, prefix, samePrefix } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import { allAddresses, type PlacedAddress } from "../facts/topology.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Addresses that lie in a zone of other roles, or whose network reaches into one. */
export const addressOutsideZone = defineRule({
  name: "address-outside-zone",
  title: "An address or its prefix lies outside the host's zone",
  explanation:
    "The fleet file says which roles have addresses in which zone. A host in a foreign zone, or with a connected prefix that reaches into one, talks to it directly by ARP and bypasses the router or firewall between the zones.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const { fleet } = input;
  if (fleet === null || fleet.zones.length === 0) return [];
  const roles = new Map(fleet.hosts.map((host) => [host.id, host.role]));
  return allAddresses(input.snapshot)
    .filter(({ link }) => link.type.kind !== "loopback" && !isClusterLink(link))
    .flatMap((placed) => {
      const role = roles.get(placed.host.id);
      return role === undefined ? [] : checkAddress(fleet, role, placed);
    });
}

function checkAddress(fleet: Fleet, role: HostRole, placed: PlacedAddress): readonly Found[] {
  const own = fleet.zones.filter((zone) => zone.roles.includes(role));
  if (own.length === 0) return [];
  const { ip, length } = placed.address;
  const home = own.find((zone) => contains(zone.prefix, ip));
  if (home === undefined) {
    const foreign = fleet.zones.find((zone) => contains(zone.prefix, ip));
    if (foreign === undefined) return role === "router" ? [] : [inNoZone(placed, own)];
    return [inForeignZone(placed, role, foreign, own)];
  }
  const network = prefix(ip, length);
  const reached = fleet.zones.filter(
    (zone) => !own.includes(zone) && !covers(zone.prefix, home.prefix) && overlaps(zone.prefix, network),
  );
  const isWider = covers(network, home.prefix) && !samePrefix(network, home.prefix);
  return isWider && reached.length > 0 ? [reachesOut(placed, home, reached)] : [];
}

function inForeignZone(placed: PlacedAddress, role: HostRole, foreign: Zone, own: readonly Zone[]): Found {
  return {
    ...base(placed),
    severity: "warning",
    message: `\`${cidr(placed)}\` of \`${placed.host.id}\` lies in zone \`${foreign.name}\`, which is not for role \`${role}\`.`,
    evidence: [zoneLine(foreign), ...own.map(zoneLine)],
    wayOut: `Give the host an address in ${quotedAnd(own.map((zone) => zone.name))}, or add the role to the zone in the fleet file.`,
  };
}

function inNoZone(placed: PlacedAddress, own: readonly Zone[]): Found {
  return {
    ...base(placed),
    severity: "note",
    message: `\`${cidr(placed)}\` of \`${placed.host.id}\` lies in no zone of the fleet file.`,
    evidence: own.map(zoneLine),
    wayOut:
      "Add a zone for this network to the fleet file, or give the host an address in one that is there.",
  };
}

function reachesOut(placed: PlacedAddress, home: Zone, reached: readonly Zone[]): Found {
  return {
    ...base(placed),
    severity: "warning",
    message: `\`${cidr(placed)}\` of \`${placed.host.id}\` reaches beyond zone \`${home.name}\` into ${quotedAnd(reached.map((zone) => zone.name))}.`,
    evidence: [zoneLine(home), ...reached.map(zoneLine)],
    wayOut: `Plan the prefix length /${home.prefix.length} of its zone together with a route to the others through the router: \`pointsman plan\` says whether every flow survives it.`,
  };
}

function base({ host, address }: PlacedAddress): Pick<Found, "host" | "source"> {
  return { host: host.id, source: address.source };
}

function cidr({ address }: PlacedAddress): string {
  return formatPrefix({ address: address.ip, length: address.length });
}

function zoneLine(zone: Zone): string {
  return `zone \`${zone.name}\`: \`${formatPrefix(zone.prefix)}\` for ${quotedAnd(zone.roles)}`;
}
