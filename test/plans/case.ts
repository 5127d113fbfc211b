import { BlockList } from "node:net";
import { z } from "zod";

const route = z.strictObject({
  to: z.string(),
  via: z.string(),
  metric: z.number().exactOptional(),
  table: z.number().exactOptional(),
});

const rule = z.strictObject({
  from: z.string().exactOptional(),
  to: z.string().exactOptional(),
  table: z.number(),
  priority: z.number(),
});

const link = z.strictObject({
  name: z.string(),
  kind: z.enum(["ethernet", "bridge", "bond", "vlan", "vxlan"]),
  /** The ports of a bridge or bond; the link below a VLAN. */
  lower: z.array(z.string()),
  /** The network whose addresses it holds. */
  network: z.string().exactOptional(),
  addresses: z.array(z.string()),
  routes: z.array(route),
  rules: z.array(rule).exactOptional(),
  mtu: z.number().exactOptional(),
  mac: z.string().exactOptional(),
  vlan: z.number().exactOptional(),
  /** By the names of ifupdown2, without `bond-` or `bridge-`. */
  options: z.record(z.string(), z.string()).exactOptional(),
});

const host = z.strictObject({
  name: z.string(),
  role: z.enum(["node", "hypervisor", "router", "other"]),
  /** What reads its files; a device has none. */
  tool: z.enum(["ifupdown", "ifupdown2", "networkd", "netplan", "device"]),
  hasBusybox: z.boolean().exactOptional(),
  /** Routers and nodes always do. */
  forwards: z.boolean().exactOptional(),
  /** The text of its nftables.conf. */
  firewall: z.string().exactOptional(),
  /** Replacements in the text of its files, each at the first match. */
  edits: z.array(z.strictObject({ file: z.string(), old: z.string(), new: z.string() })).exactOptional(),
  /** `vlan` makes it an access port. */
  ports: z.array(
    z.strictObject({
      name: z.string(),
      segment: z.string(),
      mac: z.string(),
      vlan: z.number().exactOptional(),
    }),
  ),
  links: z.array(link),
  /** No file names them. Each talks to the other guests of its VLAN, and to a neighbour at the switch. */
  guests: z.array(
    z.strictObject({
      port: z.string(),
      bridge: z.string(),
      number: z.number(),
      vlan: z.number().exactOptional(),
    }),
  ),
});

/** A machine that no file lists. Without a segment it is a guest. */
const outsider = z.strictObject({
  name: z.string(),
  segment: z.string().exactOptional(),
  /** The port of a host's bridge that leads to it. */
  plug: z.strictObject({ host: z.string(), bridge: z.string(), port: z.string() }).exactOptional(),
  address: z.string(),
  gateway: z.string().exactOptional(),
  /** Makes it a router, with machines at these addresses behind it. */
  behind: z.array(z.string()).exactOptional(),
});

const packet = z.strictObject({
  from: z.string(),
  /** Missing: the sender's kernel chooses. */
  source: z.string().exactOptional(),
  to: z.string(),
  address: z.string(),
  /** `icmp`, `tcp/2049` or `udp/53`. */
  port: z.string(),
});

const surroundings = z.strictObject({
  outsiders: z.array(outsider),
  /** Open while the snapshot is collected, like the connections in `used` that get through. */
  listeners: z.array(z.strictObject({ host: z.string(), port: z.string() })),
  used: z.array(packet),
  /** The machines that a host mounts, by its /etc/fstab. Nobody need be connected to them. */
  named: z.array(z.strictObject({ host: z.string(), address: z.string() })).exactOptional(),
  /** Of the random packets. */
  seed: z.number(),
});

const site = z.strictObject({
  hosts: z.array(host),
  /** Only a site with these gets random packets. */
  surroundings: surroundings.exactOptional(),
  operator: z.string().exactOptional(),
  /** Of the hosts with the role `node`; the first is the server. */
  cluster: z
    .strictObject({
      distribution: z.enum(["k3s", "kubeadm"]),
      backend: z.enum(["vxlan", "host-gw"]),
      vip: z.string().exactOptional(),
    })
    .exactOptional(),
});

