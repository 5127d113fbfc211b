import type { RandomSource } from "../lab/random-source.js";
import { type Host, type Link, linkOn, newLink, type Site } from "./case.js";

/** The first three bytes of each network. */
export const NETWORKS = { lan: "10.10.0", office: "10.20.0", storage: "10.30.0", routed: "10.21.0" } as const;
/** Under the full kernel, the router has an access port in this VLAN, which no host uses yet. */
export const ROUTED_VLAN = 21;
export const LAN_IPV6 = "fd00:10:";

interface Shape {
  readonly random: RandomSource;
  readonly isFull: boolean;
  readonly hasRouter: boolean;
  readonly hasIPv6: boolean;
  /** Where the servers have VLAN 40: on the link with their LAN address, or on a NIC of its own. */
  readonly vlanPlace: "lan" | "spare" | null;
  /** null: no storage network. */
  readonly storageMtu: number | null;
}

/**
 * A healthy site: a LAN of two to four hosts, and perhaps routers, an office with the operator, a storage network, a NAS and a cluster.
 *
 * @param isFull whether it has bonds or VLANs. Such sites are smaller: the full kernel is slow.
 */
export function randomSite(random: RandomSource, isFull: boolean, routerChance = 0.75): Site {
  const theme = random.pick(
    isFull
      ? ["plain", "plain", "hypervisor", "hypervisor", "hypervisor", "node"]
      : ["plain", "hypervisor", "node", "node"],
  );
  const shape: Shape = {
    random,
    isFull,
    hasRouter: theme === "node" || random.chance(routerChance),
    hasIPv6: random.chance(0.4),
    storageMtu: random.pick([null, 1500, 9000]),
    vlanPlace: isFull ? random.pick(["lan", "lan", "spare", null] as const) : null,
  };
  const count = isFull ? 2 : random.pick([2, 2, 3]);
  const role = theme === "node" || theme === "hypervisor" ? theme : "other";
  const servers = Array.from({ length: count }, (_, index) => server(index + 1, role, shape));
  const hasOffice = shape.hasRouter && random.chance(0.6);
  const hasDesk = hasOffice || random.chance(0.5);
  const hosts = [
    ...servers,
    ...(!isFull && random.chance(0.3) ? [server(count + 1, "other", shape)] : []),
    ...(shape.hasRouter ? routers(hasOffice, shape) : []),
    ...(shape.hasRouter && random.chance(isFull ? 0.2 : 0.4) ? [nas()] : []),
    ...(hasDesk ? [desk(hasOffice ? "office" : "lan", shape)] : []),
  ];
  const cluster = {
    distribution: random.pick(["k3s", "k3s", "kubeadm"] as const),
    backend: random.pick(["vxlan", "host-gw"] as const),
  };
  return { hosts, ...(hasDesk ? { operator: "desk" } : {}), ...(theme === "node" ? { cluster } : {}) };
}

/** Puts a bridge, bond or VLAN on top of a link, and moves the link's addresses and routes there. */
export function stack(host: Host, link: Link, upper: Pick<Link, "name" | "kind"> & Partial<Link>): Link {
  const made = { ...link, lower: [link.name], options: {}, ...upper };
  if (upper.mac === undefined) delete made.mac;
  Object.assign(link, { addresses: [], routes: [] });
  delete link.network;
  delete link.rules;
  host.links.push(made);
  return made;
}

export function bondOptions(random: RandomSource): Record<string, string> {
  return {
    mode: "active-backup",
    miimon: random.pick(["100", "200"]),
    ...(random.chance(0.3) ? { downdelay: "400" } : {}),
  };
}

/** Without spanning tree, as hypervisors have them: ports forward at once. */
export const BRIDGE_OPTIONS = { stp: "off", fd: "0" } as const;
export const AWARE_OPTIONS = { "vlan-aware": "yes", vids: "2-100" } as const;

function server(index: number, role: Host["role"], shape: Shape): Host {
  const { random, isFull, storageMtu, vlanPlace } = shape;
  const number = 10 + index;
  const tools = isFull ? (["networkd", "netplan", "ifupdown2"] as const) : ALL_TOOLS;
  const tool = role === "hypervisor" && random.chance(0.5) ? "ifupdown2" : random.pick(tools);
  const host = hostOn("lan", { name: `h${index}`, number, role, tool }, shape);
  const lan = linkOn(host, "lan") ?? newLink("eth0");
  host.ports.push(port("eth1", "lan", number), port("eth2", "spare", number), port("eth3", "spare", number));
  if (role !== "node" && random.chance(0.3)) lan.addresses.push(`${NETWORKS.lan}.${number + 50}/24`);
  if (shape.hasRouter && random.chance(0.3))
    lan.routes.push({ to: "10.90.0.0/16", via: `${NETWORKS.lan}.1` });
  if (storageMtu !== null) {
    host.ports.push(port("eth4", "storage", number));
    const addresses = [
      `${NETWORKS.storage}.${number}/24`,
      ...(shape.hasIPv6 ? [`fd00:30::${number}/64`] : []),
    ];
    const mtu = storageMtu === 1500 ? {} : { mtu: storageMtu };
    const storage = newLink("eth4", { network: "storage", addresses, ...mtu });
    host.links.push(storage);
    if (isFull && random.chance(0.4))
      stack(host, storage, { name: "br4", kind: "bridge", options: BRIDGE_OPTIONS });
  }
  if (role === "other" && tool === "ifupdown" && !shape.hasIPv6 && random.chance(0.7)) host.hasBusybox = true;
  let top = lan;
  const hasBond = isFull && (random.chance(0.5) || (index === 1 && vlanPlace === null));
  if (hasBond) {
    host.links.push(newLink("eth1"));
    top = stack(host, lan, {
      name: "bond0",
      kind: "bond",
      lower: ["eth0", "eth1"],
      options: bondOptions(random),
    });
  }
  if (role === "hypervisor") addGuests(host, top, index, shape);
  if (vlanPlace !== null) addVlan(host, number, vlanPlace);
  return host;
}

