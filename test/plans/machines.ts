import { readFileSync } from "node:fs";
import {
  type Host,
  hasBondsOrVlans,
  isForwarding,
  nodesOf,
  type Outsider,
  outsidersOf,
  routesIPv6,
  type Site,
  withoutLength,
} from "./case.js";
import { FIREWALL_FILE, PLATFORMS } from "./site-files.js";

/** The lab's Debian root, and a layer with ifupdown, which that root lacks because it has ifupdown2. */
export interface Roots {
  readonly debian: string;
  readonly ifupdown: string;
}

/** Anything that gets a network namespace from the worker: a host, a device, a guest, or a machine outside the fleet. */
export interface Machine {
  readonly name: string;
  readonly forwards: boolean;
  readonly forwardsIPv6?: boolean;
  readonly ports: readonly ({ name: string; mac: string } & (
    | { segment: string; vlan?: number }
    | { host: string; link: string }
  ))[];
  /** Run after the cold start. */
  readonly commands: readonly string[];
  /** Below /proc/sys/net. */
  readonly sysctls?: Readonly<Record<string, number>>;
  readonly hasBusybox?: boolean;
  readonly tool?: {
    readonly layers: readonly string[];
    readonly files: Readonly<Record<string, string>>;
    readonly start: string;
    /** The tool does not exit; it counts as started once these links are configured. */
    readonly isDaemon: boolean;
    readonly links: readonly string[];
  };
  /** The instructions for the stand-in's script. */
  readonly flannel?: Readonly<Record<string, string>>;
}

/** An address behind the outer side of the router. */
export const INTERNET = "203.0.113.9";
export const INTERNET_IPV6 = "2001:db8:ee::9";
export const SERVICE = "10.43.0.1";

const NETWORKD = "chown systemd-network: /run/systemd/netif && exec /lib/systemd/systemd-networkd";
const STARTS = {
  ifupdown: "exec ifup -a",
  ifupdown2: "exec ifup -a",
  networkd: NETWORKD,
  netplan: `/usr/libexec/netplan/generate && ${NETWORKD}`,
};
/** As flannel's `--ip-masq`. */
const MASQUERADE = "iptables -t nat -A POSTROUTING -s 10.42.0.0/16 ! -d 10.42.0.0/16 -j MASQUERADE";
const FLANNEL = readFileSync(new URL("../../standin/k3s/flannel", import.meta.url), "utf8");

/** All machines of a site; `tree` contains its hosts' files. */
export function machinesOf(
  site: Site,
  tree: Readonly<Record<string, string>>,
  roots: Roots,
): readonly Machine[] {
  const hasWan = site.hosts.some(({ ports }) => ports.some(({ segment }) => segment === "wan"));
  const vlans = new Set(site.hosts.flatMap(({ guests }) => guests.map(({ vlan }) => vlan)));
  return [
    ...site.hosts.flatMap((host) => withGuests(host, { site, tree, roots })),
    ...(hasWan && site.surroundings === undefined ? [internet()] : []),
    ...outsidersOf(site).flatMap((each) =>
      each.segment === undefined ? [] : outsider(each, { segment: each.segment }),
    ),
    ...[...vlans].map(neighbour),
  ];
}

/** The VLANs that the switch carries from the start; others need a step of the plan. null: it cannot filter under this kernel. */
export function trunkOf(site: Site): readonly number[] | null {
  const tags = site.hosts.flatMap(({ links, guests }) =>
    [...links, ...guests].flatMap(({ vlan }) => vlan ?? []),
  );
  return hasBondsOrVlans(site) ? [...new Set(tags)] : null;
}

/** A host, followed by its guests. */
export function withGuests(
  host: Host,
  { site, tree, roots }: { site: Site; tree: Readonly<Record<string, string>>; roots: Roots },
): readonly Machine[] {
  const { name, ports, tool, links, guests } = host;
  const own = {
    name,
    ports,
    forwards: isForwarding(host),
    forwardsIPv6: routesIPv6(host),
  };
  if (tool === "device") return [{ ...own, commands: links.flatMap(commandsOfDevice) }];
  const files = Object.entries(tree)
    .filter(([path]) => path.startsWith(`${name}/`))
    .map(([path, text]) => [
      path.endsWith(FIREWALL_FILE) ? FIREWALL_FILE : PLATFORMS[tool].folder + path.slice(name.length),
      text,
    ]);
  const place = nodesOf(site).indexOf(host);
  const machine: Machine = {
    ...own,
    hasBusybox: host.hasBusybox ?? false,
    commands: commandsOfHost(host, site),
    tool: {
      layers: tool === "ifupdown" ? [roots.ifupdown, roots.debian] : [roots.debian],
      files: { ...Object.fromEntries(files), "opt/flannel": FLANNEL },
      start: STARTS[tool],
      isDaemon: !tool.startsWith("ifupdown"),
      links: links.map((link) => link.name),
    },
    ...(site.cluster === undefined || place < 0 ? {} : { flannel: ordersOf(place, site.cluster.backend) }),
  };
  const ofGuests = guests.map(({ port, number, vlan }) => ({
    name: `${name}/${port}`,
    forwards: false,
    ports: [{ name: "eth0", mac: `52:54:01:00:00:${number}`, host: name, link: port }],
    commands: ["ip link set dev eth0 up", `ip addr add ${guestAddress(number, vlan)}/24 dev eth0`],
  }));
  const ofOutsiders = outsidersOn(host, site).map((each) => outsider(each, { host: name, link: each.port }));
  return [machine, ...ofGuests, ...ofOutsiders];
}

