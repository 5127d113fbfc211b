import { type Host, isIPv6, type Link, linkOn, newLink, type Site, vlansOn } from "./case.js";
import { type ChangeKind, type Made, numberOf, renumber, setMtu } from "./change-kind.js";
import { twinOf } from "./ipv6-site.js";
import { AWARE_OPTIONS, BRIDGE_OPTIONS, NETWORKS, ROUTED_VLAN, stack } from "./random-site.js";

/** What `vlan`, `bond`, `bridge`, `network` and `remove` say in a change file. None of these exempts a flow. They need the full kernel. */
export const LAYER2_CHANGES: Readonly<Record<string, ChangeKind>> = {
  // All add the VLAN with the same addresses, then all move their routes, then all delete the old addresses.
  "lan-to-vlan": ({ site }) => {
    const hosts = site.hosts.filter((host) => linkOn(host, "lan") !== undefined);
    if (hosts.some(({ tool }) => tool === "device") || !canMovePods(site)) return null;
    return onEach(hosts, "lan", "safe", (host, link) => moveToVlan(host, link, 20));
  },
  "storage-to-vlan": ({ servers }) =>
    onEach(servers, "storage", "safe", (host, link) => moveToVlan(host, link, 25)),
  // The router is in the VLAN already. Add the new address, replace the routes, delete the old address.
  "to-routed-vlan": ({ site, servers, some }) => {
    const hasOtherIPv6 = site.hosts.some((host) => !servers.includes(host) && host.tool !== "device");
    const hasIPv6 = servers.some((host) => linkOn(host, "lan")?.addresses.some(isIPv6));
    const via = servers.flatMap((host) => linkOn(host, "lan")?.routes.map((route) => route.via) ?? []);
    if (new Set(via).size !== 1 || (hasIPv6 && hasOtherIPv6) || !canMovePods(site)) return null;
    const [from, to] = [NETWORKS.lan, NETWORKS.routed];
    return onEach(hasIPv6 || site.cluster ? servers : some, "lan", "safe", (host, link) => {
      const far = link.routes.flatMap((route) => (route.to === "default" ? [] : route.to));
      const gateway = forLink(link, `${to}.1`);
      const networks = { from: forLink(link, `${from}.0/24`), to: forLink(link, `${to}.0/24`) };
      renumber(host, forLink(link, `${from}.`), forLink(link, `${to}.`));
      for (const route of link.routes) route.via = gateway;
      return {
        ...moveToVlan(host, link, ROUTED_VLAN),
        renumber: networks,
        gateway,
        ...(far.length > 0 && { routes: { remove: far, add: far.map((each) => `${each} via ${gateway}`) } }),
      };
    });
  },
  "one-host-to-vlan": ({ host }) => onEach([host], "lan", "unsafe", (_, link) => moveToVlan(host, link, 20)),
  // No flow uses the new links.
  "storage-vlan": ({ some, random }) => {
    const network = random.pick(["lan", "lan", "storage"]);
    return onEach(some, network, "safe", (host, link) => {
      host.links.push({ ...vlanOn(link, 50), addresses: [forLink(link, `10.50.0.${numberOf(link)}/24`)] });
      return {
        link: link.name,
        vlan: { id: 50 },
        network: forLink(link, "10.50.0.0/24"),
        ...firstAddressOf(link),
      };
    });
  },
  "second-nic": ({ some, host: first, random }) => {
    // Another NIC on that segment would answer ARP too, and then drop the large frames.
    const isAlone = first.links.every(({ name }) => name !== "eth3");
    const mtu = isAlone && random.chance(0.5) ? { mtu: 9000 } : {};
    return onEach(some, "lan", "safe", (host, lan) => {
      if (host.links.some(({ name }) => name === "eth2")) return null;
      host.links.push(newLink("eth2", { addresses: [forLink(lan, `10.71.0.${numberOf(lan)}/24`)], ...mtu }));
      return { link: "eth2", network: forLink(lan, "10.71.0.0/24"), ...firstAddressOf(lan), ...mtu };
    });
  },
  "nic-into-bond": ({ some, site }) =>
    onEach(canMovePods(site) ? some : [], "lan", "cutover", (host, lan) => {
      if (host.links.some(({ kind }) => kind === "bond")) return null;
      const [name, lower, mode] = ["bond0", ["eth0", "eth1"], "active-backup"];
      const bond = { name, kind: "bond", lower, options: { mode, miimon: "100" } } as const;
      host.links.unshift(newLink("eth1"));
      if (lan.kind === "bridge") {
        host.links.splice(host.links.indexOf(lan), 0, newLink(name, bond));
        lan.lower = [name];
      } else moveVlans(host, lan, stack(host, lan, bond));
      return { bond: { name, ports: lower, mode } };
    }),
  "nic-into-bridge": ({ some, site, host: first, lan, random }) => {
    const network = lan.kind !== "bridge" && canMovePods(site) && random.chance(0.7) ? "lan" : "storage";
    // `bridge` leaves a port's VLANs on the port. Edited files may also move them to the bridge.
    const movesVlans = network === "lan" && vlansOn(first, lan).length > 0 && random.chance(0.5);
    const made = onEach(some, network, "cutover", (host, link) => {
      if (link.kind === "bridge") return null;
      const bridge = stack(host, link, { name: "br0", kind: "bridge", options: BRIDGE_OPTIONS });
      if (movesVlans) moveVlans(host, link, bridge);
      return { bridge: { name: "br0", ports: [link.name] } };
    });
    return movesVlans ? { safety: "cutover" } : made;
  },
  // Add the VLANs to the ports, then turn filtering on.
  "vlan-aware": ({ some }) =>
    onEach(some, "lan", "safe", ({ tool }, lan) => {
      if (lan.kind !== "bridge" || tool === "netplan" || lan.options?.["vlan-aware"] === "yes") return null;
      lan.options = { ...lan.options, ...AWARE_OPTIONS };
      return { bridge: { name: lan.name, vlanAware: true, vlans: [AWARE_OPTIONS.vids] } };
    }),
  // From the bottom up: a new connection takes the smaller MTU of its ends.
  "jumbo-stack": ({ servers, site, random }) =>
    onEach(servers, random.pick(["lan", "vlan"]), site.cluster ? "disruptive" : "safe", (host, link) => {
      setMtu(host, link, 9000);
      return { link: [link, ...vlansOn(host, link)].map(({ name }) => name), mtu: 9000 };
    }),
  // Any order: the hosts keep the LAN.
  "remove-vlan": ({ servers }) =>
    onEach(servers, "vlan", "safe", (host, link) => {
      host.links = host.links.filter((other) => other !== link);
      return { remove: link.name };
    }),
  // All add the addresses below the VLAN, then all move their routes, then all delete the VLAN.
  "out-of-vlan": ({ servers, host, lan }) => {
    // A change file does not merge the addresses of two links.
    const isMerged = vlansOn(host, lan).length > 0;
    const made = onEach(servers, "vlan", "safe", unstack);
    return isMerged ? { safety: "safe" } : made;
  },
  "out-of-bond": ({ some, site }) =>
    onEach(canMovePods(site) ? some : [], "lan", "cutover", (host) => {
      const bond = host.links.find(({ kind }) => kind === "bond");
      return bond === undefined ? null : unstack(host, bond);
    }),
  "out-of-bridge": ({ some }) =>
    onEach(some, "storage", "cutover", (host, link) => (link.kind === "bridge" ? unstack(host, link) : null)),
};

