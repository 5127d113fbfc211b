import {
  type BootStep,
  DEFAULT_MTU,
  type DynamicLink,
  type Host,
  type HostConfiguration,
  type HostId,
  isOfIpv4,
  isSameDestination,
  type LinkName,
  leasedPart,
  linkOf,
  MAIN_TABLE,
  networkOf,
  type Operation,
  operation,
  operationIn,
  type Route,
  type Snapshot,
  type StackOperation,
  viewOf,
} from "#model/index.js";
import { contains, hostPrefix, IPV6, prefix, samePrefix } from "#model/ip/index.js";

/**
 * Gives links with dynamic addresses (DHCP) the addresses that the hosts currently have. Anything that depends on a lease, such as a
 * static route through its network, can then be derived from the files. Items stated in `running`, the hosts' current configuration,
 * are not part of a lease.
 */
export function seedConfigurations(
  configurations: ReadonlyMap<HostId, HostConfiguration>,
  live: Snapshot,
  running = configurations,
): ReadonlyMap<HostId, HostConfiguration> {
  return new Map(
    [...configurations].map(([id, configuration]) => {
      const host = live.hosts.get(id);
      return [
        id,
        host === undefined ? configuration : seedIpv6(seed(configuration, host, running.get(id)), host),
      ];
    }),
  );
}

function seed(configuration: HostConfiguration, host: Host, running = configuration): HostConfiguration {
  // One link may have several: `DHCP=yes` is one lease of IPv4 and one of IPv6.
  const links = new Map(configuration.dynamicLinks.filter(isOfIpv4).map((each) => [each.link, each]));
  return [...links.values()].reduce((all, each) => {
    const isRunning = running.dynamicLinks.some((one) => one.link === each.link && isOfIpv4(one));
    const stated = [...all.steps, ...(isRunning ? running.steps : [])].map(({ operation }) => operation);
    return withLeaseSteps(all, each, learntOperations(host, each, stated));
  }, configuration);
}

/**
 * IPv6 leases need no line in any file, and the live host tells them apart. Advertised gateways come last, so that they keep no stated
 * route out.
 */
function seedIpv6(configuration: HostConfiguration, host: Host): HostConfiguration {
  if (host.ipv6 === undefined) return configuration;
  const { addresses, routes } = leasedPart(viewOf(host, IPV6));
  const links = new Set([...addresses, ...routes].flatMap(({ link }) => link ?? []));
  if (links.size === 0) return configuration;
  const own = configuration.steps.map(({ operation }) => operationIn(operation, IPV6));
  const stated = new Set(own.flatMap((each) => (each?.kind === "address-add" ? each.address.ip : [])));
  const steps = [...links].reduce((all, link) => {
    const place = all.findLastIndex(({ operation }) => isAboutLink(operation, link));
    const source = all[place]?.source;
    if (source === undefined) return all;
    const step = (operation: StackOperation): BootStep => ({
      operation: { kind: "ipv6", operation },
      source,
      unit: "IPv6 leases",
      onRefusal: "continue",
      habitOf: "router",
    });
    const routed = (isDirect: boolean): readonly BootStep[] =>
      routes
        .filter(
          (route) => route.link === link && route.type === "unicast" && (route.gateway === null) === isDirect,
        )
        .map((route) => step({ kind: "route-append", route }));
    const given = addresses
      .filter((address) => address.link === link && !stated.has(address.ip))
      .map((address) => step({ kind: "address-add", address }));
    return [...all.toSpliced(place + 1, 0, ...given.reverse(), ...routed(true)), ...routed(false)];
  }, configuration.steps);
  return { ...configuration, steps: steps.filter((step) => !isCoveredGatewayRoute(step, routes)) };
}

/** A configuration in which a link's lease is applied as soon as the link is created and up. */
export function withLeaseSteps(
  configuration: HostConfiguration,
  dynamic: DynamicLink,
  operations: readonly Operation[],
): HostConfiguration {
  const { link, source } = dynamic;
  const { steps } = configuration;
  const place = steps.findLastIndex(({ operation }) => isAboutLink(operation, link)) + 1;
  const learnt = operations
    .flatMap((each) => [each, ...followersOf(each, dynamic)])
    .map((operation): BootStep => ({ operation, source, unit: unitOf(link), onRefusal: "continue" }));
  const direct = operations.flatMap((each) => (each.kind === "route-append" ? each.route : []));
  const all = steps.toSpliced(place, 0, ...learnt);
  return { ...configuration, steps: all.filter((step) => !isCoveredGatewayRoute(step, direct)) };
}

/** NetworkManager gives a gateway a route of its own only if no direct route covers it, and those of a lease count. */
function isCoveredGatewayRoute(step: BootStep, leased: readonly Route[]): boolean {
  const own = step.operation.kind === "ipv6" ? step.operation.operation : step.operation;
  if (step.habitOf !== "NetworkManager" || own.kind !== "route-append" || own.route.protocol !== "static")
    return false;
  return leased.some(
    ({ link, gateway, destination }) =>
      link === own.route.link && gateway === null && contains(destination, own.route.destination.address),
  );
}

/** Whether a link has its lease among the steps already. */
export function hasLeaseSteps({ steps }: HostConfiguration, link: LinkName): boolean {
  return steps.some(({ unit }) => unit === unitOf(link));
}

