import { distinctBy, type Group, groupBy, grouped, mostFrequent } from "#model/index.js";
import {
  contains,
  formatIp,
  formatPrefix,
  hostPrefix,
  type Ip,
  isIPv6,
  isLinkLocalIp,
  isPublicIp,
  isUnicastIp,
  prefix,
} from "#model/ip/index.js";
import { compact, type TreeMap, unlessEmpty } from "../fleet-file/described.js";
import { renderInline } from "../fleet-file/render-tree.js";
import { type GuessedNetwork, isPublic, type PlacedLeg } from "./guess-networks.js";
import { joinBy } from "./join-by.js";
import { subnetOf } from "./legs.js";
import { say } from "./messages.js";

/** A router that hosts use, and that no file describes. */
export interface GuessedGateway {
  readonly name: string;
  readonly note: string;
  /** It is unknown whether it reaches the networks of the other gateways. */
  readonly isOpen: boolean;
  /** Its interface on each network. */
  readonly links: ReadonlyMap<GuessedNetwork, string>;
  readonly device: TreeMap;
}

type Use = PlacedLeg["routes"][number] & { readonly leg: PlacedLeg; readonly network: GuessedNetwork };

const UPLINK = "wan";
const INTERNET = "internet";

/**
 * Makes a device of each next hop that is not `owned`. The default gateways of public addresses reach each other, so they are one
 * device. So are the private ones of one site. `earlier` has the addresses of the devices so far, and is null in the first run.
 */
export function guessGateways(
  networks: readonly GuessedNetwork[],
  owned: ReadonlySet<Ip>,
  earlier: readonly Ip[] | null,
): readonly GuessedGateway[] {
  const names = new Map<Use, string>();
  // A device is named after its first network, and numbers its interfaces, so new networks come last.
  const ageOf = (network: GuessedNetwork): number => {
    const hops = new Set(network.flatMap(({ routes }) => routes.map(({ gateway }) => gateway)));
    const index = earlier?.findIndex((ip) => hops.has(ip)) ?? -1;
    return index === -1 ? (earlier?.length ?? 0) : index;
  };
  const ordered = networks.toSorted((a, b) => ageOf(a) - ageOf(b));
  for (const network of ordered) {
    const uses = network
      .flatMap((leg) => leg.routes.map((route) => ({ ...route, leg, network })))
      .filter(({ isRejected }) => !isRejected)
      .filter(({ leg, gateway }) => leg.addresses.length > 0 || (isIPv6(gateway) && isLinkLocalIp(gateway)));
    for (const same of findDeviceUses(uses, owned, earlier)) {
      const name = routerOf(same.find(isDefault) ?? same[0], owned);
      if (name !== null) for (const use of same) names.set(use, name);
    }
  }
  const exits = [...names.keys()].filter(isDefault);
  const routers = joinSites(ordered, exits, names);
  return [...groupBy(names.keys(), (use) => routers.get(names.get(use)) ?? names.get(use) ?? "")].map(
    ([name, uses]) => describe(name, uses, { exits, networks }, owned),
  );
}

/** The uses of each next hop of a network that is taken for a device. */
function findDeviceUses(
  uses: readonly Use[],
  owned: ReadonlySet<Ip>,
  earlier: readonly Ip[] | null,
): readonly Group<Use>[] {
  return grouped(uses, ({ gateway }) => gateway)
    .filter(([{ gateway }]) => !owned.has(gateway) && isUnicastIp(gateway))
    .filter((same) => earlier === null || !same.some((use) => mayBeMistyped(use, uses, earlier, owned)));
}

/**
 * Whether a next hop is new, replaces no device, and its neighbours reach the same destination through a known one. A device at that
 * address would hide the mistake from `check`.
 */
function mayBeMistyped(
  { gateway, destination, leg }: Use,
  uses: readonly Use[],
  earlier: readonly Ip[],
  owned: ReadonlySet<Ip>,
): boolean {
  const isReplaced = (ip: Ip): boolean =>
    leg.addresses.some((address) => contains(subnetOf(address), ip)) &&
    !uses.some((use) => use.gateway === ip);
  if (earlier.includes(gateway) || earlier.some(isReplaced)) return false;
  return uses.some(
    (other) =>
      formatPrefix(other.destination) === formatPrefix(destination) &&
      (earlier.includes(other.gateway) || owned.has(other.gateway)) &&
      leg.addresses.every(({ ip }) => ip !== other.gateway),
  );
}

