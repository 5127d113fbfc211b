import {
  type ConfigurationFacts,
  configurationFacts,
  type DesiredDns,
  type EditedRoute,
  editedRoute,
  familyOfLease,
  familyOfRoute,
  type LinkEdit,
  type TreeOverlay,
} from "#formats/editing/index.js";
import {
  type Address,
  configurationIn,
  type DeviceFacts,
  type DynamicLink,
  type FlannelBackend,
  type FleetHost,
  type Host,
  type HostConfiguration,
  isDefaultRoute,
  isUnstatedWay,
  type Link,
  type LinkName,
  linkName,
  MAIN_TABLE,
  nodeIpsOf,
  type Route,
} from "#model/index.js";
import {
  contains,
  type Family,
  familyOf,
  formatIp,
  hostPrefix,
  IPV4,
  IPV6,
  type Ip,
  isIPv6,
  samePrefix,
} from "#model/ip/index.js";

/** A host's desired configuration, starting from its files; the requests of a change file are applied to it. */
export interface HostAim {
  readonly host: FleetHost;
  /** The current files: those of the fleet, after `linkEdits`. All other edits are written later. */
  tree: TreeOverlay;
  /** The same for the facts of a device. */
  device: DeviceFacts | null;
  readonly linkEdits: LinkEdit[];
  /** The host after a cold boot with the current files. Like all lists here, its addresses and routes have both families. */
  booted: Host;
  /** null without live state. */
  readonly live: Host | null;
  configuration: HostConfiguration;
  facts: ConfigurationFacts;
  addresses: readonly AimedAddress[];
  originalAddresses: readonly AimedAddress[];
  defaults: readonly AimedDefault[];
  routes: readonly AimedRoute[];
  /** The static routes in the current files. */
  original: readonly EditedRoute[];
  /** Routes of the files that lead to no link, such as `blackhole`, and are not to be removed. */
  discards: readonly EditedRoute[];
  mtus: Map<LinkName, number>;
  /** VLANs that need a line for their present MTU, because that of their parent rises. */
  readonly keptMtus: Map<LinkName, number>;
  /** The links whose DHCP client is turned on or off. */
  dhcp: Map<LinkName, boolean>;
  /** Written in this order. */
  dns: DesiredDns[];
  readonly sysctls: Map<string, string>;
  nodeIps: readonly Ip[];
  backend: FlannelBackend | null;
  flannelLink: LinkName | null;
  server: string | null;
  /** A name that must be added to its certificate. */
  newSan: string | null;
  /** Maps an address in the files to its new address. Other k3s flags are updated to match. */
  moved: ReadonlyMap<Ip, Ip>;
  /** The same for nodes that keep their old addresses too. Only the flags that say where the cluster runs follow. */
  movedNodes: ReadonlyMap<Ip, Ip>;
}

/** `was` is null for a new address. */
export interface AimedAddress {
  readonly link: LinkName;
  readonly ip: Ip;
  readonly length: number;
  readonly was: { readonly ip: Ip; readonly length: number } | null;
}

/** The default route of a link; a null gateway removes it. A host route to the gateway also makes it on-link. */
export interface AimedDefault {
  readonly family: Family;
  readonly link: LinkName;
  readonly gateway: Ip | null;
  readonly isOnlink: boolean;
  readonly was: StatedDefault | null;
  /** A request has named this very route, rather than the gateway of its link. */
  readonly isNamed?: true;
}

/** A default route as the files have it. */
interface StatedDefault extends Pick<AimedDefault, "family" | "link" | "gateway" | "isOnlink"> {
  readonly route: Route;
  /** The host route to its gateway. */
  readonly helper: Route | null;
}

/** A static route; `was` is null for one that is new. */
export interface AimedRoute {
  readonly route: EditedRoute;
  readonly was: EditedRoute | null;
}

/** Starts from the configuration in the files. */
export function startAim(
  host: FleetHost,
  booted: Host,
  configuration: HostConfiguration,
  { live, tree }: Pick<HostAim, "live" | "tree">,
): HostAim {
  const facts = configurationFacts(configuration);
  const plain = facts.routes
    .filter((route) => isPlain(route) && !isUnstated(route, booted))
    .map((route) => ({ route, link: linkOfRoute(route, booted) }));
  const defaults = plain.filter(({ route }) => isDefaultRoute(route));
  const allDefaults = facts.routes.filter(isDefaultRoute);
  const isHelper = (route: Route): boolean => allDefaults.some((each) => isHelperOf(route, each));
  const routes = plain.filter(({ route }) => !isDefaultRoute(route) && !isHelper(route));
  const original = routes.flatMap(({ route, link }) => (link === null ? [] : [editedRoute(route, link)]));
  const discards = facts.routes
    .filter(({ table, type }) => table === MAIN_TABLE && DISCARDS.has(type))
    .map((route) => ({ ...editedRoute({ ...route, link: null }, linkName("lo")), type: route.type }));
  const addresses = facts.addresses
    .filter(({ scope, link }) => scope !== "host" && link !== "lo")
    .map(({ link, ip, length }) => ({ link, ip, length, was: { ip, length } }));
  return {
    host,
    booted,
    live,
    configuration,
    facts,
    addresses,
    originalAddresses: addresses,
    defaults: defaults.flatMap(({ route, link }) =>
      link === null ? [] : [aimedDefault(route, link, facts.routes)],
    ),
    routes: original.map((route) => ({ route, was: route })),
    original: [...original, ...discards],
    discards,
    mtus: new Map(facts.mtus),
    ...{ tree, linkEdits: [], keptMtus: new Map(), dhcp: new Map(), dns: [], sysctls: new Map() },
    nodeIps: nodeIpsOf(configuration.k3s),
    backend: configuration.k3s?.flannelBackend ?? null,
    server: configuration.k3s?.server ?? null,
    flannelLink: configuration.k3s?.flannelLink ?? null,
    device: host.device ?? null,
    newSan: null,
    moved: new Map(),
    movedNodes: new Map(),
  };
}