/** Guests have networks of their own, so that only layer 2 matters to them. Number 1 is the neighbour at the switch. */
export function guestAddress(number: number, vlan: number | undefined): string {
  return `192.168.${vlan ?? 1}.${number}`;
}

export function neighbourName(vlan: number | undefined): string {
  return `neighbour-${vlan ?? 1}`;
}

export function podAddress(place: number): string {
  return `10.42.${place}.2`;
}

function commandsOfHost(host: Host, site: Site): readonly string[] {
  const masquerades =
    site.surroundings !== undefined && nodesOf(site).includes(host) && !hasBondsOrVlans(site);
  return [
    ...[...host.guests, ...outsidersOn(host, site)].flatMap((guest) => plugIn(guest, host)),
    ...(host.firewall === undefined ? [] : [`nft -f /${FIREWALL_FILE}`]),
    ...(masquerades ? [MASQUERADE] : []),
  ];
}

function outsidersOn({ name }: Host, site: Site): readonly (Outsider & Host["guests"][number])[] {
  return outsidersOf(site).flatMap((each, place) =>
    each.segment === undefined && each.plug?.host === name
      ? { ...each, ...each.plug, number: 70 + place }
      : [],
  );
}

function outsider(
  { name, address, gateway, behind = [] }: Outsider,
  cable: { segment: string } | { host: string; link: string },
): Machine {
  const bytes = withoutLength(address)
    .split(".")
    .map((byte) => Number(byte).toString(16).padStart(2, "0"));
  return {
    name,
    forwards: behind.length > 0,
    // The addresses behind it are its own, but ARP must not show that.
    sysctls: { "ipv4/conf/all/arp_ignore": 1, "ipv4/conf/all/arp_announce": 2 },
    ports: [{ name: "eth0", mac: `52:56:${bytes.join(":")}`, ...cable }],
    commands: [
      "ip link set dev eth0 up",
      `ip addr add ${address} dev eth0`,
      ...behind.map((each) => `ip addr add ${each}/32 dev lo`),
      ...(gateway === undefined ? [] : [`ip route add default via ${gateway}`]),
    ],
  };
}

function commandsOfDevice({ name, addresses, routes }: Host["links"][number]): readonly string[] {
  return [
    `ip link set dev ${name} up`,
    ...addresses.map((address) => `ip addr add ${address} dev ${name}`),
    ...routes.map(({ to, via }) => `ip route add ${to} via ${via} dev ${name}`),
  ];
}

/** As a hypervisor does it: the port gets the bridge's MTU, and a high MAC address, which the bridge never takes. */
function plugIn({ port, bridge, number, vlan }: Host["guests"][number], { links }: Host): readonly string[] {
  const { mtu = 1500 } = links.find(({ name }) => name === bridge) ?? {};
  const tagging = [
    `bridge vlan del dev ${port} vid 1`,
    `bridge vlan add dev ${port} vid ${vlan} pvid untagged`,
  ];
  return [
    `ip link set dev ${port} address fe:54:01:00:00:${number} mtu ${mtu} master ${bridge} up`,
    ...(vlan === undefined ? [] : tagging),
  ];
}

function ordersOf(place: number, backend: string): Readonly<Record<string, string>> {
  return {
    backend,
    subnet: `10.42.${place}.0/24`,
    vtep: `02:42:00:00:00:0${place}`,
    bridge: `10.42.${place}.1/24 02:42:00:00:01:0${place}`,
    pod: `${podAddress(place)}/24`,
  };
}

function internet(): Machine {
  return {
    name: "internet",
    forwards: false,
    ports: [{ name: "eth0", mac: "52:54:02:00:00:00", segment: "wan" }],
    commands: [
      "ip link set dev eth0 up",
      "ip addr add 198.51.100.1/30 dev eth0",
      `ip addr add ${INTERNET}/32 dev lo`,
      "ip route add default via 198.51.100.2",
      "ip addr add 2001:db8:ff::1/64 dev eth0",
      `ip addr add ${INTERNET_IPV6}/128 dev lo`,
      "ip route add default via 2001:db8:ff::2",
    ],
  };
}

function neighbour(vlan: number | undefined): Machine {
  const link = vlan === undefined ? "eth0" : "tagged";
  return {
    name: neighbourName(vlan),
    forwards: false,
    ports: [{ name: "eth0", mac: `52:54:02:00:01:${vlan ?? "01"}`, segment: "lan" }],
    commands: [
      "ip link set dev eth0 up",
      ...(vlan === undefined ? [] : [`ip link add link eth0 name ${link} up type vlan id ${vlan}`]),
      `ip addr add ${guestAddress(1, vlan)}/24 dev ${link}`,
    ],
  };
}
