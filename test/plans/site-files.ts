import { stringify } from "yaml";
import {
  type Case,
  type Host,
  isForwarding,
  isIPv6,
  type Link,
  managedHosts,
  nodesOf,
  type Route,
  type Rule,
  routesIPv6,
  type Site,
} from "./case.js";

export const FIREWALL_FILE = "etc/nftables.conf";

export type Files = Readonly<Record<string, string>>;

/** For each tool: a host's settings in the fleet file, and the host directory that contains its files. */
export const PLATFORMS = {
  ifupdown: { dialect: "ifupdown", os: "debian", versions: { ifupdown: "0.8.41" }, folder: "etc/network" },
  ifupdown2: { dialect: "ifupdown", os: "debian", versions: { ifupdown2: "3.0.0" }, folder: "etc/network" },
  networkd: {
    dialect: "networkd",
    os: "debian",
    versions: { systemd: "252" },
    folder: "etc/systemd/network",
  },
  netplan: {
    dialect: "netplan",
    os: "debian",
    versions: { netplan: "0.106", systemd: "252" },
    folder: "etc/netplan",
  },
} as const;

/** The key of each option in netplan and in systemd-networkd. */
const OPTIONS: Readonly<Record<string, readonly [string, string, unit?: string]>> = {
  mode: ["mode", "Mode"],
  miimon: ["mii-monitor-interval", "MIIMonitorSec", "ms"],
  downdelay: ["down-delay", "DownDelaySec", "ms"],
  "xmit-hash-policy": ["transmit-hash-policy", "TransmitHashPolicy"],
  stp: ["stp", "STP"],
  fd: ["forward-delay", "ForwardDelaySec"],
  ageing: ["ageing-time", "AgeingTimeSec"],
  "vlan-aware": ["", "VLANFiltering"],
};

/** A site's config directory, with a subdirectory for each host. */
export function renderTree(site: Site): Files {
  return Object.fromEntries(
    managedHosts(site).flatMap((host) =>
      Object.entries(renderHost(host)).map(([name, text]) => [`${host.name}/${name}`, text]),
    ),
  );
}

/** The files of one host, as a text to compare. */
export function filesOf(name: string, tree: Files): string {
  const own = Object.entries(tree).filter(([path]) => path.startsWith(`${name}/`));
  return JSON.stringify(own.sort());
}

export function renderFleet({ before: site, freed }: Pick<Case, "before" | "freed">): string {
  const ports = site.hosts.flatMap((host) => host.ports.map((port) => ({ ...port, host: host.name })));
  // The outer side of a router is on no segment.
  const segments = [...new Set(ports.map(({ segment }) => segment))].filter((name) => name !== "wan");
  const portsOn = (name: string): unknown =>
    ports
      .filter(({ segment }) => segment === name)
      .map(({ host, name: link, vlan }) => ({ host, link, vlan }));
  const [server, ...agents] = nodesOf(site).map(({ name }) => name);
  const networks = { podCidr: "10.42.0.0/16", serviceCidr: "10.43.0.0/16" };
  return stringify(
    {
      version: 1,
      name: "site",
      operator: site.operator,
      hosts: Object.fromEntries(site.hosts.map((host) => [host.name, fleetHost(host)])),
      segments: Object.fromEntries(segments.map((name) => [name, { mtu: 9000, ports: portsOn(name) }])),
      clusters: server && { home: { ...site.cluster, servers: [server], agents, ...networks } },
      invariants: freed.map((flow) => ({ flow, expect: "free", why: "may stop with this change" })),
    },
    { aliasDuplicateObjects: false },
  );
}

