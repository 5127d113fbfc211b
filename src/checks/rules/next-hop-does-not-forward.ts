import type { Link } from "#model/index.js";
import { familyOfHost, type Group, grouped, type Host, isDescribedByFacts } from "#model/index.js";
import { FAMILIES, formatIp, isIPv6 } from "#model/ip/index.js";
import { compileHost, topologyOf } from "#simulate/dataplane/index.js";
import { forwardsOn, type GatewayRoute, gatewayRoutes, routeText } from "../facts/next-hop.js";
import { ownersFrom } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";
import { wordsOf } from "../findings/words.js";

/**
 * @check A gateway has forwarding disabled on the incoming interface, and silently drops the traffic. Hosts with
 * unknown sysctls are skipped.
 *
 * **Fix:** Set `net.ipv4.ip_forward=1` permanently on the gateway, or use a different gateway.
 */
export const nextHopDoesNotForward = defineRule({
  name: "next-hop-does-not-forward",
  families: FAMILIES,
  harm: "breaks",
  title: "A gateway does not forward",
  explanation:
    "Forwarding is set for each incoming interface (`net.ipv4.conf.IFACE.forwarding`; `net.ipv4.ip_forward` sets all), and for IPv6 by `net.ipv6.conf.all.forwarding`. If it is off, the host drops transit packets without an ICMP error.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const silent = [...input.snapshot.hosts.values()].flatMap(gatewayRoutes).flatMap((use) => {
    const owner = silentOwner(input, use);
    return owner === null ? [] : [{ ...use, owner }];
  });
  return grouped(silent, ({ gateway, owner }) => `${gateway} ${owner.id}`).map(describe);
}

/** Returns the owner if there is one on the segment, no owner forwards, and both facts are certain. */
function silentOwner(input: CheckInput, { host, route, gateway, link }: GatewayRoute): Host | null {
  const topology = topologyOf(input.snapshot);
  const owners = ownersFrom(input.snapshot, host, link, gateway);
  const isOnlyForOwner =
    route.destination.length === input.family.bits && owners.some((owner) => owns(owner, route));
  if (isOnlyForOwner || owners.some((owner) => owner.id === host.id || compileHost(owner).isUncertain))
    return null;
  if (owners.some(({ unmodelled }) => unmodelled.some(({ concerns }) => concerns === "forwarding")))
    return null;
  const heard = topology.neighboursOf(host, link);
  const legsOf = (owner: Host): readonly Link[] =>
    owner.links.filter(({ name }) => heard.length > 0 && topology.neighboursOf(owner, name) === heard);
  if (owners.some((owner) => legsOf(owner).some(({ name }) => forwardsOn(owner, name)))) return null;
  return owners.find((owner) => legsOf(owner).length > 0) ?? null;
}

function owns(owner: Host, route: GatewayRoute["route"]): boolean {
  return owner.addresses.some((address) => address.ip === route.destination.address);
}

function describe(uses: Group<GatewayRoute & { readonly owner: Host }>): Found {
  const [first] = uses;
  const { owner } = first;
  return {
    severity: "error",
    message: `Gateway \`${formatIp(first.gateway)}\` (\`${owner.id}\`) does not forward packets.`,
    host: first.host.id,
    source: first.route.source,
    evidence: [
      ...fewLines(uses.map(({ host, route }) => `\`${host.id}\`: \`${routeText(route)}\``)),
      `\`${owner.id}\` has forwarding disabled on the incoming interface`,
    ],
    wayOut: isDescribedByFacts(owner)
      ? `If \`${owner.id}\` does forward, give it \`forwards: true\` in the fleet file: \`init\` only guesses that. Otherwise use a different gateway.`
      : `Set \`${wordsOf(familyOfHost(owner)).forwarding}=1\` on \`${owner.id}\` (this affects all interfaces${isIPv6(first.gateway) ? ", which then ignore router advertisements unless `accept_ra` is 2" : ""}), or use a different gateway.`,
  };
}
