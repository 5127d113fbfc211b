import { type RandomSource, randomSource } from "../lab/random-source.js";
import {
  type Host,
  hasBondsOrVlans,
  type Link,
  linkOn,
  newLink,
  type Outsider,
  type Packet,
  type Site,
  type Surroundings,
  serversOf,
  withoutLength,
} from "./case.js";
import { linksOn, numberOf } from "./change-kind.js";
import { INTERNET } from "./machines.js";
import { endsOf, PORTS, packetsBetween } from "./packets.js";
import { randomFirewall } from "./random-firewall.js";
import { BRIDGE_OPTIONS, NETWORKS, port, randomSite } from "./random-site.js";

const LAN = NETWORKS.lan;
const GATEWAY = `${LAN}.1`;
const PROVIDER = "198.51.100.1";
/** Another site, and the only router that leads there. */
export const BRANCH = { to: "10.50.0.0/16", via: `${LAN}.5` } as const;

/** A site with a router, and with what its files do not list: other machines and networks, guests, listeners and open connections. */
export function randomSurroundedSite(random: RandomSource, isFull: boolean): Site {
  const site = randomSite(random, isFull, 1);
  const outsiders = [
    ...neighbours(site, random),
    beyondTheRouter(site, random),
    branch(site, random),
    ...tenants(site, random),
    ...guests(site, random),
  ];
  // The full kernel has no nftables.
  for (const host of isFull ? [] : site.hosts) {
    const mayFilter = host.tool !== "device" && host.name !== "desk";
    if (mayFilter && (host.forwards || random.chance(0.6)))
      host.firewall = randomFirewall(host, site, random);
  }
  const listeners = serversOf(site).map(({ name }) => ({ host: name, port: random.pick(PORTS.slice(1)) }));
  site.surroundings = { outsiders, listeners, used: [], seed: random.between(1, 1_000_000) };
  site.surroundings.used = randomConnections(site, random);
  site.surroundings.named = randomMounts(site, randomSource(site.surroundings.seed));
  return site;
}

/** The cluster's virtual IP is that of a load balancer. */
function neighbours({ hosts, cluster }: Site, random: RandomSource): readonly Outsider[] {
  const all: Outsider[] = [
    { name: "store", segment: "lan", address: `${LAN}.200/24`, gateway: GATEWAY },
    { name: "san", segment: "storage", address: `${NETWORKS.storage}.200/24` },
    {
      name: "laptop",
      segment: "office",
      address: `${NETWORKS.office}.77/24`,
      gateway: `${NETWORKS.office}.1`,
    },
  ];
  if (cluster !== undefined && random.chance(0.4)) {
    cluster.vip = `${LAN}.100`;
    all.push({ name: "balancer", segment: "lan", address: `${cluster.vip}/24`, gateway: GATEWAY });
  }
  return all.filter(({ segment = "" }) => linksOn(hosts, segment).length > 0);
}

/** The router has routes to some of these networks, and some servers to 10.90.0.0/16. Only default routes cover the rest. */
function beyondTheRouter({ hosts }: Site, random: RandomSource): Outsider {
  const uplink = hosts.flatMap(({ links }) => links).find(({ name }) => name === "wan");
  for (const to of ["10.10.1.0/24", "10.80.0.0/16"])
    if (random.chance(0.7)) uplink?.routes.push({ to, via: PROVIDER });
  const inside = ["10.10.1", `10.80.${random.between(0, 255)}`, "10.90.3", "172.20.0"];
  return {
    name: "internet",
    segment: "wan",
    address: `${PROVIDER}/30`,
    gateway: "198.51.100.2",
    behind: [INTERNET, ...inside.map((start) => `${start}.${random.between(2, 250)}`)],
  };
}

/** Its router is a device in the fleet file, or only the next hop of routes. Some servers have that route in a table of its own. */
function branch(site: Site, random: RandomSource): Outsider {
  for (const link of linksOn(serversOf(site), "lan")) {
    if (random.chance(0.2)) link.rules = [{ to: BRANCH.to, table: 50, priority: 500 }];
    link.routes.push({ ...BRANCH, ...(link.rules && { table: 50 }) });
  }
  const behind = ["10.50.0.53", `10.50.${random.between(128, 255)}.${random.between(2, 250)}`];
  const address = `${BRANCH.via}/24`;
  if (random.chance(0.5)) return { name: "branch", segment: "lan", address, gateway: GATEWAY, behind };
  site.hosts.push({
    name: "vpn",
    role: "router",
    tool: "device",
    ports: [port("eth0", "lan", 5), port("wan", "wan", 5)],
    links: [
      newLink("eth0", { network: "lan", addresses: [address], routes: [{ to: "default", via: GATEWAY }] }),
      newLink("wan", { addresses: ["198.51.100.6/30"], routes: [{ to: BRANCH.to, via: "198.51.100.5" }] }),
    ],
    guests: [],
  });
  return { name: "branch", segment: "wan", address: "198.51.100.5/30", gateway: "198.51.100.6", behind };
}

