import { z } from "zod";
import { CIDR, called, optional, parseDestination, text, VALUES } from "#formats/document/index.js";
import { FILE_OWNERS, FLANNEL_BACKENDS, LISTED_FORMATS, PROGRAMS } from "#model/index.js";
import { parseIp, parseMac } from "#model/ip/index.js";
import { parseClusterNetworks } from "./cluster-networks.js";
import { parseHostAddress } from "./host-address.js";
import { EXPECTED } from "./messages.js";

/** Hosts, segments, clusters and zones. One letter at least, so that no name is taken for a number or an address. */
const NAME = /^(?=.*[A-Za-z])[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$/;
const name = called(
  "name",
  text((value) => NAME.test(value), EXPECTED.name, NAME.source),
);

const { link, network } = VALUES;
const ethernet = called(
  "MAC address",
  text((value) => parseMac(value) !== null, EXPECTED.mac, "^[0-9A-Fa-f]{2}([:-][0-9A-Fa-f]{2}){5}$"),
);

/** A link's address with its prefix length. */
const linkAddress = called(
  "address/length",
  text((value) => parseHostAddress(value) !== null, EXPECTED.linkAddress, `^${CIDR}$`),
);

const destination = called(
  "destination",
  text((value) => parseDestination(value) !== null, EXPECTED.destination, `^(default|${CIDR})$`),
);

/** An interface, whose pattern also takes an IPv4 address, or an IPv6 address with an optional interface. */
const HOP = /^([^\s/:]{1,15}|[0-9A-Fa-f]*:[0-9A-Fa-f:]+(%[^\s/:]{1,15})?)$/;
const nextHop = called(
  "next hop",
  text((value) => HOP.test(value), EXPECTED.nextHop, HOP.source),
);

/** Relative to the config directory and inside it, with forward slashes. */
const PATH = /^(?!\/)(?!(.*\/)?\.\.(\/|$))[^\\\p{Cc}]+$/u;
const path = called(
  "path",
  text((value) => PATH.test(value), EXPECTED.path, "^(?!/)(?!(.*/)?\\.\\.(/|$)).+$"),
);

/** The path of a file on its host. */
const PLACE = /^\/(?!(.*\/)?\.\.(\/|$))[^\p{Cc}]+$/u;
const place = called(
  "path",
  text((value) => PLACE.test(value), EXPECTED.place, "^/(?!(.*/)?\\.\\.(/|$)).+$"),
);

/** An ssh(1) destination on one line; a leading dash would make it an option. */
const SSH = /^[^\s\p{Cc}-][^\s\p{Cc}]*$/u;
const ssh = text((value) => SSH.test(value), EXPECTED.ssh, "^[^\\s-]\\S*$");

/** One line of human-readable text. */
const line = z
  .string()
  .refine((value) => value.trim() !== "" && !/\p{Cc}/u.test(value), { error: EXPECTED.line });

const role = z.enum(["node", "hypervisor", "router", "other"]);
const hostName = called("host", name);
const sentences = z.array(z.string().min(1));

/** What the path of each format may lead to. */
const PATHS: Readonly<Record<(typeof LISTED_FORMATS)[number], string>> = {
  nixos: "A NixOS module, flake or colmena hive.",
  ifupdown: "The file `interfaces` of ifupdown, ifupdown2 or ifupdown-ng.",
  uci: "One of OpenWrt's files `network`, `dhcp` and `firewall`.",
  netplan: "A file of netplan, or its directory.",
  networkd: "The directory of systemd-networkd, or a file in it.",
  networkmanager: "A keyfile of NetworkManager, or their directory.",
  k3s: "The `config.yaml` of k3s or RKE2, its directory, a systemd unit or an environment file.",
  proxmox: "A file of the Proxmox VE firewall.",
  routeros: "The output of `/export` on RouterOS.",
  dnsmasq: "A file of dnsmasq, or its directory.",
  netfilter: "Rules of iptables or nftables, or the directory of ufw or firewalld.",
  routing: "A file of FRR, Quagga or BIRD.",
};

const pathByFormat = Object.fromEntries(
  LISTED_FORMATS.map((format) => [format, optional(path, PATHS[format])]),
) as Record<(typeof LISTED_FORMATS)[number], z.ZodOptional<typeof path>>;

const configurationFile = z
  .strictObject({
    ...pathByFormat,
    at: optional(place, "Where `apply` writes it on the host.", "the format's standard directory"),
  })
  .refine((value) => Object.keys(value).filter((key) => key !== "at").length === 1, {
    error: EXPECTED.oneDialect,
  })
  .meta({ minProperties: 1, maxProperties: 2 });

const device = z.strictObject({
  links: z
    .record(link, z.array(linkAddress))
    .describe("Its interfaces, by names of your choice, with their addresses or `[]`."),
  routes: optional(
    z.record(destination, nextHop),
    "The next hop or interface for each network, or for `default`.",
  ),
  forwards: optional(z.boolean(), "Whether it routes packets for others.", "`true` for a `router`"),
  answers: optional(z.boolean(), "Whether it replies to ping.", "`true`"),
});

const version = called(
  "version",
  z.union([z.number().min(0), z.string().regex(/^\d+(\.\d+)*$/, { error: EXPECTED.version })]),
);

const host = z.strictObject({
  role: optional(role, "What the host is for. Change files and zones select hosts by it.", "`other`"),
  os: optional(
    z.enum(["nixos", "proxmox", "debian", "openwrt", "ubuntu", "other"]),
    "Its operating system, whose defaults apply where the files are silent.",
    "`other`",
  ),
  ssh: optional(ssh, "Its SSH destination.", "the host's name; none is needed for this machine"),
  console: optional(
    line,
    "How to reach it without its network, such as its place or the address of its BMC.",
  ),
  configuration: optional(
    z.array(configurationFile),
    "Its config files, one format for each item, in the order in which the host applies them.",
  ),
  fileOwners: optional(
    z.partialRecord(z.enum(FILE_OWNERS), z.boolean()),
    "Whether a program generates its network files.",
    "what their names and comments show",
  ),
  macs: optional(
    z.record(link, ethernet),
    "The MAC address of each NIC.",
    "placeholders, only for the simulation",
  ),
  drivers: optional(z.record(link, line), "The driver of each NIC, for config files that match by driver."),
  versions: optional(
    z.partialRecord(z.enum(PROGRAMS), version),
    "The versions of the programs that read its files.",
  ),
  sysctls: optional(
    z.record(called("name", z.string()), z.int()),
    "Values that are set outside its config files. Only `net.ipv4.*` and `net.ipv6.*` are modelled.",
  ),
  device: optional(device, "Describes a host without a login, in place of `configuration` and `ssh`."),
});

/** The keys of a host. */
export const HOST_KEYS = host.keyof().options;

const vlanId = z.int().min(1).max(4094);

const port = z.strictObject({
  host: hostName.describe("The host that is plugged in."),
  link: link.describe("Its interface."),
  vlan: optional(vlanId, "The VLAN that this port carries untagged, as an access port does."),
  nativeVlan: optional(vlanId, "Like `vlan`, but a plan may ask you to start tagging it on the switch."),
  switchPort: optional(z.union([z.string().min(1), z.int()]), "The port's name on the switch, for messages."),
});

const segment = z.strictObject({
  nativeVlan: optional(vlanId, "The `nativeVlan` of each port that states no VLAN."),
  mtu: optional(z.int().min(68).max(65535), "The largest MTU that the switches carry.", "no limit"),
  ports: z.array(port).describe("What is plugged into the segment."),
});

const networks = called(
  "network",
  text(
    (value) => parseClusterNetworks(value).length > 0,
    EXPECTED.clusterNetworks,
    "^[0-9A-Fa-f:.]+/[0-9]+(, *[0-9A-Fa-f:.]+/[0-9]+)?$",
  ),
);

const members = z.array(
  z.union([
    hostName,
    z.strictObject({
      host: hostName.describe("The node."),
      podCidr: optional(networks, "The subnet of its pods.", "the next in order, servers first"),
    }),
  ]),
);

const cluster = z.strictObject({
  distribution: optional(z.enum(["k3s", "rke2", "kubeadm", "other"]), "What installed the cluster.", "`k3s`"),
  servers: members.min(1).describe("The nodes of the control plane."),
  agents: optional(members, "The other nodes."),
  backend: optional(
    z.enum(FLANNEL_BACKENDS),
    "The flannel backend. A node's config overrides it.",
    "`vxlan`",
  ),
  podCidr: optional(
    networks,
    "The network of the pods. The default is that of k3s, so set it on kubeadm.",
    "`10.42.0.0/16`",
  ),
  serviceCidr: optional(
    networks,
    "The network of the Services.",
    "`10.43.0.0/16`, or `10.96.0.0/12` on kubeadm",
  ),
  vip: optional(
    called(
      "address",
      text((value) => parseIp(value) !== null, EXPECTED.vip, "^[0-9A-Fa-f:.]+$"),
    ),
    "The virtual address of the API.",
  ),
});

const zone = z.strictObject({
  prefix: network.describe("Its network."),
  roles: z.array(role).describe("The roles of the hosts whose addresses belong in it."),
});

const invariant = z.strictObject({
  flow: z
    .strictObject({
      from: z.string().describe("A host, `any`, or `HOST/LINK` for the unlisted guests at a port or bridge."),
      to: z.string().describe("A host, an address, a network or `any`."),
    })
    .describe("The traffic that it is about."),
  expect: z
    .enum(["delivered", "lost", "free"])
    .describe("The flow must work, must be blocked, or may break."),
  why: z.string().min(1).describe("The reason, which is shown when the invariant breaks."),
});

/** The shape of `pointsman.yaml`, version 1. */
export const fleetSchema = z
  .strictObject({
    $schema: optional(z.string(), "The path of the JSON Schema, for editors. Pointsman ignores it."),
    version: z.literal(1).describe("The version of this format."),
    name: name.describe("The name of the fleet, under which its runs are kept."),
    operator: optional(
      hostName,
      "A host that people work from. Every plan keeps its SSH to the other hosts.",
    ),
    hosts: z.record(name, host).describe("Every machine that takes part, by a name of your choice."),
    segments: optional(z.record(name, segment), "The cabling. Each segment is one broadcast domain."),
    clusters: optional(z.record(name, cluster), "The Kubernetes clusters."),
    zones: optional(z.record(name, zone), "Your address plan."),
    invariants: optional(
      z.array(invariant),
      "Adds to what a plan must keep working, or exempts flows from it.",
    ),
    assumptions: optional(sentences, "Facts that no config file contains. Each plan shows them."),
    accept: optional(
      sentences,
      "The objections to accept in every plan and run, by the names that `--accept` takes. `pod-network`, or a CNI by its name in the verdict, lets `--strict` pass although that is not covered.",
    ),
    noNetworkSettings: optional(
      sentences,
      "Nix inputs, modules or directories (ending in `/`) whose unread parts do not change the network.",
    ),
  })
  .meta({
    title: "Pointsman fleet file",
    description: "The hosts, wiring and clusters of a network.",
  });

/** A fleet file that matches the schema; names are not yet resolved. */
export type FleetDocument = z.infer<typeof fleetSchema>;
export type HostDocument = z.infer<typeof host>;
export type DeviceDocument = z.infer<typeof device>;
export type ClusterDocument = z.infer<typeof cluster>;
export type MemberDocument = z.infer<typeof members>[number];
export type InvariantDocument = z.infer<typeof invariant>;
