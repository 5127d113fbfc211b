import { destinationText, type Group, groupBy, type Host, isClusterLink, type Route } from "#model/index.js";
import { formatIPv4, formatPrefix, UNSPECIFIED } from "#model/ip/index.js";
import { compileHost, lookupRoute } from "#simulate/dataplane/index.js";
import { privateAddresses } from "../facts/private-links.js";
import { allAddresses, type PlacedAddress } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Route types that end a packet; ip-route(8). */
const REFUSING: ReadonlySet<string> = new Set(["blackhole", "unreachable", "prohibit"]);

/** Routes that drop packets for hosts of the fleet. */
export const routeRefusesHost = defineRule({
  name: "route-refuses-host",
  title: "A route refuses packets for a host of the fleet",
  explanation:
    "A route of type blackhole, unreachable or prohibit ends every packet that no longer prefix takes. Routing daemons hold such routes over networks that they announce or that they lost; where one covers the address of another host, that host is cut off from here alone, and every other route looks right.",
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
  const key = { source: UNSPECIFIED, destination: address.ip, incoming: null, outgoing: null };
  const found = lookupRoute(compileHost(host), key);
  return found.kind === "refused" ? found.route : null;
}

function describe(input: CheckInput, host: Host, route: Route, covered: Group<PlacedAddress>): Found {
  const text = `${route.type} ${destinationText(route.destination)}`;
  const owners = new Set(covered.map((one) => one.host.id));
  const [first] = covered;
  const who =
    covered.length === 1
      ? `\`${formatIPv4(first.address.ip)}\` of \`${first.host.id}\``
      : `${covered.length} addresses of ${owners.size === 1 ? `\`${first.host.id}\`` : `${owners.size} hosts`}`;
  const isWritten = isConfigured(input, host, route);
  return {
    severity: isWritten ? "note" : "warning",
    message: `The route \`${text}\` of \`${host.id}\` covers ${who}: packets from there end on \`${host.id}\`.`,
    host: host.id,
    source: route.source,
    evidence: [
      isWritten ? "the configuration of the host has this route" : `protocol \`${route.protocol}\``,
      ...fewLines(
        covered.map((one) => `\`${formatIPv4(one.address.ip)}\` is an address of \`${one.host.id}\``),
      ),
    ],
    wayOut: isWritten
      ? "Keep it if you want that. Otherwise add a more specific route to the host, or narrow this route."
      : `Find out why its owner (protocol \`${route.protocol}\`) holds it: a pool or an announced network that covers hosts, or a peer that is lost. Correct it there; a route that is deleted by hand comes back.`,
  };
}

/** Written by a person, who may want it; what only the kernel has is somebody else's. */
function isConfigured({ booted, configurations }: CheckInput, host: Host, route: Route): boolean {
  if (booted === null) return configurations.has(host.id);
  const text = (one: Route): string => `${one.type} ${formatPrefix(one.destination)} ${one.table}`;
  return booted.hosts.get(host.id)?.routes.some((one) => text(one) === text(route)) === true;
}
