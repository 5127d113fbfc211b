import { isIPv6, type Link, linkOn, managedHosts, withoutLength } from "./case.js";
import {
  type ChangeKind,
  type Draft,
  linksOn,
  namesOf,
  numberOf,
  renumber,
  setGateway,
  setMtu,
  setPrefix,
} from "./change-kind.js";
import { LAN_IPV6, NETWORKS } from "./random-site.js";

const { lan: LAN, office: OFFICE, storage: STORAGE } = NETWORKS;

/** Changes of addresses, routes and MTUs. The comment above each safe one gives a safe order. */
export const ADDRESS_CHANGES: Readonly<Record<string, ChangeKind>> = {
  // One command, which affects no flow.
  "add-address": ({ host, lan, random }) => {
    const address = `${random.pick([LAN, "10.60.0"])}.${numberOf(lan) + 80}/24`;
    lan.addresses.push(address);
    return { safety: "safe", entries: [{ hosts: host.name, link: lan.name, addresses: { add: [address] } }] };
  },
  // One command; the host keeps its first address.
  "remove-second-address": ({ host, lan }) => {
    const [, second] = lan.addresses.filter((address) => !isIPv6(address));
    if (second === undefined) return null;
    lan.addresses = lan.addresses.filter((address) => address !== second);
    return {
      safety: "safe",
      entries: [{ hosts: host.name, addresses: { remove: [withoutLength(second)] } }],
    };
  },
  // Any order: both routers forward.
  "add-route": ({ some, named, random }) => {
    if (named("gw") === undefined) return null;
    const [to, via] =
      named("gw2") === undefined ? ["10.91.0.0/16", `${LAN}.2`] : [`${OFFICE}.0/24`, `${LAN}.3`];
    const metric = random.chance(0.3) ? { metric: 50 } : {};
    for (const link of linksOn(some, "lan")) link.routes.push({ to, via, ...metric });
    const route = `${to} via ${via}${"metric" in metric ? " metric 50" : ""}`;
    return { safety: "safe", entries: [{ hosts: namesOf(some), routes: { add: [route] } }] };
  },
  // One command; the default route has the same next hop.
  "remove-route": ({ host, lan }) => {
    const route = lan.routes.find(({ to }) => to !== "default");
    if (route === undefined) return null;
    lan.routes = lan.routes.filter((each) => each !== route);
    return { safety: "safe", entries: [{ hosts: host.name, routes: { remove: [route.to] } }] };
  },
  // Replace the route; it is the same router.
  "other-gateway": ({ some, named }) => {
    if (named("gw") === undefined) return null;
    for (const link of linksOn(some, "lan")) setGateway(link, `${LAN}.2`);
    return { safety: "safe", entries: [{ hosts: namesOf(some), gateway: `${LAN}.2` }] };
  },
  // Add the address with the new length, then delete it with the old one. All hosts are below .128.
  "other-prefix": ({ some, random }) => {
    const length = random.pick([16, 23, 25]);
    for (const link of linksOn(some, "lan")) setPrefix(link, length);
    const entries = [{ hosts: namesOf(some), segment: "lan", prefix: length }];
    return { safety: "safe", ...(linksOn(some, "lan").every(hasOneAddress) ? { entries } : {}) };
  },
  // Add the new address, let it be promoted, delete the old one. A node restarts in between.
  "renumber-host": (draft) => {
    const { host, lan } = draft;
    if (!followsAddresses(draft)) return null;
    const [from, to] = [`${LAN}.${numberOf(lan)}`, `${LAN}.${numberOf(lan) + 20}`];
    renumber(host, `${from}/`, `${to}/`);
    return { safety: "safe", entries: [{ hosts: host.name, renumber: { from, to } }] };
  },
  // All add the new address, then all delete the old one.
  "renumber-storage": ({ servers }) => {
    if (linksOn(servers, "storage").length === 0) return null;
    for (const host of servers) renumber(host, STORAGE, "10.31.0");
    return {
      safety: "safe",
      entries: [{ hosts: namesOf(servers), renumber: { from: `${STORAGE}.0/24`, to: "10.31.0.0/24" } }],
    };
  },
  // All add the new address, then all replace their routes, then all delete the old address.
  "renumber-lan": (draft) => {
    const hosts = draft.site.hosts.filter((host) => linkOn(host, "lan") !== undefined);
    if (hosts.some(({ tool }) => tool === "device") || !followsAddresses(draft)) return null;
    for (const host of hosts) renumber(host, LAN, "10.11.0");
    return {
      safety: "safe",
      entries: [{ hosts: namesOf(hosts), renumber: { from: `${LAN}.0/24`, to: "10.11.0.0/24" } }],
    };
  },
  // Any order: a new connection takes the smaller MTU of its ends, an open one keeps its own.
  "raise-storage-mtu": ({ servers }) => setStorageMtu(servers, 9000, "safe"),
  "lower-storage-mtu": ({ some }) => setStorageMtu(some, 1500, "disruptive"),
  "raise-lan-mtu": ({ site }) => {
    const hosts = managedHosts(site).filter((host) => linkOn(host, "lan") !== undefined);
    for (const host of hosts) for (const link of linksOn([host], "lan")) setMtu(host, link, 9000);
    return { safety: "disruptive" };
  },
  // Running guests keep sending packets of the old size. Pods can get the new one in a full stop.
  "lower-lan-mtu": ({ some, host }) => {
    for (const each of some) for (const link of linksOn([each], "lan")) setMtu(each, link, 1400);
    const safety = host.role === "hypervisor" ? "unsafe" : "disruptive";
    const isPlain = linksOn(some, "lan").every(({ kind }) => kind === "ethernet");
    return { safety, ...(isPlain ? { entries: [{ hosts: namesOf(some), link: "eth0", mtu: 1400 }] } : {}) };
  },
  // No IPv4 flow is affected, and the hosts keep their addresses.
  "add-ipv6": ({ some }) => {
    if (some.some(({ hasBusybox }) => hasBusybox)) return null;
    for (const link of linksOn(some, "lan")) link.addresses.push(`fd00:60::${numberOf(link)}/64`);
    return { safety: "safe" };
  },
  // All add the new address, then all delete the old one.
  "renumber-ipv6": ({ site, lan }) => {
    if (!lan.addresses.some(isIPv6)) return null;
    for (const host of site.hosts) renumber(host, LAN_IPV6, "fd00:11:");
    return { safety: "safe" };
  },
  // A node needs a route to the Service network, though no packet leaves with such an address.
  "remove-gateway": ({ host, lan, named }) => {
    if (named("gw") === undefined) return null;
    setGateway(lan, null);
    const safety = host.role === "node" ? "unsafe" : "disruptive";
    return { safety, takesOffer: true, entries: [{ hosts: host.name, gateway: "none" }] };
  },
  "wrong-gateway": ({ host, lan, named, random }) => {
    if (named("gw") === undefined) return null;
    const gateway = `${LAN}.${random.pick([99, ...(named("nas") === undefined ? [] : [9])])}`;
    setGateway(lan, gateway);
    return { safety: "unsafe", entries: [{ hosts: host.name, gateway }] };
  },
  "narrow-prefix": ({ host, lan }) => {
    setPrefix(lan, 31);
    const entries = [{ hosts: host.name, link: lan.name, prefix: 31 }];
    return { safety: "unsafe", ...(hasOneAddress(lan) ? { entries } : {}) };
  },
  "duplicate-address": ({ host, lan, servers }) => {
    const [, address] = linksOn(servers, "lan").map(({ addresses }) => addresses[0]);
    if (address === undefined) return null;
    lan.addresses.push(address);
    return {
      safety: "unsafe",
      entries: [{ hosts: host.name, link: lan.name, addresses: { add: [address] } }],
    };
  },
  "leave-the-subnet": ({ host }) => {
    renumber(host, LAN, "10.11.0");
    return { safety: "unsafe" };
  },
  // The host treats its neighbour's address as being behind the router.
  "lose-a-neighbour": ({ lan, servers, named }) => {
    const [, other] = linksOn(servers, "lan");
    if (other === undefined) return null;
    const [, third] = linksOn(servers.slice(1), "lan").filter(
      (_, place) => servers[place + 1]?.role !== "node",
    );
    const via = named("nas") === undefined ? (third === undefined ? 99 : numberOf(third)) : 9;
    lan.routes.push({ to: `${LAN}.${numberOf(other)}/32`, via: `${LAN}.${via}` });
    return { safety: "unsafe" };
  },
  "router-renumbers-alone": ({ named }) => {
    const router = named("gw");
    if (router === undefined || router.tool === "device") return null;
    renumber(router, `${LAN}.1/`, `${LAN}.4/`);
    return { safety: "unsafe" };
  },
};

/** `prefix` in a change file is an error if it could refer to several addresses. */
function hasOneAddress({ addresses }: Link): boolean {
  return addresses.filter((address) => !isIPv6(address)).length === 1;
}

/** Only for k3s does a plan restart the nodes, and so move their pod network. */
function followsAddresses({ site }: Draft): boolean {
  return site.cluster?.distribution !== "kubeadm";
}

function setStorageMtu(
  hosts: Draft["servers"],
  mtu: number,
  safety: "safe" | "disruptive",
): ReturnType<ChangeKind> {
  const links = linksOn(hosts, "storage");
  if (links.every((link) => (link.mtu ?? 1500) === mtu)) return null;
  for (const host of hosts) for (const link of linksOn([host], "storage")) setMtu(host, link, mtu);
  const link = [...new Set(links.flatMap(({ name, lower }) => [name, ...lower]))];
  return { safety, entries: [{ hosts: namesOf(hosts), link, mtu }] };
}
