import type { Fleet, HostRole, Zone } from "#model/index.js";
import {
  contains,
  covers,
  FAMILIES,
  familyOf,
  formatPrefix,
  overlaps,
  prefix,
  samePrefix,
} from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { quotedAnd } from "#model/text/index.js";
import { allAddresses, type PlacedAddress } from "../facts/topology.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check The fleet file's [`zones`](fleet.md#zones) say which roles of host belong in which prefix. This check reports
 * an address in a zone meant for other roles, or one whose subnet extends into such a zone. For example, a node with
 * `10.10.0.2/8` treats a guest zone `10.20.0.0/16` as on-link, so its traffic bypasses the router between the zones.
 *
 * An address that is in no zone gets a note, unless its host is a router. A host whose role has no zone is skipped.
 *
 * **Fix:** Use the zone's prefix length and route to other zones, or correct the zone in the fleet file.
 */
export const addressOutsideZone = defineRule({
  name: "address-outside-zone",
  families: FAMILIES,
  title: "An address or subnet is outside its zone",
  explanation:
    "The fleet file assigns roles to zones. A host whose address or subnet is in another zone reaches that zone directly, bypassing the router or firewall between them.",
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
  const own = fleet.zones.filter(
    (zone) => zone.roles.includes(role) && familyOf(zone.prefix.address) === familyOf(placed.address.ip),
  );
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
    message: `\`${cidr(placed)}\` on \`${placed.host.id}\` is in zone \`${foreign.name}\`, which does not allow role \`${role}\`.`,
    evidence: [zoneLine(foreign), ...own.map(zoneLine)],
    wayOut: `Give the host an address in ${quotedAnd(own.map((zone) => zone.name))}, or add the role to the zone in the fleet file.`,
  };
}

function inNoZone(placed: PlacedAddress, own: readonly Zone[]): Found {
  return {
    ...base(placed),
    severity: "note",
    message: `\`${cidr(placed)}\` on \`${placed.host.id}\` is not in any zone of the fleet file.`,
    evidence: own.map(zoneLine),
    wayOut: "Add a zone for this subnet to the fleet file, or move the host into an existing zone.",
  };
}

function reachesOut(placed: PlacedAddress, home: Zone, reached: readonly Zone[]): Found {
  return {
    ...base(placed),
    severity: "warning",
    message: `\`${cidr(placed)}\` on \`${placed.host.id}\` extends beyond zone \`${home.name}\` into ${quotedAnd(reached.map((zone) => zone.name))}.`,
    evidence: [zoneLine(home), ...reached.map(zoneLine)],
    shared: {
      fault: `The subnet extends beyond zone \`${home.name}\` into ${quotedAnd(reached.map((zone) => zone.name))}.`,
      cells: [placed.link.name, cidr(placed)],
    },
    wayOut: `Use the zone's prefix length (/${home.prefix.length}), and reach the other zones through the router. Preview the change with \`pointsman plan\`.`,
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
