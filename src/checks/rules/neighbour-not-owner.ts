import { familyOfHost, type Host, isDevice, isPlaceholder, isUnread, type Neighbour } from "#model/index.js";
import { FAMILIES, formatIp, IPV4 } from "#model/ip/index.js";
import { type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { checkNeighbourMac } from "../facts/conflicts.js";
import { listNeighboursInUse } from "../facts/neighbour-state.js";
import { ownersFrom } from "../facts/topology.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";
import { wordsOf } from "../findings/words.js";

/**
 * @check An ARP entry has the wrong MAC address, so packets go to the wrong host. Failed and incomplete entries,
 * addresses on other segments, and the host's own addresses are ignored. If a plan takes an address that a cache shows
 * on an unknown machine, the entry is right, and the objection is `address-in-use:ADDRESS`.
 *
 * **Fix:** Remove the entry with `ip neigh flush`, adding `nud all` if it is permanent. Leave entries on `flannel.1`
 * alone. If the wrong entry returns, see [`one-mac-many-addresses`](#one-mac-many-addresses).
 */
export const neighbourNotOwner = defineRule({
  name: "neighbour-not-owner",
  families: FAMILIES,
  harm: "breaks",
  title: "An ARP entry has the wrong MAC address",
  explanation:
    "A stale or permanent ARP entry with the wrong MAC address sends packets to the wrong host, which drops them or forwards them back. Only addresses on the same segment are compared.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const { neighboursOf } = topologyOf(input.snapshot);
  return [...input.snapshot.hosts.values()].flatMap((host) =>
    listNeighboursInUse(host).flatMap((entry) => {
      const members = neighboursOf(host, entry.link);
      // All members of a domain share one array.
      const legs = ownersFrom(input.snapshot, host, entry.link, entry.ip).flatMap((owner) =>
        owner.links
          .filter((link) => members.length > 0 && neighboursOf(owner, link.name) === members)
          .map((link) => ({ host: owner, link })),
      );
      const macs = legs.map((leg) => (isUnknownMac(leg) ? null : leg.link.mac));
      const verdict = checkNeighbourMac(entry.mac, macs, () =>
        members.some(
          ({ host: other, link }) => link.mac === entry.mac && legs.every((leg) => leg.host !== other),
        ),
      );
      const isWrong = verdict === "wrong" && !showsFormerOwner(input, entry, members);
      return isWrong ? [describe(host, entry, legs, members)] : [];
    }),
  );
}

/** If a change gives a host the address of an unknown machine, the entry is right. The objection `address-in-use` is about that. */
function showsFormerOwner(
  { today, family }: CheckInput,
  { ip, mac }: Neighbour,
  members: readonly DomainMember[],
): boolean {
  if (today === undefined || family !== IPV4 || topologyOf(today).ownersOf(ip).length > 0) return false;
  return !members.some(({ host, link }) => link.mac === mac && !isDevice(host));
}

function isUnknownMac({ host, link }: DomainMember): boolean {
  return isUnread(host) && isPlaceholder(link.mac);
}

function describe(
  host: Host,
  entry: Neighbour,
  legs: readonly DomainMember[],
  members: readonly DomainMember[],
): Found {
  const ip = formatIp(entry.ip);
  const words = wordsOf(familyOfHost(host));
  const holder = members.find((member) => member.link.mac === entry.mac);
  const who = holder === undefined ? "an unknown host" : `\`${holder.host.id}\``;
  const command = (link: string): string =>
    `${words.ip} neigh flush dev ${link} to ${ip}${entry.state === "permanent" ? " nud all" : ""}`;
  const owners = legs.map((leg) => `\`${leg.host.id}\`${isUnknownMac(leg) ? "" : ` (${leg.link.mac})`}`);
  return {
    severity: "error",
    message: `\`${host.id}\` has a wrong ${words.cache} entry for \`${ip}\` on \`${entry.link}\`: ${entry.mac} belongs to ${who}, not \`${legs[0]?.host.id ?? ""}\`.`,
    host: host.id,
    source: null,
    evidence: [
      `the entry is \`${entry.state}\``,
      ...legs.map(
        (leg) =>
          `\`${leg.host.id}\`: ${isUnknownMac(leg) ? "an unknown MAC address" : leg.link.mac} on \`${leg.link.name}\``,
      ),
    ],
    shared: {
      fault: `Wrong ${words.cache} entry for \`${ip}\`, which belongs to ${owners.join(", ")}.`,
      cells: [entry.link, `${entry.mac} (${holder?.host.id ?? "unknown host"})`, entry.state.toUpperCase()],
      fix: `Run \`${command("IFACE")}\` on each host. If the entry returns, another host is answering ${words.discovery} for that address.`,
    },
    wayOut: `Run \`${command(entry.link)}\` on \`${host.id}\`. If the entry returns, another host is answering ${words.discovery} for \`${ip}\`.`,
  };
}
