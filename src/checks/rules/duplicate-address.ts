import {
  type Address,
  addressesOfLink,
  type Group,
  grouped,
  type Host,
  type Snapshot,
} from "#model/index.js";
import { FAMILIES, familyOf, formatIp, IPV6, isOnEveryLink, linkLocalOf } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import { type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { findDuplicateAddresses } from "../facts/conflicts.js";
import { addressesOf, type PlacedAddress } from "../facts/topology.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";
import { wordsOf } from "../findings/words.js";

/**
 * @check Two hosts have the same address, so whichever answers ARP first gets the traffic. It is an error on one
 * segment, and a warning across segments. Host-local interfaces, such as container bridges, are ignored.
 *
 * **Fix:** Keep the address on one host, then run `ip neigh flush dev IFACE` on its neighbours. Use keepalived or
 * kube-vip for a virtual IP.
 */
export const duplicateAddress = defineRule({
  name: "duplicate-address",
  families: FAMILIES,
  harm: "breaks",
  title: "Two hosts have the same address",
  explanation:
    "Both hosts answer ARP and the first reply wins, so traffic moves between them as ARP entries expire. Addresses on host-local interfaces, such as container bridges and loopback, may repeat. With IPv6, the later host detects the duplicate and does not use the address.",
  check,
});

interface Heard extends PlacedAddress {
  readonly domain: number;
}

function check(input: CheckInput): readonly Found[] {
  const { domains } = topologyOf(input.snapshot);
  const heard = domains.flatMap((members, domain): readonly Heard[] => {
    const isShared = new Set(members.map((member) => member.host.id)).size > 1;
    return isShared ? addressesOf(members).map((placed) => ({ ...placed, domain })) : [];
  });
  const all = [
    ...findDuplicateAddresses(heard),
    ...(input.family === IPV6 ? domains.flatMap(findLinkLocal) : []),
  ];
  const reported = new Set(all.flat().map(({ address }) => address));
  return [
    // `duplicate-mac` reports the cause of equal generated addresses.
    ...all.filter((same) => !same.every(isFromMac)).map((placed) => describe(placed, input.today)),
    ...[...input.snapshot.hosts.values()].flatMap((host) =>
      host.addresses
        .filter((own) => own.dad === "failed" && !reported.has(own))
        .map((own) => describeFailed(host, own)),
    ),
  ];
}

/** A link-local address may repeat on another segment. */
function findLinkLocal(members: readonly DomainMember[], domain: number): readonly Group<Heard>[] {
  return findDuplicateAddresses(
    members.flatMap(({ host, link }) =>
      addressesOfLink(host, link.name).flatMap((address) =>
        isOnEveryLink(address.ip) ? { host, link, address, domain } : [],
      ),
    ),
  );
}

function isFromMac({ link, address }: PlacedAddress): boolean {
  return link.mac !== null && address.ip === linkLocalOf(link.mac);
}

function describeFailed({ id }: Host, { ip, link, source }: Address): Found {
  const subject = formatIp(ip);
  return {
    severity: isOnEveryLink(ip) ? "warning" : "error",
    subject,
    message: `\`${id}\` cannot use \`${subject}\` on \`${link}\`: duplicate address detection failed.`,
    host: id,
    source,
    evidence: ["the address is marked `dadfailed`", "no other known host has it"],
    wayOut:
      "Choose an unused address, or find the device that has this one. The kernel tries again only if the address is removed and added.",
  };
}

function describe(placed: Group<Heard>, current: Snapshot | undefined): Found {
  const [first, ...rest] = placed;
  const other = rest.find((one) => one.host.id !== first.host.id) ?? first;
  const isOnOneSegment = grouped(placed, ({ domain }) => domain).flatMap(findDuplicateAddresses).length > 0;
  const blamed =
    placed.find(({ address }) => address.dad === "failed") ??
    [other, ...placed].find((one) => isNew(one, current)) ??
    other;
  const ip = formatIp(other.address.ip);
  const owners = [...new Set(placed.map((one) => one.host.id))];
  return {
    severity: isOnOneSegment ? "error" : "warning",
    parts: owners.map((host) => `${host} ${ip}`),
    subject: ip,
    message: `\`${ip}\` is assigned to ${quotedAnd(owners)}${isOnOneSegment ? " on the same segment" : ", on different segments"}.`,
    host: blamed.host.id,
    source: blamed.address.source,
    evidence: placed.map(
      (one) =>
        `\`${one.host.id}\`: \`${ip}/${one.address.length}\` on \`${one.link.name}\`${one.link.mac === null ? "" : `, ${one.link.mac}`}`,
    ),
    wayOut: `Keep \`${ip}\` on one host and move the others to unused addresses. Then flush the ${wordsOf(familyOf(other.address.ip)).cache} caches on the segment.`,
  };
}

function isNew({ host, address }: PlacedAddress, current: Snapshot | undefined): boolean {
  return current?.hosts.get(host.id)?.addresses.some(({ ip }) => ip === address.ip) !== true;
}
