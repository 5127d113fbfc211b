import {
  type Address,
  addTo,
  bareOperation,
  type HostConfiguration,
  hasRole,
  installedRoute,
  isContainerNetworkLink,
  type LinkName,
  type LinkType,
  type Route,
} from "#model/index.js";
import { contains, type Ip, isIPv6, isLinkLocalIp, type Prefix, prefix } from "#model/ip/index.js";

/** An interface by which a host takes part in a network. */
export interface Leg {
  readonly link: LinkName;
  /** What a segment lists for it: its NICs, or itself if the files do not show which of them has the cable. */
  readonly ports: readonly LinkName[];
  /** Empty for a bridge that only guests use. */
  readonly nics: readonly LinkName[];
  /** Empty with DHCP. */
  readonly addresses: readonly Address[];
  readonly routes: readonly { readonly destination: Prefix; readonly gateway: Ip }[];
}

interface Stack {
  readonly types: Map<LinkName, LinkType>;
  readonly lowers: Map<LinkName, LinkName[]>;
}

/** The Ethernet interfaces that have an address or ask for one. Tunnels have no cable, and are left out. */
export function findLegs(configuration: HostConfiguration): readonly Leg[] {
  const stack = stackOf(configuration);
  const addresses = addressesIn(configuration).filter(
    ({ ip, scope }) => scope !== "host" && !(isIPv6(ip) && isLinkLocalIp(ip)),
  );
  const routes = configuration.steps.flatMap(
    ({ operation }) => installedRoute(bareOperation(operation)) ?? [],
  );
  const linkOf = (gateway: Ip): LinkName | null | undefined =>
    addresses.find((address) => contains(subnetOf(address), gateway))?.link ??
    routes.find((route) => route.gateway === null && contains(route.destination, gateway))?.link;
  const hopsOf = (route: Route, link: LinkName): Leg["routes"] =>
    (route.nextHops ?? [route]).flatMap(({ gateway, link: stated }) =>
      gateway !== null && (stated ?? linkOf(gateway)) === link
        ? { destination: route.destination, gateway }
        : [],
    );
  const leased = configuration.dynamicLinks.filter(({ protocol }) => protocol === "dhcp");
  return [...new Set([...addresses, ...leased].map(({ link }) => link))]
    .filter((link) => isEthernet(link, stack))
    .map((link) => ({
      link,
      ...findPorts(link, stack),
      addresses: addresses.filter((address) => address.link === link),
      routes: routes.flatMap((route) => hopsOf(route, link)),
    }));
}

/** All addresses that the files state, in both families. */
export function addressesIn({ steps }: HostConfiguration): readonly Address[] {
  return steps.flatMap((step) => {
    const operation = bareOperation(step.operation);
    return operation.kind === "address-add" ? operation.address : [];
  });
}

/** The network that an address reaches directly. */
export function subnetOf({ ip, peer, length }: Address): Prefix {
  return prefix(peer ?? ip, length);
}

function stackOf({ steps }: HostConfiguration): Stack {
  const stack: Stack = { types: new Map(), lowers: new Map() };
  for (const { operation } of steps) {
    if (operation.kind === "link-master" && operation.master !== null)
      addTo(stack.lowers, operation.master, operation.link);
    if (operation.kind !== "link-add") continue;
    const { name, type, master } = operation.link;
    stack.types.set(name, type);
    if (master !== null) addTo(stack.lowers, master, name);
    if (type.kind === "vlan") addTo(stack.lowers, name, type.lower);
  }
  return stack;
}

function isEthernet(link: LinkName, { types }: Stack): boolean {
  const kind = types.get(link)?.kind;
  if (kind !== undefined) return ["ethernet", "bridge", "bond", "vlan"].includes(kind);
  return (
    link !== "lo" &&
    !isContainerNetworkLink(link) &&
    !hasRole(link, "vpn", "mesh-vpn", "guest", "veth", "guest-bridge")
  );
}

function findPorts(link: LinkName, stack: Stack): Pick<Leg, "ports" | "nics"> {
  const { types, lowers } = stack;
  const below = new Set([link]);
  for (const name of below) for (const lower of lowers.get(name) ?? []) below.add(lower);
  const nics = [...below].filter(
    (name) => isEthernet(name, stack) && (types.get(name)?.kind ?? "ethernet") === "ethernet",
  );
  // Two ports of a bridge in one segment would be a loop.
  const isPlain = [...below].every((name) => {
    const kind = types.get(name)?.kind;
    return kind === "bridge" ? new Set(lowers.get(name)).size === 1 : kind !== "vlan";
  });
  return { nics, ports: isPlain && nics.length > 0 ? nics : [link] };
}
