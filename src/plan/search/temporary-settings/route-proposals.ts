import { distinctBy, type Host, type LinkName, MAIN_TABLE, networkOf, operation } from "#model/index.js";
import {
  contains,
  familyOf,
  formatIp,
  formatPrefix,
  hostPrefix,
  type Ip,
  offsetIp,
  type Prefix,
  prefix,
  prefixKey,
  samePrefix,
} from "#model/ip/index.js";
import type { TemporaryProposal } from "../phases/temporary-setting.js";
import { type Ask, type Decision, decisionsOf, type Propose } from "./ask.js";
import { forwards, type HostLeg, routeTo } from "./surroundings.js";

/** A next hop, with the reason for choosing it. */
interface Way {
  readonly link: LinkName;
  readonly gateway: Ip | null;
  readonly label: string;
}

/**
 * For each routing decision of the flow, proposes routes more specific than the old and new ones: via the old or new next hop, so that
 * destinations under one route move one at a time; directly to a neighbour; or via another router. A gateway outside all connected
 * prefixes needs `onlink`.
 */
export const proposeRoutes: Propose = (ask) =>
  decisionsOf(ask).flatMap((decision) => {
    const ends = ask.around.endsOf(decision.host);
    return networksOf(ask, decision, ends).flatMap((network) =>
      waysOf(ask, decision, ends).flatMap((way) => buildRoutes(ask, decision, network, way)),
    );
  });

/**
 * The destination itself, and its owner's networks if they are narrower than the routes in use. An unowned address represents
 * everything that the same routes serve, so those routes' own network is used for it.
 */
function networksOf({ around }: Ask, { destination }: Decision, ends: readonly Host[]): readonly Prefix[] {
  const routed = ends.flatMap((end) => routeTo(end, destination)?.destination ?? []);
  const longest = Math.max(0, ...routed.map(({ length }) => length));
  const owners = around.ownersOf(destination);
  if (owners.length === 0) return distinctBy(routed, prefixKey);
  const narrow = owners
    .flatMap((owner) => around.legsOf(owner))
    .flatMap((leg) => leg.addresses.filter(({ ip }) => ip === destination).map(networkOf))
    .filter(({ length }) => length > longest && length < familyOf(destination).bits);
  return distinctBy([...narrow, hostPrefix(destination)], prefixKey);
}

function waysOf(ask: Ask, decision: Decision, ends: readonly Host[]): readonly Way[] {
  const inUse = ["old", "new"].flatMap((age, index): readonly Way[] => {
    const route = routeTo(ends[index], decision.destination);
    if (route === null || route.link === null || route.type !== "unicast") return [];
    return [{ link: route.link, gateway: route.gateway, label: `the ${age} next hop` }];
  });
  const [old, next] = inUse.map(({ link, gateway }) => `${link} ${gateway}`);
  const switching = old === next ? inUse.slice(0, 1) : inUse;
  return [...switching, ...directWays(ask, decision), ...waysRound(ask, decision)];
}

/** The owner shares a broadcast domain with the host. */
function directWays({ around }: Ask, { host, destination }: Decision): readonly Way[] {
  return around
    .legsOf(host)
    .filter((leg) => around.ownersNear(leg, destination).length > 0)
    .map(({ link }) => ({ link: link.name, gateway: null, label: "no gateway" }));
}

/** Any other forwarding host that shares a broadcast domain with the host. */
function waysRound({ around }: Ask, { host, destination }: Decision): readonly Way[] {
  return around.legsOf(host).flatMap((leg) =>
    around
      .near(leg)
      .filter((other) => forwards(around.endsOf(other.host)))
      .flatMap((other) => gatewaysOf(leg, other))
      .filter(({ gateway }) => gateway !== destination),
  );
}

function gatewaysOf({ link }: HostLeg, { host, addresses }: HostLeg): readonly Way[] {
  return [...new Set(addresses.map(({ ip }) => ip))].map((gateway) => ({
    link: link.name,
    gateway,
    label: `\`${host}\` as next hop`,
  }));
}

/** Uses two halves if a route with exactly this prefix exists. */
function buildRoutes(
  { around }: Ask,
  decision: Decision,
  network: Prefix,
  way: Way,
): readonly TemporaryProposal[] {
  const ends = around.endsOf(decision.host);
  const parts = isTaken(ends, network) ? halve(network) : [network];
  if (parts.length === 0 || parts.some((part) => isTaken(ends, part))) return [];
  const { link, gateway, label } = way;
  const isOnlink = gateway !== null && !ends.every((end) => isCovered(end, link, gateway));
  const names = parts.map(formatPrefix).join(" and ");
  const goal = gateway === null ? `directly on \`${link}\`` : `via \`${formatIp(gateway)}\``;
  return [
    {
      kind: isOnlink ? "gateway-route" : "host-route",
      host: decision.host,
      make: parts.map((destination) => ({
        kind: "route-add",
        route: operation.route({ destination, gateway, link, isOnlink }),
      })),
      why: `a route to \`${names}\` ${goal} (${label})`,
      shape: `${shapeOfNetwork(network, decision)} ${label} ${around.placeOf(decision.host, link)}`,
    },
  ];
}

/** Equivalent hosts need routes to each other's addresses, so these are keyed by the decision's position, not by address. */
function shapeOfNetwork(network: Prefix, { place }: Decision): string {
  return network.length === familyOf(network.address).bits
    ? `the address, ${place}`
    : `${formatPrefix(network)}, ${place}`;
}

function halve({ address, length }: Prefix): readonly Prefix[] {
  const { bits } = familyOf(address);
  if (length >= bits - 1) return [];
  const upper = offsetIp(address, 1n << BigInt(bits - length - 1));
  return [prefix(address, length + 1), prefix(upper, length + 1)];
}

function isTaken(ends: readonly Host[], network: Prefix): boolean {
  return ends.some((end) =>
    end.routes.some(
      ({ table, metric, destination }) =>
        table === MAIN_TABLE &&
        metric <= familyOf(network.address).defaultMetric &&
        samePrefix(destination, network),
    ),
  );
}

function isCovered(end: Host, link: LinkName, gateway: Ip): boolean {
  return end.routes.some(
    (route) =>
      route.table === MAIN_TABLE &&
      route.gateway === null &&
      route.type === "unicast" &&
      route.link === link &&
      contains(route.destination, gateway),
  );
}
