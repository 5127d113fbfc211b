import { destinationText, type Group, groupBy, type Host, type Route } from "#model/index.js";
import { FAMILIES, formatIp, formatPrefix } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { compileHost, lookupOwnRoute } from "#simulate/dataplane/index.js";
import { privateAddresses } from "../facts/private-links.js";
import { allAddresses, type PlacedAddress } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Route types that end a packet; ip-route(8). */
const REFUSING: ReadonlySet<string> = new Set(["blackhole", "unreachable", "prohibit"]);

/**
 * @check The best route to another host is `blackhole`, `unreachable` or `prohibit`. It is only a note if the config
 * files set it. Pod, tunnel and private bridge addresses are ignored.
 *
 * **Fix:** Correct the pool or network in the daemon that added the route; if you only delete the route, the daemon
 * adds it again. If the route is intended, add it to the config files.
 */
export const routeRefusesHost = defineRule({
  name: "route-refuses-host",
  families: FAMILIES,
  harm: "breaks",
  title: "A route blocks traffic to another host",
  explanation:
    "A blackhole, unreachable or prohibit route drops all packets that have no more specific route. Routing daemons add them for networks that they announce or have lost. A host inside such a network is cut off from this host only.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const suspects = [...input.snapshot.hosts.values()].filter((host) =>
    host.routes.some(({ type }) => REFUSING.has(type)),
  );
  if (suspects.length === 0) return [];
  const hidden = privateAddresses(input.snapshot);
  const targets = allAddresses(input.snapshot).filter(
    ({ link, address }) => !isClusterLink(link) && !hidden.has(address.ip),
  );
  return suspects.flatMap((host) => checkHost(input, host, targets));
}

function checkHost(input: CheckInput, host: Host, targets: readonly PlacedAddress[]): readonly Found[] {
  const others = targets.filter((one) => one.host.id !== host.id);
  const byRoute = groupBy(others, (target) => refusingRoute(host, target));
  return [...byRoute].flatMap(([route, covered]) => (route ? describe(input, host, route, covered) : []));
}

function refusingRoute(host: Host, { address }: PlacedAddress): Route | null {
  const found = lookupOwnRoute(compileHost(host), address.ip);
  return found.kind === "refused" ? found.route : null;
}

function describe(input: CheckInput, host: Host, route: Route, covered: Group<PlacedAddress>): Found {
  const text = `${route.type} ${destinationText(route.destination)}`;
  const owners = new Set(covered.map((one) => one.host.id));
  const [first] = covered;
  const who =
    covered.length === 1
      ? `\`${formatIp(first.address.ip)}\` (\`${first.host.id}\`)`
      : `${covered.length} addresses of ${owners.size === 1 ? `\`${first.host.id}\`` : `${owners.size} hosts`}`;
  const isWritten = isConfigured(input, host, route);
  return {
    severity: isWritten ? "note" : "warning",
    subject: text,
    message: `Route \`${text}\` on \`${host.id}\` blocks traffic to ${who}.`,
    host: host.id,
    source: route.source,
    evidence: [
      isWritten ? "the route is in the host's config files" : `protocol \`${route.protocol}\``,
      ...fewLines(covered.map((one) => `\`${formatIp(one.address.ip)}\` belongs to \`${one.host.id}\``)),
    ],
    wayOut: isWritten
      ? "If this is not intended, narrow the route or add a more specific route to the host."
      : `Check the program that added the route (protocol \`${route.protocol}\`) for a lost peer, or a pool or announced network that includes hosts. If you only delete the route, it will come back.`,
  };
}

/** A configured route may be what the operator intends; one that exists only in the kernel came from elsewhere. */
function isConfigured({ booted, configurations }: CheckInput, host: Host, route: Route): boolean {
  if (booted === null) return configurations.has(host.id);
  const text = (one: Route): string => `${one.type} ${formatPrefix(one.destination)} ${one.table}`;
  return booted.hosts.get(host.id)?.routes.some((one) => text(one) === text(route)) === true;
}