function fleetHost(host: Host): unknown {
  const { name, role, tool, ports, links } = host;
  const macs = Object.fromEntries(ports.map((port) => [port.name, port.mac]));
  if (tool === "device") {
    const routes = links.flatMap((link) =>
      link.routes.map(({ to, via }) => [to === "default" && isIPv6(via) ? "::/0" : to, via]),
    );
    const addresses = links.map((link) => [link.name, link.addresses]);
    return {
      role,
      macs,
      device: { links: Object.fromEntries(addresses), routes: Object.fromEntries(routes) },
    };
  }
  const { dialect, os, versions } = PLATFORMS[tool];
  const configuration = [
    { [dialect]: dialect === "ifupdown" ? `${name}/interfaces` : name },
    ...(host.firewall === undefined ? [] : [{ netfilter: `${name}/${FIREWALL_FILE}` }]),
  ];
  const sysctls = isForwarding(host)
    ? { "net.ipv4.ip_forward": 1, ...(routesIPv6(host) && { "net.ipv6.conf.all.forwarding": 1 }) }
    : undefined;
  return { role, os, versions, macs, sysctls, configuration };
}

/** Throws if one of the host's edits does not fit its files. */
export function renderHost(host: Host): Files {
  const files = { ...renderNetwork(host) };
  if (host.firewall !== undefined) files[FIREWALL_FILE] = host.firewall;
  for (const edit of host.edits ?? []) {
    const text = files[edit.file];
    if (!text?.includes(edit.old)) throw new Error(`${host.name}/${edit.file} lacks \`${edit.old}\`.`);
    files[edit.file] = text.replace(edit.old, () => edit.new);
  }
  return files;
}

function renderNetwork(host: Host): Files {
  if (host.tool === "netplan") return { "50-site.yaml": renderNetplan(host) };
  if (host.tool === "networkd")
    return Object.assign({}, ...host.links.map((link) => renderNetworkd(link, host)));
  const stanzas = host.links.map((link) => `auto ${link.name}\n${renderStanzas(link, host)}`);
  return { interfaces: ["auto lo\niface lo inet loopback\n", ...stanzas].join("\n") };
}

function renderStanzas(link: Link, { tool }: Host): string {
  const { name, kind, lower } = link;
  const [first, ...others] = link.addresses.filter((address) => !isIPv6(address));
  const ipv6 = link.addresses.filter(isIPv6);
  const stanza = (method: string, lines: readonly string[]): string =>
    `iface ${name} ${method}\n${lines.map((line) => `    ${line}\n`).join("")}`;
  const gateways = (isOfIPv6: boolean): readonly string[] =>
    link.routes
      .filter(({ to, via }) => to === "default" && isIPv6(via) === isOfIPv6)
      .map(({ via }) => `gateway ${via}`);
  const routes = (isOfIPv6: boolean): readonly string[] =>
    link.routes
      .filter(({ to }) => to !== "default" && isIPv6(to) === isOfIPv6)
      .map(
        ({ to, via, metric, table }) =>
          `up ip ${isOfIPv6 ? "-6 " : ""}route add ${to} via ${via} ${wordsOf({ dev: name, metric, table })}`,
      );
  const joined = tool === "ifupdown2" ? others : [];
  const lines = [
    ...[first ?? [], joined].flat().map((address) => `address ${address}`),
    ...gateways(false),
    ...(kind === "bridge" ? [`bridge-ports ${lower.join(" ")}`] : []),
    ...(kind === "bond" ? [`bond-slaves ${lower.join(" ")}`] : []),
    ...Object.entries(link.options ?? {}).map(([key, value]) => `${kind}-${key} ${value}`),
    ...(link.mac === undefined ? [] : [`hwaddress ${link.mac}`]),
    ...(link.mtu === undefined ? [] : [`mtu ${link.mtu}`]),
    ...routes(false),
    ...(link.rules ?? []).map((rule) => `up ip rule add ${wordsOf(rule)}`),
  ];
  return [
    stanza(first === undefined ? "inet manual" : "inet static", lines),
    ...others.slice(joined.length).map((address) => stanza("inet static", [`address ${address}`])),
    ...ipv6.map((address, place) =>
      stanza("inet6 static", [
        `address ${address}`,
        ...(place === 0 ? [...gateways(true), ...routes(true)] : []),
      ]),
    ),
  ].join("");
}