/** Networks are at one site if a host is in both, or they share a /16. That shows nothing in 192.168.0.0/16, which every home has. */
function joinSites(
  networks: readonly GuessedNetwork[],
  exits: readonly Use[],
  names: ReadonlyMap<Use, string>,
): ReadonlyMap<string | undefined, string> {
  const used = groupBy(
    exits.filter(({ gateway }) => !isIPv6(gateway)),
    ({ network }) => network,
  );
  const sites = joinBy(
    networks.filter((network) => !network.some(isPublic)),
    (network) => [
      ...network.flatMap(({ host, addresses }) => (addresses.length > 0 ? host : [])),
      ...(used.get(network) ?? [])
        .map(({ gateway }) => formatPrefix(prefix(gateway, 16)))
        .filter((block) => block !== "192.168.0.0/16"),
    ],
  );
  return new Map(
    sites.flatMap((site) => {
      const main = site.flatMap(
        (network) => mostFrequent((used.get(network) ?? []).map((use) => names.get(use))) ?? [],
      );
      return main.map((name) => [name, main[0] ?? name] as const);
    }),
  );
}

function isDefault({ destination }: PlacedLeg["routes"][number]): boolean {
  return destination.length === 0;
}

/** A leg's default gateways of both families are one router. null: it is the link-local address of a host. */
function routerOf(use: Use, owned: ReadonlySet<Ip>): string | null {
  const { leg, gateway } = use;
  const four =
    isIPv6(gateway) && isDefault(use)
      ? leg.routes.find((one) => isDefault(one) && !isIPv6(one.gateway))
      : undefined;
  if (four !== undefined && owned.has(four.gateway) && isLinkLocalIp(gateway)) return null;
  if (isDefault(use) && isPublic(leg)) return INTERNET;
  // A device may have an address only once, and `fe80::1` is on many networks.
  const ip = isLinkLocalIp(gateway) ? gateway : (four?.gateway ?? gateway);
  return `gateway-${isLinkLocalIp(ip) ? `${leg.host}-${leg.link}` : formatIp(ip).replaceAll(/[.:]+/g, "-")}`;
}

function describe(
  name: string,
  uses: readonly Use[],
  { exits, networks }: { readonly exits: readonly Use[]; readonly networks: readonly GuessedNetwork[] },
  owned: ReadonlySet<Ip>,
): GuessedGateway {
  const sides = sidesOf(uses);
  const links = new Map(sides.map(({ network, link }) => [network, link]));
  const beyond = exits.filter(({ network }) => !links.has(network));
  // With a default route, flows to another site would count as lost. That is certain only from the internet to private addresses.
  const isSure = ({ gateway }: Use): boolean =>
    (name === INTERNET && !isIPv6(gateway)) ||
    !beyond.some((other) => isIPv6(other.gateway) === isIPv6(gateway));
  const defaults = uses.filter(isDefault);
  const keyOf = ({ gateway }: Use): string => (isIPv6(gateway) ? "::/0" : "default");
  const routes = {
    ...(defaults.length === 0 && sideRoutes(sides, uses, owned)),
    ...Object.fromEntries(defaults.filter(isSure).map((use) => [keyOf(use), UPLINK])),
    ...Object.fromEntries(sides.flatMap((side) => side.beyond)),
    ...(name === INTERNET &&
      routesToGuests(
        owned,
        defaults,
        networks.filter((network) => !links.has(network)),
      )),
  };
  const isOpen = !defaults.every(isSure);
  const whole = renderInline({
    ...Object.fromEntries(defaults.map((use) => [keyOf(use), UPLINK])),
    ...routes,
  });
  const addresses = sides.map(({ link, own }) => [
    link,
    own.map(({ ip, length }) => `${formatIp(ip)}/${length}`),
  ]);
  return {
    name,
    note: [name === INTERNET ? say.internet : say.gateway(sides.length), isOpen ? say.openGateway(whole) : []]
      .flat()
      .join("\n"),
    isOpen,
    links,
    device: compact({
      links: { ...Object.fromEntries(addresses), [UPLINK]: [] },
      routes: unlessEmpty(routes),
    }),
  };
}

