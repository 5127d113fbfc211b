import {
  type BootStep,
  bootHost,
  emptyConfiguration,
  type Host,
  hostId,
  type Issue,
  lookUpGateway,
  viewOf,
} from "#model/index.js";
import { formatIp, formatPrefix, hostPrefix, IPV4, type Ip } from "#model/ip/index.js";
import {
  type IpSteps,
  implicitDefaultStep,
  isOnLink,
  type PlacedRoute,
  type Ranked,
  routeStep,
} from "./convert-ip.js";
import { stepOf } from "./convert-links.js";
import { say } from "./messages.js";

/** A link with what its profile does in one family. */
export interface ConfiguredProfile extends IpSteps {
  readonly ranked: Ranked;
}

/**
 * All steps of a link. If the kernel finds no route to a gateway, NetworkManager adds a direct one and retries (nm-platform.c,
 * nm_platform_ip_route_sync), unless a route or rule discards packets to the gateway.
 */
export function stepsWithGateways(link: ConfiguredProfile): readonly BootStep[] {
  let host = link.routed.length === 0 ? null : bootNear([link]);
  const near = [...link.near];
  for (const route of link.routed) {
    if (host === null || route.gateway === null || answerOf(host, route) !== "nothing") continue;
    const way = { destination: hostPrefix(route.gateway), gateway: null, preferredSource: null };
    const added: PlacedRoute = { ...route, ...way, scope: "link" };
    near.push(implicitDefaultStep(added));
    host = { ...host, routes: [...host.routes, added] };
  }
  return [...near, ...link.routed.map(routeStep), ...link.settings];
}

/**
 * Routes that the kernel accepts or rejects depending on the order in which links come up, or whose retry by the daemon is not
 * modelled.
 */
export function findDoubtfulRoutes(links: readonly ConfiguredProfile[]): readonly Issue[] {
  return [...findForeignSources(links), ...(links.some(canHideGateway) ? findHiddenGateways(links) : [])];
}

function findForeignSources(links: readonly ConfiguredProfile[]): readonly Issue[] {
  const has = ({ ranked }: ConfiguredProfile, ip: Ip | null): boolean =>
    ranked.setting.addresses.some(({ value }) => value.address === ip);
  return links.flatMap((link) =>
    link.ranked.setting.routes.flatMap(({ preferredSource: ip, source }) => {
      const owner = ip === null || has(link, ip) ? undefined : links.find((other) => has(other, ip));
      return ip === null || owner === undefined
        ? []
        : [say.sourceOrder(source, link.ranked.link, formatIp(ip), owner.ranked.link)];
    }),
  );
}

function canHideGateway({ ranked: { setting } }: ConfiguredProfile): boolean {
  return setting.rules.length > 0 || setting.routes.some(({ type }) => type !== "unicast");
}

function findHiddenGateways(links: readonly ConfiguredProfile[]): readonly Issue[] {
  const together = bootNear(links);
  return links
    .filter(({ routed }) => routed.length > 0)
    .flatMap((link) => {
      const alone = bootNear([link]);
      // The kernel answers for such a rule as if it had found nothing.
      const mayRetry = alone.rules.some(({ action }) => action.kind === "unreachable");
      return link.routed.flatMap((route) => {
        const { destination, source } = route;
        const answer = answerOf(alone, route);
        if (answer !== answerOf(together, route))
          return [say.gatewayOrder(source, formatPrefix(destination), link.ranked.link)];
        return answer === "discarded" && mayRetry
          ? [say.notModelled(source, "a gateway that an `unreachable` rule covers")]
          : [];
      });
    });
}

function answerOf(host: Host, route: PlacedRoute): "found" | "discarded" | "nothing" {
  if (route.gateway === null || isOnLink(route)) return "found";
  const found = lookUpGateway(host, route, route.gateway);
  if (found === null) return "nothing";
  return found === "error" ? "discarded" : "found";
}

/** The kernel state after these links are configured, before their first route with a gateway. */
function bootNear(links: readonly ConfiguredProfile[]): Host {
  const steps = links.flatMap(({ ranked: { link, profile }, near }) => [
    stepOf({ kind: "link-up", link }, profile.source),
    ...near,
  ]);
  const configuration = { ...emptyConfiguration(), steps };
  const family = links[0]?.ranked.family ?? IPV4;
  return viewOf(
    bootHost({
      id: hostId("host"),
      configuration,
      hardware: [],
      sysctls: new Map(),
      hasIpv6: family !== IPV4,
    }).host,
    family,
  );
}