function wordsOf(values: Readonly<Record<string, string | number | undefined>>): string {
  return Object.entries(values)
    .flatMap(([key, value]) => (value === undefined ? [] : `${key} ${value}`))
    .join(" ");
}

function renderNetplan({ links }: Host): string {
  const describe = ({
    kind,
    lower,
    addresses,
    routes,
    rules,
    mtu,
    mac,
    vlan,
    options = {},
  }: Link): unknown => {
    const parameters = Object.entries(options).map(([key, value]) => [
      OPTIONS[key]?.[0],
      value === "off" ? false : /^\d+$/.test(value) ? Number(value) : value,
    ]);
    return {
      ...(kind === "vlan" ? { id: vlan, link: lower[0] } : kind === "ethernet" ? {} : { interfaces: lower }),
      parameters: parameters.length === 0 ? undefined : Object.fromEntries(parameters),
      macaddress: mac,
      mtu,
      "accept-ra": false,
      addresses: addresses.length === 0 ? undefined : addresses,
      routes: routes.length === 0 ? undefined : routes,
      "routing-policy": rules,
    };
  };
  const sections = [...new Set(links.map(({ kind }) => kind))].map((kind) => [
    `${kind}s`,
    Object.fromEntries(links.filter((link) => link.kind === kind).map((link) => [link.name, describe(link)])),
  ]);
  return stringify(
    { network: { version: 2, ...Object.fromEntries(sections) } },
    { aliasDuplicateObjects: false },
  );
}

function renderNetworkd(link: Link, { links }: Host): Files {
  const { name, kind } = link;
  const titles = { ethernet: "", bridge: "Bridge", bond: "Bond", vlan: "VLAN", vxlan: "VXLAN" };
  const uppers = links.filter(({ lower }) => lower.includes(name));
  const isPort = uppers.some((upper) => upper.kind !== "vlan");
  const { vids, ...ownOptions } = link.options ?? {};
  const tags = uppers.flatMap((upper) => upper.options?.["vids"] ?? (vids && upper.vlan?.toString()) ?? []);
  const routeOf = ({ to, via, metric, table }: Route): string =>
    section("Route", {
      Destination: to === "default" ? undefined : to,
      Gateway: via,
      Metric: metric,
      Table: table,
    });
  const ruleOf = ({ from, to, table, priority }: Rule): string =>
    section("RoutingPolicyRule", { From: from, To: to, Table: table, Priority: priority });
  const network = [
    section("Match", { Name: name }),
    section("Link", { MTUBytes: link.mtu }),
    section("Network", { IPv6AcceptRA: "no", LinkLocalAddressing: isPort ? "no" : undefined }),
    ...uppers.map((upper) => `${titles[upper.kind]}=${upper.name}\n`),
    ...link.addresses.map((address) => `Address=${address}\n`),
    ...link.routes.map(routeOf),
    ...(link.rules ?? []).map(ruleOf),
    ...tags.map((tag) => section("BridgeVLAN", { VLAN: tag })),
    tags.length === 0 ? "" : section("BridgeVLAN", { PVID: 1, EgressUntagged: 1 }),
  ];
  const options = Object.entries(ownOptions).map(([key, value]) => {
    const [, own, unit = ""] = OPTIONS[key] ?? [];
    return [own, value + unit];
  });
  const netdev = [
    section("NetDev", { Name: name, Kind: kind, MACAddress: link.mac }),
    section(titles[kind], { Id: link.vlan, ...Object.fromEntries(options) }),
  ];
  return {
    [`10-${name}.network`]: network.join("").trimStart(),
    ...(kind === "ethernet" ? {} : { [`10-${name}.netdev`]: netdev.join("").trimStart() }),
  };
}

function section(title: string, keys: Readonly<Record<string, string | number | undefined>>): string {
  const lines = Object.entries(keys).flatMap(([key, value]) =>
    value === undefined ? [] : `${key}=${value}\n`,
  );
  return lines.length === 0 ? "" : `\n[${title}]\n${lines.join("")}`;
}
