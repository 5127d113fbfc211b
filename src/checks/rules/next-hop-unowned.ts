import { type Group, grouped, isIpv6Read } from "#model/index.js";
import { FAMILIES, formatIp, IPV4, isOnEveryLink } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { isFix } from "../facts/fixes.js";
import { type GatewayRoute, gatewayRoutes, routeText } from "../facts/next-hop.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check No known host has the gateway's address. Traffic fails unless an unlisted device has it. It is only a note if
 * the host is alone on the segment, as on an uplink. `plan` refuses a change in which a host gives up that address.
 *
 * **Fix:** Correct the gateway, or add the device to the fleet file.
 */
export const nextHopUnowned = defineRule({
  name: "next-hop-unowned",
  families: FAMILIES,
  harm: "breaks",
  title: "No known host has a gateway's address",
  explanation:
    "The kernel accepts a route even if its gateway does not exist. Packets then fail with `Destination Host Unreachable`, unless a device that is not in the fleet file has the address.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const topology = topologyOf(input.snapshot);
  const unowned = [...input.snapshot.hosts.values()]
    .flatMap(gatewayRoutes)
    .filter(({ gateway }) => topology.ownersOf(gateway).length === 0)
    .filter((use) => input.family === IPV4 || wouldBeListed(input, use))
    .filter(({ host, link }) => !isFix(input.fleet, host.id, link));
  return grouped(unowned, ({ gateway }) => gateway).map((routes) => describe(input, routes));
}

/** No file states a generated link-local address, and a host whose IPv6 was not read may have any address. */
function wouldBeListed({ snapshot }: CheckInput, { host, link, gateway }: GatewayRoute): boolean {
  return (
    !isOnEveryLink(gateway) &&
    topologyOf(snapshot)
      .neighboursOf(host, link)
      .every((member) => isIpv6Read(member.host))
  );
}

function describe(input: CheckInput, routes: Group<GatewayRoute>): Found {
  const [first] = routes;
  const topology = topologyOf(input.snapshot);
  const hosts = [...new Set(routes.map(({ host }) => host.id))];
  // If a host is alone on its segment, its gateway is the exit from the fleet, which is not suspicious.
  const isAmongOthers = routes.some(({ host, link }) =>
    topology.neighboursOf(host, link).some((member) => member.host.id !== host.id),
  );
  const gateway = formatIp(first.gateway);
  return {
    severity: isAmongOthers ? "warning" : "note",
    parts: hosts.map((host) => `${host} ${gateway}`),
    subject: gateway,
    message: `No known host has the gateway address \`${gateway}\`, used by ${quotedAnd(hosts.slice(0, 4))}${hosts.length > 4 ? ` and ${hosts.length - 4} more` : ""}.`,
    host: first.host.id,
    source: first.route.source,
    evidence: fewLines(
      routes.map(({ host, route, link }) => `\`${host.id}\`: \`${routeText(route)}\` on \`${link}\``),
    ),
    wayOut: `Correct the gateway. If \`${gateway}\` is a device outside the fleet, add it to the fleet file so that its paths can be checked.`,
  };
}
