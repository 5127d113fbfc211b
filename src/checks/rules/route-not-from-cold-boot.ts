import {
  familyOfHost,
  type Host,
  isOfIpv4,
  isSameWay,
  linkOf,
  MAIN_TABLE,
  type Route,
} from "#model/index.js";
import { FAMILIES, IPV4, IPV6 } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { describeRoute } from "#simulate/dataplane/index.js";
import { connectedLine, gatewayRoutes, isGatewayOnlink } from "../facts/next-hop.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";
import { wordsOf } from "../findings/words.js";

/** The protocols set by manual commands and configuration files. Any other belongs to a program that restores the route itself. */
const BY_HAND: ReadonlySet<string> = new Set(["boot", "static"]);

/** Live routes that exist only because of the host's history. */
export const routeNotFromColdBoot = defineRule({
  name: "route-not-from-cold-boot",
  families: FAMILIES,
  title: "A route will not survive a reboot",
  explanation:
    "The kernel keeps routes that were added manually, and routes whose gateway is no longer in a connected subnet. Both work now, but disappear at the next reboot or link flap.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  return [...input.snapshot.hosts.values()].flatMap((host) => {
    const dead = gatewayRoutes(host)
      .filter(({ route, gateway, link }) => !route.isOnlink && !isGatewayOnlink(host, link, gateway))
      .map(({ route }) => route);
    const booted = input.booted?.hosts.get(host.id);
    const missing =
      booted === undefined || (input.family === IPV6 && !isFullyKnown(input, booted))
        ? []
        : host.routes.filter(
            (route) => isByHand(input, host, route) && !booted.routes.some((one) => isSameWay(one, route)),
          );
    return [
      ...dead.map((route) => cannotReturn(host, route)),
      ...missing.filter((route) => !dead.includes(route)).map((route) => notConfigured(host, route)),
    ];
  });
}

/** OpenWrt marks the routes of its delegated and local prefixes as `static`. */
function isFullyKnown({ fleet }: CheckInput, { id, unmodelled }: Host): boolean {
  return unmodelled.length === 0 && !fleet?.hosts.some((host) => host.id === id && host.os === "openwrt");
}

function isByHand(input: CheckInput, host: Host, route: Route): boolean {
  if (route.table !== MAIN_TABLE || route.isDead || !BY_HAND.has(route.protocol)) return false;
  const link = route.link === null ? null : linkOf(host, route.link);
  const dynamic = input.configurations.get(host.id)?.dynamicLinks ?? [];
  const isDynamic = dynamic.some((one) => one.link === route.link && input.family === IPV4 && isOfIpv4(one));
  return !isDynamic && (link === null || !isClusterLink(link));
}

function cannotReturn(host: Host, route: Route): Found {
  return {
    severity: "error",
    message: `Route \`${describeRoute(route)}\` on \`${host.id}\` is left over from an earlier prefix and will not survive a reboot.`,
    host: host.id,
    source: route.source,
    evidence: [
      connectedLine(host),
      "the gateway is not in a connected subnet, and the route is not `onlink`",
    ],
    wayOut: `Mark the route \`onlink\`, or use a gateway in a connected subnet. Make the change both on the host (\`${wordsOf(familyOfHost(host)).ip} route replace\`) and in its config files.`,
  };
}

function notConfigured(host: Host, route: Route): Found {
  return {
    severity: "warning",
    message: `Route \`${describeRoute(route)}\` on \`${host.id}\` is active, but is not in the config files.`,
    host: host.id,
    source: route.source,
    evidence: [`protocol \`${route.protocol}\``, "it will be missing after a reboot"],
    wayOut: "Add the route to the config files, or delete it at a time when you can watch for failures.",
  };
}
