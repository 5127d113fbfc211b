import type { Host, Snapshot } from "#model/index.js";
import { IPV6, type Ip } from "#model/ip/index.js";
import { type Hop, probeDiscovery, topologyOf } from "#simulate/dataplane/index.js";
import { findIpv6Sides, type Ipv6Side } from "../facts/ipv6-sides.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check A host's firewall drops neighbour solicitations or advertisements on an interface with a global IPv6 address.
 * IPv6 then works only until the cached neighbours expire. Accepting `established,related` is not enough: these packets
 * are untracked. The check warns if neighbour discovery fails with all of the host's gateways, or with every neighbour
 * in a sample of up to eight.
 *
 * **Fix:** Accept ICMPv6 types 135 and 136 from any address, not only from `fe80::/10`.
 */
export const neighbourDiscoveryDropped = defineRule({
  name: "neighbour-discovery-dropped",
  harm: "breaks",
  families: [IPV6],
  title: "A firewall drops IPv6 neighbour discovery",
  explanation:
    "Unlike ARP, neighbour discovery passes through the firewall, and conntrack does not track it. If it is dropped, IPv6 fails on that interface as soon as the cached neighbours expire.",
  check: ({ snapshot }) =>
    [...snapshot.hosts.values()].flatMap((host) =>
      findIpv6Sides(snapshot, host).flatMap((side) => checkSide(snapshot, host, side)),
    ),
});

function checkSide(snapshot: Snapshot, { id }: Host, side: Ipv6Side): readonly Found[] {
  const { world } = topologyOf(snapshot);
  const probe = (other: Ip): Hop | null =>
    probeDiscovery(world, world.indexOf.get(id) ?? 0, { ...side, other });
  const gateways = side.routes.flatMap(({ gateway }) => gateway ?? []);
  // A rule against only some neighbours is taken to be intended.
  const [other] = [side.neighbours, gateways].filter((group) => side.resolves && group.every(probe)).flat();
  const drop = other === undefined ? null : probe(other);
  if (drop === null) return [];
  return [
    {
      severity: "warning",
      message: `The firewall on \`${id}\` drops IPv6 neighbour discovery on \`${side.link}\`.`,
      host: id,
      source: drop.filter?.source ?? null,
      evidence: [`dropped by ${drop.rule}`, drop.why],
      wayOut:
        "Accept ICMPv6 types 135 and 136 with hop limit 255, in both directions and from any address. If the host should not use IPv6, remove its IPv6 addresses.",
    },
  ];
}
