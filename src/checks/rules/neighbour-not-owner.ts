import { type Host, isMadeUp, isUnread, type Neighbour } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { checkNeighbourMac } from "../facts/conflicts.js";
import { isInUse } from "../facts/neighbour-state.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Neighbour entries that lead to another machine than the owner of the address. */
export const neighbourNotOwner = defineRule({
  name: "neighbour-not-owner",
  title: "A neighbour entry is not the owner's MAC address",
  explanation:
    "The kernel sends by the entry and asks nobody while it is in use: a stale or permanent entry with the wrong MAC address brings packets to the wrong host, which forwards them back (redirects, loops) or drops them. Only owners on the same segment are compared.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const { neighboursOf, ownersOf } = topologyOf(input.snapshot);
  return [...input.snapshot.hosts.values()].flatMap((host) =>
    host.neighbours.filter(isInUse).flatMap((entry) => {
      const members = neighboursOf(host, entry.link);
      // A domain is one array for all of its members.
      const legs = ownersOf(entry.ip).flatMap((owner) =>
        owner.links
          .filter((link) => members.length > 0 && neighboursOf(owner, link.name) === members)
          .map((link) => ({ host: owner, link })),
      );
      const macs = legs.map((leg) => (isUnknownMac(leg) ? null : leg.link.mac));
      const verdict = checkNeighbourMac(entry.mac, macs, () =>
        members.some(({ link }) => link.mac === entry.mac),
      );
      return verdict === "wrong" ? [describe(host, entry, legs, members)] : [];
    }),
  );
}

function isUnknownMac({ host, link }: DomainMember): boolean {
  return isUnread(host) && isMadeUp(link.mac);
}

function describe(
  host: Host,
  entry: Neighbour,
  legs: readonly DomainMember[],
  members: readonly DomainMember[],
): Found {
  const ip = formatIPv4(entry.ip);
  const holder = members.find((member) => member.link.mac === entry.mac);
  const who = holder === undefined ? "no host of the segment" : `\`${holder.host.id}\``;
  const command =
    entry.state === "permanent"
      ? `ip neigh del ${ip} dev ${entry.link}`
      : `ip neigh flush dev ${entry.link} to ${ip}`;
  return {
    severity: "error",
    message: `\`${host.id}\` has ${entry.mac} for \`${ip}\` on \`${entry.link}\`: that is the MAC address of ${who}, not of the owner \`${legs[0]?.host.id ?? ""}\`.`,
    host: host.id,
    source: null,
    evidence: [
      `the entry is \`${entry.state}\``,
      ...legs.map(
        (leg) =>
          `\`${leg.host.id}\`: ${isUnknownMac(leg) ? "an unknown MAC address" : leg.link.mac} on \`${leg.link.name}\``,
      ),
    ],
    wayOut: `Run \`${command}\` on \`${host.id}\`; if the entry comes back, somebody else answers ARP for \`${ip}\`.`,
  };
}
