import { familyOfHost, type Host, isDefaultRoute, type Route } from "#model/index.js";
import { termsOf } from "../catalog/terms.js";
import type { Scene } from "./scene.js";

/** The sysctl that makes a host forward in the family of this view. */
export function forwardingKey({ isIpv6View }: Host): string {
  return isIpv6View ? "conf.all.forwarding" : "ip_forward";
}

/** A default route that a router advertises to a neighbour. */
export interface MissedRouter {
  readonly neighbour: Host;
  /** As the host itself would have it. */
  readonly route: Route;
}

/** For a host that has an address from a router but no default route: the one that it should have. */
export function findMissedRouter({ neighboursOf }: Scene, host: Host): MissedRouter | undefined {
  const leased = host.addresses.filter(({ origin }) => origin === "dynamic");
  if (leased.length === 0 || host.routes.some(isDefaultRoute)) return undefined;
  return leased.flatMap(({ link }) =>
    neighboursOf(host, link).flatMap((other) =>
      other.host.routes
        .filter((route) => isDefaultRoute(route) && route.protocol === "ra" && route.link === other.link.name)
        .map((route) => ({ neighbour: other.host, route: { ...route, link } })),
    ),
  )[0];
}

/** The tools and words for the family of this view. */
export function termsOn(view: Host): ReturnType<typeof termsOf> {
  return termsOf(familyOfHost(view));
}
