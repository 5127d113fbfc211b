import type { DhcpRange, Host } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { allAddresses, type PlacedAddress } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A DHCP range includes static addresses on its segment, so the server may hand out a duplicate. The server's
 * own addresses are ignored, and so are those that it reserves for their hosts.
 *
 * **Fix:** Change the range, move the hosts, or reserve their addresses.
 */
export const dhcpRangeOverStatic = defineRule({
  name: "dhcp-range-over-static",
  title: "A DHCP range covers static addresses",
  explanation:
    "The DHCP server may lease a static address to another client, especially while its owner is down. Both hosts then answer ARP for it, and the first reply wins.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  return [...input.configurations].flatMap(([id, { dhcpRanges }]) => {
    const server = input.snapshot.hosts.get(id);
    return server === undefined ? [] : dhcpRanges.flatMap((range) => checkRange(input, server, range));
  });
}

function checkRange(input: CheckInput, server: Host, range: DhcpRange): readonly Found[] {
  // A live snapshot also contains leased addresses; a cold boot has only static ones.
  const isStatic = allAddresses(input.booted ?? input.snapshot);
  const inRange = isStatic.filter(
    (placed) =>
      placed.host.id !== server.id &&
      !isLeased(input, placed) &&
      placed.address.ip >= range.first &&
      placed.address.ip <= range.last &&
      !isReserved(input, server, placed) &&
      hears(input, server, range, placed),
  );
  return inRange.length === 0 ? [] : [describe(server, range, inRange)];
}

/** A booted host also has reserved addresses and, given live state, all leased ones. */
function isLeased({ configurations }: CheckInput, { host, address }: PlacedAddress): boolean {
  const { dynamicLinks = [], steps = [] } = configurations.get(host.id) ?? {};
  return (
    dynamicLinks.some(({ link }) => link === address.link) &&
    !steps.some(({ operation }) => operation.kind === "address-add" && operation.address.ip === address.ip)
  );
}

/** A server leases a reserved address to no other client. */
function isReserved(
  { configurations }: CheckInput,
  server: Host,
  { host, link, address }: PlacedAddress,
): boolean {
  return (configurations.get(server.id)?.dhcpReservations ?? []).some(
    ({ ip, macs, name }) => ip === address.ip && (macs.some((mac) => mac === link.mac) || name === host.id),
  );
}

function hears(input: CheckInput, server: Host, range: DhcpRange, placed: PlacedAddress): boolean {
  const segment = range.link === null ? [] : topologyOf(input.snapshot).neighboursOf(server, range.link);
  return segment.length === 0 || segment.some((member) => member.host.id === placed.host.id);
}

function describe(server: Host, range: DhcpRange, inRange: readonly PlacedAddress[]): Found {
  const span = `\`${formatIp(range.first)}\` to \`${formatIp(range.last)}\``;
  const count = inRange.length === 1 ? "one static address" : `${inRange.length} static addresses`;
  return {
    severity: "error",
    subject: `${formatIp(range.first)}-${formatIp(range.last)}`,
    parts: inRange.map(({ address }) => `${server.id} ${formatIp(address.ip)}`),
    message: `The DHCP range ${span} on \`${server.id}\` includes ${count}.`,
    host: server.id,
    source: range.source,
    evidence: fewLines(
      inRange.map(
        ({ host, link, address }) => `\`${host.id}\`: \`${formatIp(address.ip)}\` on \`${link.name}\``,
      ),
    ),
    wayOut: "Change the range, move these hosts out of it, or reserve their addresses for them.",
  };
}