/** A site and one change to it: everything needed to check it again. */
export const caseSchema = z.strictObject({
  /** Of a regression case: what once went wrong. */
  note: z.string().exactOptional(),
  kind: z.string(),
  /**
   * Known by construction. `safe`: some order keeps every flow, except open connections of a removed address. `cutover`: the same,
   * but for one batch on each host. `disruptive`: the target works, but the change may need a gap. `unsafe`: the target breaks a flow on
   * most sites. `open`: not known. The probes decide, not this label.
   */
  safety: z.enum(["safe", "cutover", "disruptive", "unsafe", "open"]),
  before: site,
  after: site,
  /** The entries of a change file that says the same; without them the files are edited. */
  entries: z.array(z.record(z.string(), z.unknown())).exactOptional(),
  /** The planner gets no snapshot. */
  isFromFiles: z.boolean().exactOptional(),
  /** Invariants with `expect: free`. */
  freed: z.array(z.strictObject({ from: z.string(), to: z.string() })),
  /** After a refusal the operator adds the invariants that it offers, but none for the Service network. */
  takesOffer: z.boolean().exactOptional(),
  strategy: z.enum(["live", "rolling-stop"]).exactOptional(),
  /** Seeds the order in which the hosts of a phase run. */
  order: z.number(),
  /** Of a regression case: the planner's right answer. Without it, a refusal would pass for a fix. */
  answer: z.string().exactOptional(),
});

export type Case = z.infer<typeof caseSchema>;
export type Site = Case["before"];
export type Host = Site["hosts"][number];
export type Link = Host["links"][number];
export type Route = Link["routes"][number];
export type Rule = z.infer<typeof rule>;
export type Outsider = z.infer<typeof outsider>;
export type Packet = z.infer<typeof packet>;
export type Surroundings = z.infer<typeof surroundings>;

/** Whether the site needs the full kernel. */
export function hasBondsOrVlans({ hosts }: Site): boolean {
  return hosts.some(
    ({ links, ports }) =>
      ports.some(({ vlan }) => vlan !== undefined) ||
      links.some(
        ({ kind, options }) => kind === "bond" || kind === "vlan" || options?.["vlan-aware"] === "yes",
      ),
  );
}

/** Whether the planner has no excuse for refusing it. */
export function hasKnownOrder({ safety }: Case): boolean {
  return safety === "safe" || safety === "cutover";
}

export function vlansOn({ links }: Host, { name }: Link): readonly Link[] {
  return links.filter(({ kind, lower }) => kind === "vlan" && lower.includes(name));
}

export function nodesOf(site: Site): readonly Host[] {
  return site.cluster === undefined ? [] : site.hosts.filter(({ role }) => role === "node");
}

/** The hosts that most changes are about. */
export function serversOf({ hosts }: Site): readonly Host[] {
  return hosts.filter(({ name }) => /^h\d$/.test(name));
}

/** Without those of hosts that a shrunk site has lost. */
export function outsidersOf({ hosts, surroundings }: Site): readonly Outsider[] {
  const all = surroundings?.outsiders ?? [];
  return all.filter(({ plug }) => plug === undefined || hosts.some(({ name }) => name === plug.host));
}

export function isForwarding({ role, forwards }: Host): boolean {
  return forwards ?? (role === "router" || role === "node");
}

/** Those with files and a login. */
export function managedHosts(site: Site): readonly Host[] {
  return site.hosts.filter(({ tool }) => tool !== "device");
}

export function linkOn(host: Host, network: string): Link | undefined {
  return host.links.find((each) => each.network === network);
}

export function newLink(name: string, rest: Partial<Link> = {}): Link {
  return { name, kind: "ethernet", lower: [], addresses: [], routes: [], ...rest };
}

export function isIPv6(address: string): boolean {
  return address.includes(":");
}

export function withoutLength(address: string): string {
  return address.replace(/\/\d+$/, "");
}

/** A prefix without a length is one address. */
export function isInside(address: string, prefix: string): boolean {
  if (address === "" || isIPv6(address) !== isIPv6(prefix)) return false;
  const [family, bits] = isIPv6(prefix) ? (["ipv6", 128] as const) : (["ipv4", 32] as const);
  const list = new BlockList();
  list.addSubnet(withoutLength(prefix), Number(prefix.split("/")[1] ?? bits), family);
  return list.check(withoutLength(address), family);
}

/** Whether it is a router with an IPv6 route. */
export function routesIPv6({ role, links }: Host): boolean {
  return role === "router" && links.some(({ routes }) => routes.some(({ via }) => isIPv6(via)));
}