/** The operations that accompany a leased address whose network has its own table; netifd's interface-ip.c, interface_update_proto_addr. */
function followersOf(given: Operation, dynamic: DynamicLink): readonly Operation[] {
  const { link, table = MAIN_TABLE, metric = 0, rulePriorities, source } = dynamic;
  if (given.kind !== "address-add" || rulePriorities === undefined) return [];
  const { ip, length, peer } = given.address;
  const action = { kind: "lookup", table, suppressPrefixLength: null } as const;
  const rule = {
    isInverted: false,
    from: null,
    to: null,
    incoming: null,
    outgoing: null,
    mark: null,
    action,
  };
  const rules: readonly Operation[] = [
    { kind: "rule-add", rule: { ...rule, priority: rulePriorities.from, from: hostPrefix(ip) } },
    { kind: "rule-add", rule: { ...rule, priority: rulePriorities.to, to: prefix(ip, length) } },
  ];
  if (length === 32) return rules;
  const destination = prefix(peer ?? ip, length);
  const key = { table: MAIN_TABLE, destination, type: null, gateway: null, link, metric: 0, scope: null };
  const moved = operation.route({ destination, link, table, metric, protocol: "static", source });
  return [{ kind: "route-delete", route: key }, { kind: "route-replace", route: moved }, ...rules];
}

function unitOf(link: LinkName): string {
  return `lease of ${link}`;
}

function isAboutLink(operation: Operation, link: LinkName): boolean {
  switch (operation.kind) {
    case "link-add":
      return operation.link.name === link;
    case "link-up":
    case "link-mtu":
    case "link-mac":
    case "link-master":
    case "link-set":
      return operation.link === link;
    default:
      return false;
  }
}

function learntOperations(
  host: Host,
  dynamic: DynamicLink,
  stated: readonly Operation[],
): readonly Operation[] {
  const { link, table = MAIN_TABLE, rulePriorities } = dynamic;
  const ips = new Set(stated.flatMap((each) => (each.kind === "address-add" ? each.address.ip : [])));
  const addresses = host.addresses.filter((address) => address.link === link && !ips.has(address.ip));
  const near = host.routes.filter((route) => route.link === link && route.table === table);
  const signed = near.filter(({ protocol }) => LEARNT.has(protocol));
  const isFollower = ({ destination, gateway }: Route): boolean =>
    rulePriorities !== undefined &&
    gateway === null &&
    addresses.some(({ ip, peer, length }) => samePrefix(destination, prefix(peer ?? ip, length)));
  const routes =
    signed.length > 0 || addresses.length === 0
      ? signed
      : findUnsigned(near, stated).filter((route) => !isFollower(route));
  // NetworkManager adds a route to its network for each address, under the kernel's name. That of a stated address is not leased.
  const connected = near.filter(
    ({ protocol, destination, preferredSource }) =>
      protocol === "kernel" &&
      (preferredSource === null || !ips.has(preferredSource)) &&
      addresses.some((address) => address.hasNoPrefixRoute && samePrefix(destination, networkOf(address))),
  );
  // A gateway may be reachable only through a route of the same lease.
  const inOrder = [...connected, ...routes].sort(
    (a, b) => Number(a.gateway !== null) - Number(b.gateway !== null),
  );
  return [
    ...(addresses.length === 0 ? [] : learntMtu(host, dynamic, stated)),
    ...addresses.map((address) => ({ kind: "address-add", address }) as const),
    ...inOrder.map((route) => ({ kind: "route-append", route }) as const),
  ];
}

/** The MTU of a NIC whose files set none. A link that the files create may have its own from the links below it. */
function learntMtu(
  host: Host,
  { link, protocol, ignoresMtu }: DynamicLink,
  stated: readonly Operation[],
): readonly Operation[] {
  const mtu = linkOf(host, link)?.mtu ?? DEFAULT_MTU;
  if (protocol !== "dhcp" || ignoresMtu || mtu === DEFAULT_MTU) return [];
  const isStated = stated.some(
    (each) => (each.kind === "link-mtu" || each.kind === "link-add") && isAboutLink(each, link),
  );
  return isStated ? [] : [{ kind: "link-mtu", link, mtu }];
}

/** Protocols of routes that come with a dynamic address; /etc/iproute2/rt_protos. */
const LEARNT: ReadonlySet<string> = new Set(["dhcp", "ra"]);

/**
 * Routes that are in no file, from a client that uses the same protocol as configured routes. netifd uses `static` for all. dhclient's
 * script uses `boot`, as do manual commands and flannel, so of those only the default route and the route to its gateway count.
 */
function findUnsigned(near: readonly Route[], stated: readonly Operation[]): readonly Route[] {
  const own = stated.flatMap((each) => ("route" in each && each.kind !== "route-delete" ? each.route : []));
  const isStated = (route: Route): boolean =>
    own.some(
      (one) => one.gateway === route.gateway && one.metric === route.metric && isSameDestination(one, route),
    );
  const routers = new Set(
    near.flatMap(({ destination, gateway }) => (destination.length === 0 ? gateway : [])),
  );
  const isOfScript = ({ protocol, destination: { address, length } }: Route): boolean =>
    protocol === "boot" && (length === 0 || (length === 32 && routers.has(address)));
  return near.filter((route) => (route.protocol === "static" || isOfScript(route)) && !isStated(route));
}
