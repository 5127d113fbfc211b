import {
  type Address,
  addTo,
  bareOperation,
  grouped,
  type HostConfiguration,
  hasRole,
  installedRoute,
  isContainerNetworkLink,
  type LinkName,
  type LinkType,
  type Operation,
  type Route,
} from "#model/index.js";
import { contains, type Ip, isIPv6, isLinkLocalIp, type Prefix, prefix } from "#model/ip/index.js";

/** An interface by which a host takes part in a network. */
export interface StatedLeg {
  readonly link: LinkName;
  /** The VLAN with which its frames leave the ports. */
  readonly tag: number | null;
  /** What a segment lists for it. */
  readonly ports: readonly LinkName[];
  /** Empty for a bridge that only guests use. */
  readonly nics: readonly LinkName[];
  /** Empty with DHCP. */
  readonly addresses: readonly Address[];
  /** `isRejected`: the kernel refuses the route, because nothing leads to its gateway. */
  readonly routes: readonly {
    readonly destination: Prefix;
    readonly gateway: Ip;
    readonly isRejected: boolean;
  }[];
}

interface Stack {
  /** The VLANs of bridge ports, the last setting first. */
  readonly vlans: readonly Extract<Operation, { kind: "bridge-vlan-add" }>[];
  readonly types: Map<LinkName, LinkType>;
  readonly lowers: Map<LinkName, LinkName[]>;
}

/**
 * The Ethernet interfaces that have an address or ask for one. Tunnels have no cable, and are left out.
 * `hasSwitch`: the host has a built-in switch, and others may be on any of its ports.
 */
export function findLegs(configuration: HostConfiguration, hasSwitch: boolean): readonly StatedLeg[] {
  const stack = stackOf(configuration);
  const addresses = addressesIn(configuration).filter(
    ({ ip, scope }) => scope !== "host" && !(isIPv6(ip) && isLinkLocalIp(ip)),
  );
  const routes = configuration.steps.flatMap(
    ({ operation, becomes }) => installedRoute(bareOperation(becomes ?? operation)) ?? [],
  );
  const linkOf = (gateway: Ip): LinkName | null | undefined =>
    addresses.find((address) => contains(subnetOf(address), gateway))?.link ??
    routes.find((route) => route.gateway === null && contains(route.destination, gateway))?.link;
  const isWhole =
    configuration.dynamicLinks.length === 0 &&
    configuration.issues.every(({ severity }) => severity !== "unmodelled");
  const isOutOfReach = (gateway: Ip): boolean =>
    isWhole && !isLinkLocalIp(gateway) && linkOf(gateway) === undefined;
  const hopsOf = (route: Route, link: LinkName): StatedLeg["routes"] =>
    (route.nextHops ?? [route]).flatMap(({ gateway, link: stated, isOnlink }) =>
      gateway !== null && (stated ?? linkOf(gateway)) === link
        ? { destination: route.destination, gateway, isRejected: !isOnlink && isOutOfReach(gateway) }
        : [],
    );
  const leased = configuration.dynamicLinks.filter(({ protocol }) => protocol === "dhcp");
  const links = [...new Set([...addresses, ...leased].map(({ link }) => link))];
  // A bridge that a segment lists hides its ports, so one that DHCPv6 or PPPoE runs on counts too.
  const used = [...links, ...configuration.dynamicLinks.map(({ link }) => link)];
  return links
    .filter((link) => isEthernet(link, stack))
    .map((link) => ({
      link,
      ...findPorts(link, stack, hasSwitch ? used : null),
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
  const vlans = steps.flatMap(({ operation }) => (operation.kind === "bridge-vlan-add" ? operation : []));
  const stack: Stack = { vlans: vlans.toReversed(), types: new Map(), lowers: new Map() };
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

/** On a host with a switch, a segment lists the lowest of its `legs` that the link stands on. */
function findPorts(
  link: LinkName,
  stack: Stack,
  legs: readonly LinkName[] | null,
): Pick<StatedLeg, "ports" | "nics" | "tag"> {
  const below = linksUnder(link, stack);
  const nics = below.filter((name) => isNic(name, stack));
  const last = nics.length === 0 ? link : below.findLast((name) => legs?.includes(name));
  let tag: number | null = null;
  const way = new Set([link]);
  for (const name of way) {
    const type = stack.types.get(name);
    if (name === last || isNic(name, stack)) return { nics, tag, ports: [name] };
    if (type?.kind === "bond")
      return { nics, tag, ports: linksUnder(name, stack).filter((one) => nics.includes(one)) };
    const down = stepDown(name, type?.kind === "vlan" ? type.id : tag, stack);
    tag = down.tag;
    way.add(down.link);
  }
  return { nics, tag: null, ports: [link] };
}

/** Two ports of a bridge in one segment would be a loop, so the first one that carries the VLAN is taken. */
function stepDown(link: LinkName, tag: number | null, stack: Stack): Pick<StatedLeg, "link" | "tag"> {
  const type = stack.types.get(link);
  const lowers = (stack.lowers.get(link) ?? []).filter((lower) =>
    linksUnder(lower, stack).some((name) => isNic(name, stack)),
  );
  const [first = link] = lowers;
  if (type?.kind !== "bridge" || !type.isVlanAware) return { link: first, tag };
  const id = tag ?? stack.vlans.find((one) => one.link === link && one.isPvid)?.vlan ?? DEFAULT_VLAN;
  const [member] = lowers.flatMap(
    (lower) => stack.vlans.find((one) => one.link === lower && one.vlan <= id && id <= one.lastVlan) ?? [],
  );
  return { link: member?.link ?? first, tag: (member?.isUntagged ?? id === DEFAULT_VLAN) ? null : id };
}

const DEFAULT_VLAN = 1;

/** The link and all below it. */
function linksUnder(link: LinkName, { lowers }: Stack): readonly LinkName[] {
  const below = new Set([link]);
  for (const name of below) for (const lower of lowers.get(name) ?? []) below.add(lower);
  return [...below];
}

function isNic(link: LinkName, stack: Stack): boolean {
  return isEthernet(link, stack) && (stack.types.get(link)?.kind ?? "ethernet") === "ethernet";
}

/** The NICs that the files bring up or build on, those of a bond together. */
export function findUsedNics(configuration: HostConfiguration): readonly (readonly LinkName[])[] {
  const stack = stackOf(configuration);
  const raised = configuration.steps.flatMap(({ operation }) =>
    operation.kind === "link-up" ? operation.link : [],
  );
  const nics = [...new Set([...raised, ...[...stack.lowers.values()].flat()])];
  const bonds = [...stack.lowers].filter(([name]) => stack.types.get(name)?.kind === "bond");
  return grouped(
    nics.filter((name) => isNic(name, stack) && isLinkName(name)),
    (name) => bonds.find(([, ports]) => ports.includes(name)) ?? name,
  );
}

/** Readers name an interface that they cannot identify after its pattern, which a fleet file must not list. */
export function isLinkName(name: string): boolean {
  return /^[\w.@-]{1,15}$/.test(name);
}
