import { type Group, grouped, type Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { findDuplicateAddresses } from "../facts/conflicts.js";
import { addressesOf, type PlacedAddress } from "../facts/topology.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** One address on two hosts. */
export const duplicateAddress = defineRule({
  name: "duplicate-address",
  harm: "breaks",
  title: "Two hosts have the same address",
  explanation:
    "Both hosts answer ARP and the first reply wins, so traffic moves between them as ARP entries expire. Addresses on host-local interfaces, such as container bridges and loopback, may repeat.",
  check,
});

interface Heard extends PlacedAddress {
  readonly domain: number;
}

function check(input: CheckInput): readonly Found[] {
  const heard = topologyOf(input.snapshot).domains.flatMap((members, domain): readonly Heard[] => {
    const isShared = new Set(members.map((member) => member.host.id)).size > 1;
    return isShared ? addressesOf(members).map((placed) => ({ ...placed, domain })) : [];
  });
  return findDuplicateAddresses(heard).map((placed) => describe(placed, input.today));
}

function describe(placed: Group<Heard>, current: Snapshot | undefined): Found {
  const [first, ...rest] = placed;
  const other = rest.find((one) => one.host.id !== first.host.id) ?? first;
  const isOnOneSegment = grouped(placed, ({ domain }) => domain).flatMap(findDuplicateAddresses).length > 0;
  const blamed = [other, ...placed].find((one) => isNew(one, current)) ?? other;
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
    wayOut: `Keep \`${ip}\` on one host and move the others to unused addresses. Then flush the ARP caches on the segment.`,
  };
}

function isNew({ host, address }: PlacedAddress, current: Snapshot | undefined): boolean {
  return current?.hosts.get(host.id)?.addresses.some(({ ip }) => ip === address.ip) !== true;
}
