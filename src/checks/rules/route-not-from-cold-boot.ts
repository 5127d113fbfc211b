import { familyOfHost, type Host, isOfIpv4, linkOf, MAIN_TABLE, type Route } from "#model/index.js";
import { covers, FAMILIES, formatIp, IPV4, IPV6, samePrefix } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { describeRoute } from "#simulate/dataplane/index.js";
import { findUnstated } from "#simulate/live/index.js";
import { flannelsOf } from "../facts/flannels.js";
import { connectedLine, gatewayRoutes, isGatewayOnlink } from "../facts/next-hop.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";
import { wordsOf } from "../findings/words.js";

/** The protocols set by manual commands and configuration files. Any other belongs to a program that restores the route itself. */
const BY_HAND: ReadonlySet<string> = new Set(["boot", "static"]);

/**
 * @check A live route will disappear at the next reboot or link flap. Its gateway is no longer on-link (error), or it
 * is not in the config files (warning). Routes from the kernel, DHCP, routing daemons and flannel are ignored.
 *
 * **Fix:** Add a valid route to the config files. If the files have another next hop for that destination, the finding
 * names the line: correct it before the host loads it.
 */
export const routeNotFromColdBoot = defineRule({
  name: "route-not-from-cold-boot",
  families: FAMILIES,
  title: "A route will not survive a reboot",
  explanation:
    "The kernel keeps routes that were added manually, and routes whose gateway is no longer in a connected subnet. Both work now, but disappear at the next reboot or link flap.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const isOfFlannel = findFlannelRoutes(input);
  return [...input.snapshot.hosts.values()].flatMap((host) => {
    const dead = gatewayRoutes(host)
      .filter(({ route, gateway, link }) => !route.isOnlink && !isGatewayOnlink(host, link, gateway))
      .map(({ route }) => route);
    const booted = input.booted?.hosts.get(host.id);
    const missing =
      booted === undefined || (input.family === IPV6 && !isFullyKnown(input, booted))
        ? []
        : findUnstated(host, booted).flatMap((each) =>
            each.kind === "route" && isByHand(input, host, each.route) ? each.route : [],
          );
    return [
      ...dead.map((route) => cannotReturn(host, route)),
      ...missing
        .filter((route) => !dead.includes(route) && !isOfFlannel(host, route))
        .map((route) => notConfigured(host, route, findRival(input, host, route))),
    ];
  });
}

/** At each start, flannel routes the pod subnet of each neighbour via that node. A cold boot has those routes only for k3s. */
function findFlannelRoutes(input: CheckInput): (host: Host, route: Route) => boolean {
  const nodes = input.booted === null ? [] : flannelsOf(input);
  const direct = nodes.filter(({ flannel }) => flannel.runsIn === "pod" && flannel.routesDirectly);
  const podCidrs = new Map(direct.map(({ host, podCidr }) => [host.id, podCidr]));
  const peers = new Set(direct.flatMap(({ host }) => host.addresses.map(({ ip }) => ip)));
  return ({ id }, { destination, gateway }) => {
    const podCidr = podCidrs.get(id);
    return podCidr !== undefined && covers(podCidr, destination) && gateway !== null && peers.has(gateway);
  };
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

/**
 * The route that the files state in place of a live one, and that is not active. It is looked for in the files, because a cold boot
 * lacks a route that the kernel refuses.
 */
function findRival(input: CheckInput, host: Host, live: Route): Route | null {
  const stated = (input.configurations.get(host.id)?.steps ?? []).flatMap(({ operation, source, habitOf }) =>
    "route" in operation && operation.kind !== "route-delete" && habitOf === undefined
      ? { ...operation.route, source }
      : [],
  );
  const isSameGoal = ({ table, destination }: Route): boolean =>
    table === live.table && samePrefix(destination, live.destination);
  const isActive = ({ gateway, type }: Route): boolean =>
    host.routes.some((one) => isSameGoal(one) && one.gateway === gateway && one.type === type);
  const rivals = stated.filter((route) => isSameGoal(route) && !isActive(route));
  return rivals.find(({ metric }) => metric === live.metric) ?? rivals[0] ?? null;
}

function notConfigured(host: Host, route: Route, rival: Route | null): Found {
  const found = {
    severity: "warning",
    host: host.id,
    evidence: [`protocol \`${route.protocol}\``, "it will be missing after a reboot"],
  } as const;
  const active = `Route \`${describeRoute(route)}\` on \`${host.id}\` is active`;
  if (rival === null)
    return {
      ...found,
      message: `${active}, but is not in the config files.`,
      source: route.source,
      wayOut: isOnlyDefault(host, route)
        ? "Add the route to the config files. It is the host's only default route."
        : "Add the route to the config files, or delete it at a time when you can watch for failures.",
    };
  const hop =
    route.gateway === null ? "the active route" : `the active gateway \`${formatIp(route.gateway)}\``;
  return {
    ...found,
    message: `${active}, but the config files have \`${describeRoute(rival)}\` instead, which was never loaded or has been replaced.`,
    source: rival.source,
    wayOut: `If the network works as it is, correct this line to ${hop}. Otherwise the next reload or reboot replaces the working route.`,
  };
}

function isOnlyDefault({ routes }: Host, route: Route): boolean {
  const defaults = routes.filter((one) => one.table === MAIN_TABLE && one.destination.length === 0);
  return defaults.length === 1 && defaults[0] === route;
}
