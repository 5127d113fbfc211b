import {
  cached,
  familyOfHost,
  firstPlace,
  groupBy,
  type Host,
  hasRole,
  isDefaultRoute,
  networkOf,
  type Route,
  routeText,
} from "#model/index.js";
import {
  compareIps,
  contains,
  FAMILIES,
  formatIp,
  formatPrefix,
  type Ip,
  isOnEveryLink,
} from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { few } from "#model/text/index.js";
import { compileHost, lookupOwnRoute } from "#simulate/dataplane/index.js";
import { privateAddresses } from "../facts/private-links.js";
import { allAddresses } from "../facts/topology.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A host's best route to another host or to a gateway leads to the wrong place. It is an error if the route
 * leads into the pod network, as when the CNI's pool `192.168.0.0/16` includes your LAN. It is a warning if the route
 * leads into a VPN although both machines are on the same LAN.
 *
 * **Fix:** Move the CNI's pool, or exclude the LAN from the VPN's routes.
 */
export const routeCapturesHost = defineRule({
  name: "route-captures-host",
  families: FAMILIES,
  harm: "breaks",
  title: "A pod network or VPN captures traffic to a host",
  explanation:
    "A longer prefix, or a table that comes before `main`, wins over the LAN's route. This happens if a CNI's pool overlaps the hosts' network, or if a VPN client accepts a route to its own LAN.",
  check,
});

function check({ snapshot }: CheckInput): readonly Found[] {
  const hidden = privateAddresses(snapshot);
  const targets = allAddresses(snapshot).flatMap(({ link, address: { ip } }) =>
    isClusterLink(link) || hidden.has(ip) ? [] : ip,
  );
  const known = new Map<string, readonly Ip[]>();
  const sorted = targets.toSorted(compareIps);
  const targetsOf = ({ destination }: Route): readonly Ip[] => {
    // Each node has a pod network of its own, and hardly any contains a target.
    const next = sorted[firstPlace(sorted, (ip) => compareIps(ip, destination.address) >= 0)];
    if (next === undefined || !contains(destination, next)) return [];
    return cached(known, formatPrefix(destination), () => targets.filter((ip) => contains(destination, ip)));
  };
  return [...snapshot.hosts.values()].flatMap((host) => {
    // A route for one address is deliberate, as when a CNI encrypts the traffic between nodes.
    const suspects = host.routes.filter(
      (route) =>
        route.destination.length < familyOfHost(host).bits &&
        !isOnEveryLink(route.destination.address) &&
        (isOfPods(route) || isOfVpn(route)),
    );
    if (suspects.length === 0) return [];
    const gateways = host.routes.filter(isDefaultRoute).flatMap(({ gateway }) => gateway ?? []);
    const covered = new Set([...suspects.flatMap(targetsOf), ...gateways.filter((ip) => isOnLan(host, ip))]);
    return [...groupBy([...covered], (ip) => routeTo(host, ip))].flatMap(([route, all]) => {
      if (route === null || !suspects.includes(route)) return [];
      // A VPN is meant to lead to other networks.
      const captured = isOfPods(route) ? all : all.filter((ip) => isOnLan(host, ip));
      return captured.length === 0 ? [] : describe(host, route, captured);
    });
  });
}

function isOfPods({ link }: Pick<Route, "link">): boolean {
  return hasRole(link, "pod-gateway", "pod-bridge");
}

function isOfVpn({ link }: Pick<Route, "link">): boolean {
  return hasRole(link, "vpn", "mesh-vpn");
}

function isOnLan({ addresses }: Host, ip: Ip): boolean {
  return addresses.some((own) => !isOfPods(own) && !isOfVpn(own) && contains(networkOf(own), ip));
}

function routeTo(host: Host, destination: Ip): Route | null {
  const found = lookupOwnRoute(compileHost(host), destination);
  return found.kind === "found" ? found.route : null;
}

function describe({ id }: Host, route: Route, captured: readonly Ip[]): Found {
  const isPods = isOfPods(route);
  return {
    // The other end of a VPN may send the traffic back to the LAN.
    severity: isPods ? "error" : "warning",
    subject: `${id} ${routeText(route)}`,
    parts: captured.map((ip) => `${id} ${formatIp(ip)}`),
    message: `\`${id}\` sends traffic for ${few(captured.map(formatIp))} into ${isPods ? "the pod network" : "a VPN"} on \`${route.link}\` instead of the LAN.`,
    host: id,
    source: route.source,
    evidence: [`the best route is \`${routeText(route)}\``],
    wayOut: isPods
      ? "Give the CNI a pool outside the hosts' networks. Deleting the route does not last."
      : "Exclude the LAN from the VPN's routes on this host. In Tailscale, turn off `--accept-routes`, or turn on `--exit-node-allow-lan-access` for an exit node.",
  };
}
