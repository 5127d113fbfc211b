import { covers, type Ip, type Prefix, prefixKey } from "#model/ip/index.js";
import { SOFTWARE } from "#model/software/index.js";
import type { Address, ElectedAddress, Host, HostOwners, Route, Rule } from "../host.js";
import type { Link, LinkType } from "../link.js";
import { isReservedBy, roleOfLink } from "../link-role.js";
import { memoized } from "../memoized.js";

/** Software that manages part of a host's network and restores its own state. */
type Owner = "pod network" | "VPN" | "containers" | "routing daemon" | "virtual address" | "DHCP";

/** Kinds of links whose other end is a program; `ip link` alone cannot make them work. */
const TUNNELS: ReadonlySet<string> = new Set(["wireguard", "tun", "tap", "openvpn"]);

/** The software that makes a link of this name or kind, or null where the host's own configuration does. */
export function ownerOfLink({ name, type }: Pick<Link, "name" | "type">): Owner | null {
  const known = roleOfLink(name);
  if (known?.certainty !== "reserved") return isTunnel(type) ? "VPN" : null;
  if (known.role === "vpn" || known.role === "mesh-vpn") return "VPN";
  return known.role === "veth" || known.role === "container-bridge" ? "containers" : "pod network";
}

function isTunnel(type: LinkType): boolean {
  return type.kind === "other" && TUNNELS.has(type.name);
}

/** Owners by route protocol, as in /etc/iproute2/rt_protos. Static configuration uses `boot`, `static` or `kernel`. */
const PROTOCOLS: ReadonlyMap<string, Owner> = new Map<string, Owner>([
  ...["bird", "zebra", "babel", "bgp", "isis", "ospf", "rip", "eigrp", "openr", "gated", "xorp", "mrt"].map(
    (name) => [name, "routing daemon"] as const,
  ),
  ["keepalived", "virtual address"],
  ["dhcp", "DHCP"],
]);

type Program = (typeof SOFTWARE)[number];

const TABLES: ReadonlyMap<number, Program> = new Map(
  SOFTWARE.flatMap((program) => program.routing?.tables.map((table) => [table, program] as const) ?? []),
);

const SIGNERS: ReadonlyMap<string, Program> = new Map(
  SOFTWARE.flatMap((program) =>
    program.routing?.protocol ? [[program.routing.protocol, program] as const] : [],
  ),
);

/** The software that manages a route which uses none of that software's links, or null. */
export function ownerOfRoute(
  { table, destination, protocol, gateway, type }: Route,
  host: Pick<Host, "owners" | "links">,
): Owner | null {
  if ((gateway !== null || type !== "unicast") && isRoutedByCni(destination, host.owners))
    return "pod network";
  const signer = gateway !== null && destination.length > 0 ? SIGNERS.get(protocol) : undefined;
  return PROTOCOLS.get(protocol) ?? ifRunning(signer ?? TABLES.get(table), host);
}

const FOLLOWING: ReadonlySet<string> = new Set(
  SOFTWARE.flatMap(({ podNetwork }) => podNetwork?.following?.protocol ?? []),
);

/** Whether the program that set a route moves it by itself to the interface that reaches its next hop. flannel does not. */
export function followsNextHop({ protocol }: Route): boolean {
  return PROTOCOLS.get(protocol) === "routing daemon" || FOLLOWING.has(protocol);
}

const keysOf = memoized(
  (all: readonly Prefix[]): ReadonlySet<number | string> => new Set(all.map(prefixKey)),
);

/** Whether a destination is in a pod network, and the host's files state no route to it. */
export function isRoutedByCni(destination: Prefix, owners: HostOwners | undefined): boolean {
  if (!owners?.podNetworks.some((network) => covers(network, destination))) return false;
  if (owners.statedPodRoutes === undefined) return true;
  const stated = keysOf(owners.statedPodRoutes);
  return !stated.has(prefixKey(destination));
}

const MARKS: ReadonlyMap<string, Program> = new Map(
  SOFTWARE.flatMap(
    (program) => program.routing?.marks.map(([value, mask]) => [`${value}/${mask}`, program] as const) ?? [],
  ),
);

/** The software that manages a policy rule, identified by the mark it matches or the table it leads to, or null. */
export function ownerOfRule({ mark, action }: Rule, host: Pick<Host, "links">): Owner | null {
  const marked = mark === null ? undefined : MARKS.get(`${mark.value}/${mark.mask}`);
  return ifRunning(marked ?? (action.kind === "lookup" ? TABLES.get(action.table) : undefined), host);
}

/** Anyone may use the number of a table or a mark: it is that of a program only on a host that has its interface. */
function ifRunning(program: Program | undefined, { links }: Pick<Host, "links">): Owner | null {
  if (program === undefined || program.name === null) return null;
  const { name, podNetwork } = program;
  // A VPN's interface can be given any name, so that of any VPN counts.
  if (podNetwork === undefined) return links.some((link) => ownerOfLink(link) === "VPN") ? "VPN" : null;
  return links.some((link) => isReservedBy(link.name, name)) ? "pod network" : null;
}

/** The software that moves an address from host to host, or null. */
export function ownerOfAddress({ ip }: Address, host: Pick<Host, "owners" | "elected">): Owner | null {
  return virtualAddressesOf(host).includes(ip) ? "virtual address" : null;
}

/** The addresses that do not count as a host's own: its cluster's virtual IP, and those that it may be elected for. */
export function virtualAddressesOf({
  owners,
  elected = [],
}: Pick<Host, "owners" | "elected">): readonly Ip[] {
  return [...(owners?.virtualAddresses ?? []), ...elected.map(({ ip }) => ip)];
}

/** null unless the host may be elected for this address. */
export function findElected({ elected }: Pick<Host, "elected">, ip: Ip): ElectedAddress | null {
  return elected?.find((each) => each.ip === ip) ?? null;
}