type Entry = Record<string, unknown>;

/** Changes each host's link in a network. `change` returns the keys that say the same, or null to skip the host. Equal entries are merged. */
function onEach(
  hosts: readonly Host[],
  network: string,
  safety: Made["safety"],
  change: (host: Host, link: Link) => Entry | null,
): Made | null {
  const entries = new Map<string, Entry & { hosts: string[] }>();
  for (const host of hosts) {
    const link = linkOn(host, network);
    const keys = link === undefined ? null : change(host, link);
    const text = JSON.stringify(keys);
    if (keys !== null)
      entries.set(text, { hosts: [...(entries.get(text)?.hosts ?? []), host.name], ...keys });
  }
  return entries.size === 0 ? null : { safety, entries: [...entries.values()] };
}

/** Only for k3s does a plan restart the nodes, and so move their pod network to another link. */
function canMovePods({ cluster }: Site): boolean {
  return cluster?.distribution !== "kubeadm";
}

/** The IPv4 address or network, or its twin if the link has only IPv6. */
function forLink({ addresses }: Link, ipv4: string): string {
  return addresses.every(isIPv6) ? twinOf(ipv4) : ipv4;
}

/** `network` must be told which host number to keep if there are two. */
function firstAddressOf({ addresses }: Link): Entry {
  const own = addresses.filter((address) => !isIPv6(address));
  if (own.length === 0 && addresses.length > 1) return { within: twinOf(`${NETWORKS.lan}.0/123`) };
  return own.length > 1 ? { within: `${NETWORKS.lan}.0/27` } : {};
}

function vlanOn({ name, mtu }: Link, vlan: number): Link {
  return newLink(`${name}.${vlan}`, { kind: "vlan", lower: [name], vlan, ...(mtu && { mtu }) });
}

function moveToVlan(host: Host, link: Link, id: number): Entry {
  stack(host, link, { name: `${link.name}.${id}`, kind: "vlan", vlan: id });
  return { link: link.name, vlan: { id, move: true } };
}

function moveVlans(host: Host, from: Link, { name }: Link): void {
  const vlans = vlansOn(host, from);
  const moved = vlans.map((link) => ({ ...link, name: `${name}.${link.vlan}`, lower: [name] }));
  host.links = [...host.links.filter((link) => !vlans.includes(link)), ...moved];
}

/** Removes a link, and hands all that it has to the first one below it. */
function unstack(host: Host, link: Link): Entry | null {
  const heir = host.links.find(({ name }) => name === link.lower[0]);
  if (heir === undefined) return null;
  heir.addresses.push(...link.addresses);
  heir.routes.push(...link.routes);
  if (link.network !== undefined) heir.network ??= link.network;
  moveVlans(host, link, heir);
  host.links = host.links.filter((other) => other !== link);
  for (const upper of host.links)
    upper.lower = upper.lower.map((name) => (name === link.name ? heir.name : name));
  return { remove: link.name, moveTo: heir.name };
}