/** A bridge over VXLAN between two hypervisors, as Proxmox writes it, with a guest on each. */
function tenants(site: Site, random: RandomSource): readonly Outsider[] {
  const pair = site.hosts.filter(({ role }) => role === "hypervisor").slice(0, 2);
  if (hasBondsOrVlans(site) || random.chance(0.4)) return [];
  const addresses = linksOn(pair, "lan").map((link) => withoutLength(link.addresses[0] ?? ""));
  return pair.map((host, place) => {
    const bridge = newLink("tenant", { kind: "bridge", lower: ["vx0"], options: BRIDGE_OPTIONS, mtu: 1450 });
    const options = { id: "10010", remoteip: addresses[1 - place] ?? "" };
    host.tool = "ifupdown2";
    host.links.push(newLink("vx0", { kind: "vxlan", options, mtu: 1450 }), bridge);
    return guestOn(host, bridge, "tap300i0", `192.168.200.${10 + place}/24`);
  });
}

/** One hypervisor gets a guest on the LAN, a machine behind a second port of its bridge, and a guest whose router it is. */
function guests(site: Site, random: RandomSource): readonly Outsider[] {
  const [host] = random.shuffled(site.hosts.filter(({ role }) => role === "hypervisor"));
  const lan = host && linkOn(host, "lan");
  if (host === undefined || lan === undefined) return [];
  const routed = newLink("vmbr9", {
    kind: "bridge",
    lower: ["eth7"],
    options: BRIDGE_OPTIONS,
    addresses: ["10.77.0.1/24"],
  });
  host.forwards = true;
  host.ports.push(port("eth6", "annex", numberOf(lan)), port("eth7", "dmz", numberOf(lan)));
  host.links = [newLink("eth6"), ...host.links, newLink("eth7"), routed];
  lan.lower.push("eth6");
  const routers = site.hosts.filter(({ name }) => name === "gw");
  for (const link of linksOn(routers, "lan"))
    link.routes.push({ to: "10.77.0.0/24", via: `${LAN}.${numberOf(lan)}` });
  const annex = { host: host.name, bridge: lan.name, port: "eth6" };
  return [
    { name: "camera", segment: "annex", plug: annex, address: `${LAN}.70/24`, gateway: GATEWAY },
    { ...guestOn(host, lan, "tap301i0", `${LAN}.150/24`), gateway: GATEWAY },
    { ...guestOn(host, routed, "tap302i0", "10.77.0.140/24"), gateway: "10.77.0.1" },
  ];
}

function guestOn({ name }: Host, bridge: Link, tap: string, address: string): Outsider {
  return { name: `${name}/${tap}`, plug: { host: name, bridge: bridge.name, port: tap }, address };
}

/** Each server names about half of the machines outside the fleet. */
function randomMounts(site: Site, random: RandomSource): NonNullable<Surroundings["named"]> {
  const addresses = endsOf(site)
    .filter(({ name, kind }) => kind === "others" && !/\/|^neighbour|^balancer/.test(name))
    .flatMap((end) => end.addresses)
    .filter((address) => address !== INTERNET);
  return serversOf(site).flatMap(({ name: host }) =>
    addresses.flatMap((address) => (random.chance(0.5) ? { host, address } : [])),
  );
}

/** Only those that a server can see: its own, and those of pods and guests that it routes and tracks. */
function randomConnections(site: Site, random: RandomSource): Packet[] {
  const ends = endsOf(site).filter(({ kind }) => kind !== "pods");
  const servers = serversOf(site).map(({ name }) => name);
  const own = ends.filter(({ name }) => servers.includes(name));
  const outside = ends.filter(({ name, kind }) => kind === "others" && !/\/|^neighbour/.test(name));
  const tracked = endsOf(site).filter(
    ({ kind, plug }) => !hasBondsOrVlans(site) && (kind === "pods" || plug?.bridge === "vmbr9"),
  );
  const ports = PORTS.filter((each) => each.startsWith("tcp"));
  return Array.from({ length: random.between(1, 5) }).flatMap(() => {
    const isIncoming = random.chance(0.35);
    const from = random.pick(isIncoming ? [...outside, ...own] : [...own, ...own, ...tracked]);
    const to = random.pick(isIncoming ? own : outside);
    const packets = packetsBetween(from, to, () => [random.pick(ports)]);
    return random
      .shuffled(packets.filter(({ address, source }) => ![address, source].includes(INTERNET)))
      .slice(0, 1);
  });
}