const ALL_TOOLS = [
  "ifupdown",
  "ifupdown",
  "ifupdown2",
  "networkd",
  "networkd",
  "netplan",
  "netplan",
] as const;

function addVlan(host: Host, number: number, place: "lan" | "spare"): void {
  const lower = (place === "lan" ? linkOn(host, "lan")?.name : undefined) ?? "eth3";
  if (place === "spare") host.links.unshift(newLink(lower));
  const addresses = [`10.40.0.${number}/24`];
  host.links.push(
    newLink(`${lower}.40`, { kind: "vlan", lower: [lower], vlan: 40, network: "vlan", addresses }),
  );
}

function addGuests(host: Host, link: Link, index: number, { random, isFull }: Shape): void {
  const isAware = isFull && host.tool !== "netplan" && random.chance(0.6);
  const options = { ...BRIDGE_OPTIONS, ...(isAware ? AWARE_OPTIONS : {}) };
  stack(host, link, { name: "vmbr0", kind: "bridge", options });
  host.guests = Array.from({ length: random.between(1, 2) }, (_, place) => ({
    port: `${random.pick(["tap", "veth"])}${100 + index * 10 + place}i0`,
    bridge: "vmbr0",
    number: index * 10 + place,
    ...(isAware && place === 0 ? { vlan: 30 } : {}),
  }));
}

/** `gw` has the uplink and a second address on the LAN; `gw2` is a second path to the office. */
function routers(hasOffice: boolean, shape: Shape): readonly Host[] {
  const { random, isFull } = shape;
  const router = (name: string, number: number): Host => {
    const tool = random.chance(0.4) ? "device" : isFull ? "networkd" : random.pick(ALL_TOOLS);
    const host = hostOn("lan", { name, number, role: "router", tool }, { ...shape, hasRouter: number > 1 });
    if (!hasOffice) return host;
    host.ports.push(port("eth1", "office", number));
    host.links.push(newLink("eth1", { network: "office", addresses: [`${NETWORKS.office}.${number}/24`] }));
    return host;
  };
  const main = router("gw", 1);
  linkOn(main, "lan")?.addresses.push(`${NETWORKS.lan}.2/24`);
  main.ports.push(port("wan", "wan", 1));
  main.links.push(
    newLink("wan", { addresses: ["198.51.100.2/30"], routes: [{ to: "default", via: "198.51.100.1" }] }),
  );
  if (isFull) {
    main.ports.push({ ...port("eth5", "lan", 1), vlan: ROUTED_VLAN });
    main.links.push(newLink("eth5", { addresses: [`${NETWORKS.routed}.1/24`] }));
  }
  return !isFull && hasOffice && random.chance(0.5) ? [main, router("gw2", 3)] : [main];
}

function nas(): Host {
  return hostOn(
    "lan",
    { name: "nas", number: 9, role: "other", tool: "device" },
    { hasRouter: true, hasIPv6: false },
  );
}

function desk(network: "lan" | "office", shape: Shape): Host {
  const tool = shape.isFull ? "networkd" : shape.random.pick(ALL_TOOLS);
  return hostOn(network, { name: "desk", number: 20, role: "other", tool }, shape);
}

function hostOn(
  network: "lan" | "office",
  { number, ...own }: Pick<Host, "name" | "role" | "tool"> & { number: number },
  { hasRouter, hasIPv6 }: Pick<Shape, "hasRouter" | "hasIPv6">,
): Host {
  const ipv6 = hasIPv6 && network === "lan" && own.tool !== "device" ? [`${LAN_IPV6}:${number}/64`] : [];
  const addresses = [`${NETWORKS[network]}.${number}/24`, ...ipv6];
  const routes = hasRouter ? [{ to: "default", via: `${NETWORKS[network]}.1` }] : [];
  return {
    ...own,
    ports: [port("eth0", network, number)],
    links: [newLink("eth0", { network, addresses, routes })],
    guests: [],
  };
}

export function port(name: string, segment: string, number: number): Host["ports"][number] {
  const place = name === "wan" ? 9 : name.slice(-1);
  return { name, segment, mac: `52:54:00:00:0${place}:${String(number).padStart(2, "0")}` };
}