const DISCARDS: ReadonlySet<string> = new Set(["blackhole", "unreachable", "prohibit", "throw"]);

function isPlain(route: Route): boolean {
  return route.table === MAIN_TABLE && route.type === "unicast";
}

/** A device's handling of destinations that were never declared is not a request. */
function isUnstated({ link }: Route, booted: Host): boolean {
  return booted.links.some((each) => each.name === link && isUnstatedWay(each));
}

/** A file may omit the link of a route; the kernel then resolves it at boot. */
function linkOfRoute(route: Route, booted: Host): LinkName | null {
  if (route.link !== null) return route.link;
  const found = booted.routes.find(
    (each) =>
      each.gateway === route.gateway &&
      each.table === route.table &&
      samePrefix(each.destination, route.destination),
  );
  return found?.link ?? null;
}

/** A host route to a gateway makes it on-link, and belongs to the route that uses the gateway. */
function isHelperOf({ gateway, destination }: Route, user: Route): boolean {
  return gateway === null && user.gateway !== null && samePrefix(destination, hostPrefix(user.gateway));
}

function aimedDefault(route: Route, link: LinkName, all: readonly Route[]): AimedDefault {
  const helper = all.find((each) => isPlain(each) && isHelperOf(each, route)) ?? null;
  const way = {
    family: familyOfRoute(route),
    link,
    gateway: route.gateway,
    isOnlink: route.isOnlink || helper !== null,
  };
  return { ...way, was: { ...way, route, helper } };
}

/** Writes an address for a message. */
export function aimedText({ ip, length, link }: AimedAddress): string {
  return `${formatIp(ip)}/${length} on ${link}`;
}

/** The host's desired default routes and static routes. */
export function aimedRoutes({ defaults, routes }: HostAim): readonly (AimedDefault | EditedRoute)[] {
  return [...defaults, ...routes.map(({ route }) => route)];
}

/** The leases that the host asks for after the requests so far. */
export function leasesOfAim({ host, configuration, dhcp }: HostAim): readonly DynamicLink[] {
  return [
    ...configuration.dynamicLinks.filter(({ link, protocol }) =>
      protocol === "dhcp" ? !dhcp.has(link) : /^(?:dhcp|bootp|ppp|modem)/.test(protocol),
    ),
    ...[...dhcp].flatMap(([link, isOn]) => (isOn ? { link, protocol: "dhcp", source: host.source } : [])),
  ];
}

/** The links that may get addresses of a family from elsewhere than the files, as by DHCP. */
export function dynamicLinksOf({ configuration }: HostAim, family: Family): readonly DynamicLink[] {
  const listeners =
    family === IPV6 ? (configuration.ipv6Daemons ?? []).filter(({ role }) => role === "listens") : [];
  return [...configurationIn(configuration, family).dynamicLinks, ...listeners];
}

/** Whether a link is one of those. */
export function isDynamic(aim: HostAim, link: LinkName | null, family: Family): boolean {
  return dynamicLinksOf(aim, family).some((dynamic) => dynamic.link === link);
}

/** The addresses that the host may have from a lease or a router advertisement. */
export function leasedAddresses(aim: HostAim): readonly Address[] {
  return aim.booted.addresses.filter(({ link, ip, origin }) =>
    isIPv6(ip) ? origin === "dynamic" : isDynamic(aim, link, IPV4),
  );
}

/** The family that decides if a request names none: IPv4, unless the host has only IPv6. */
export function mainFamily(aim: HostAim): Family {
  const families = [
    ...[...aim.originalAddresses, ...aim.addresses, ...leasedAddresses(aim)].map(({ ip }) => familyOf(ip)),
    ...leasesOfAim(aim).map(familyOfLease),
  ];
  return families.length === 0 || families.includes(IPV4) ? IPV4 : IPV6;
}

/** The addresses of one family. */
export function ofFamily<T extends { readonly ip: Ip }>(
  addresses: readonly T[],
  family: Family,
): readonly T[] {
  return addresses.filter(({ ip }) => familyOf(ip) === family);
}

/** Whether `ip` is in the subnet of an address. */
export function isInSubnet(own: Pick<AimedAddress, "ip" | "length">, ip: Ip | null): boolean {
  return ip !== null && contains({ address: own.ip, length: own.length }, ip);
}

/** The MTU of a link after the requests so far. */
export function mtuOf({ mtus, facts }: HostAim, { name, mtu }: Link): number {
  return mtus.get(name) === facts.mtus.get(name) ? mtu : (mtus.get(name) ?? mtu);
}