/** A provider routes the public addresses behind a server to that server. */
function routesToGuests(
  owned: ReadonlySet<Ip>,
  uplinks: readonly Use[],
  inner: readonly GuessedNetwork[],
): TreeMap {
  const outer = uplinks.flatMap(({ leg, gateway }) =>
    leg.addresses.map((address) => ({ ...address, host: leg.host, gateway })),
  );
  const guests = [...owned].filter(
    (ip) => isPublicIp(ip) && !isIPv6(ip) && !outer.some((one) => one.ip === ip),
  );
  const routes = inner.flat().flatMap((leg) => {
    // A device's next hop must be in one of its subnets.
    const via = outer.find(
      (one) => one.host === leg.host && !isIPv6(one.ip) && contains(subnetOf(one), one.gateway),
    );
    if (via === undefined) return [];
    const behind = [
      ...leg.addresses.map(subnetOf),
      ...leg.routes.flatMap((route) => (isDefault(route) ? [] : route.destination)),
    ];
    return guests
      .filter((ip) => behind.some((network) => contains(network, ip)))
      .map((ip) => [formatPrefix(hostPrefix(ip)), formatIp(via.ip)]);
  });
  return Object.fromEntries(routes);
}

/** A next hop of static routes only is taken to have the default gateway of its neighbours. Its way to hosts of the fleet stays unknown. */
function sideRoutes(sides: readonly Side[], uses: readonly Use[], owned: ReadonlySet<Ip>): TreeMap {
  const beyond = distinctBy(
    uses.map(({ destination }) => destination),
    formatPrefix,
  );
  if (beyond.some((network) => [...owned].some((ip) => contains(network, ip)))) return {};
  const gateway = mostFrequent(
    sides.flatMap(({ network, own }) =>
      network
        .flatMap(({ routes }) => routes.filter(isDefault).map((route) => route.gateway))
        .filter(
          (hop) => !isLinkLocalIp(hop) && own.some(({ ip, length }) => contains(prefix(ip, length), hop)),
        ),
    ),
  );
  return {
    ...Object.fromEntries(beyond.map((network) => [formatPrefix(network), UPLINK])),
    ...(gateway !== null && { [isIPv6(gateway) ? "::/0" : "default"]: formatIp(gateway) }),
  };
}

/** A gateway's interface on one network. */
interface Side {
  readonly network: GuessedNetwork;
  readonly link: string;
  readonly own: readonly { readonly ip: Ip; readonly length: number }[];
  readonly beyond: readonly (readonly [subnet: string, link: string])[];
}

function sidesOf(uses: readonly Use[]): readonly Side[] {
  return [...groupBy(uses, ({ network }) => network)].map(([network, same], index) => {
    const link = index === 0 ? "lan" : `lan${index + 1}`;
    const held = network.flatMap(({ addresses }) => addresses);
    const own = distinctBy(same, ({ gateway }) => gateway).map(({ gateway: ip }) => {
      const lengths = held
        .filter((one) => contains(prefix(one.ip, one.length), ip))
        .map(({ length }) => length);
      return {
        ip,
        length: mostFrequent(lengths) ?? (isIPv6(ip) && isLinkLocalIp(ip) ? 64 : hostPrefix(ip).length),
      };
    });
    // A gateway outside a host's subnet needs a route back to it.
    const beyond = same
      .flatMap(({ leg, gateway }) => leg.addresses.filter(({ ip }) => isIPv6(ip) === isIPv6(gateway)))
      .filter(({ ip }) => !own.some((one) => contains(prefix(one.ip, one.length), ip)))
      .map(({ ip, length }) => [formatPrefix(prefix(ip, length)), link] as const);
    return { network, link, own, beyond };
  });
}
