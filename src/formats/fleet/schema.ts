import { z } from "zod";
import { CIDR, parseDestination, text, VALUES } from "#formats/document/index.js";
import { FILE_OWNERS, FLANNEL_BACKENDS, LISTED_FORMATS, PROGRAMS } from "#model/index.js";
import { parseIp, parseMac } from "#model/ip/index.js";
import { parseClusterNetworks } from "./cluster-networks.js";
import { parseHostAddress } from "./host-address.js";
import { EXPECTED } from "./messages.js";

/** Hosts, segments, clusters and zones. One letter at least, so that no name is taken for a number or an address. */
const NAME = /^(?=.*[A-Za-z])[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$/;
const name = text((value) => NAME.test(value), EXPECTED.name, NAME.source);

const { link, network } = VALUES;
const ethernet = text(
  (value) => parseMac(value) !== null,
  EXPECTED.mac,
  "^[0-9A-Fa-f]{2}([:-][0-9A-Fa-f]{2}){5}$",
);

/** A link's address with its prefix length. */
const linkAddress = text((value) => parseHostAddress(value) !== null, EXPECTED.linkAddress, `^${CIDR}$`);

const destination = text(
  (value) => parseDestination(value) !== null,
  EXPECTED.destination,
  `^(default|${CIDR})$`,
);

/** An interface, whose pattern also takes an IPv4 address, or an IPv6 address with an optional interface. */
const HOP = /^([^\s/:]{1,15}|[0-9A-Fa-f]*:[0-9A-Fa-f:]+(%[^\s/:]{1,15})?)$/;
const nextHop = text((value) => HOP.test(value), EXPECTED.nextHop, HOP.source);

/** Relative to the config directory and inside it, with forward slashes. */
const PATH = /^(?!\/)(?!(.*\/)?\.\.(\/|$))[^\\\p{Cc}]+$/u;
const path = text((value) => PATH.test(value), EXPECTED.path, "^(?!/)(?!(.*/)?\\.\\.(/|$)).+$");

/** The path of a file on its host. */
const PLACE = /^\/(?!(.*\/)?\.\.(\/|$))[^\p{Cc}]+$/u;
const place = text((value) => PLACE.test(value), EXPECTED.place, "^/(?!(.*/)?\\.\\.(/|$)).+$");

/** An ssh(1) destination on one line; a leading dash would make it an option. */
const SSH = /^[^\s\p{Cc}-][^\s\p{Cc}]*$/u;
const ssh = text((value) => SSH.test(value), EXPECTED.ssh, "^[^\\s-]\\S*$");

/** One line of human-readable text. */
const line = z
  .string()
  .refine((value) => value.trim() !== "" && !/\p{Cc}/u.test(value), { error: EXPECTED.line });

const role = z.enum(["node", "hypervisor", "router", "other"]);

const optionalPath = path.optional();
const pathByFormat = Object.fromEntries(LISTED_FORMATS.map((format) => [format, optionalPath])) as Record<
  (typeof LISTED_FORMATS)[number],
  typeof optionalPath
>;

const configurationFile = z
  .strictObject({
    ...pathByFormat,
    at: place.optional().describe("The path of the file or directory on the host, for `pointsman apply`."),
  })
  .refine((value) => Object.keys(value).filter((key) => key !== "at").length === 1, {
    error: EXPECTED.oneDialect,
  })
  .meta({ minProperties: 1, maxProperties: 2 });

const device = z
  .strictObject({
    links: z
      .record(link, z.array(linkAddress))
      .describe("Interfaces (any names), each with its addresses, such as 10.0.0.1/24."),
    routes: z
      .record(destination, nextHop)
      .optional()
      .describe("Maps each destination (a network, or default) to a next hop or an interface."),
    forwards: z.boolean().optional().describe("Whether IP forwarding is on. Defaults to true for a router."),
    answers: z.boolean().optional().describe("Whether it replies to ping. Defaults to true."),
  })
  .describe("Describes a host without a login. Cannot be combined with configuration or ssh.");

const host = z.strictObject({
  role: role.optional(),
  os: z.enum(["nixos", "proxmox", "debian", "openwrt", "ubuntu", "other"]).optional(),
  ssh: ssh.optional().describe("The SSH destination of the host."),
  console: line
    .optional()
    .describe("How to reach the host if its network is down: its location or BMC address."),
  configuration: z
    .array(configurationFile)
    .optional()
    .describe(
      "Files or directories relative to the config directory (--from, --to), in the order the platform applies them.",
    ),
  fileOwners: z
    .partialRecord(z.enum(FILE_OWNERS), z.boolean())
    .optional()
    .describe("Whether a program writes the host's network files. Overrides their names and comments."),
  macs: z.record(link, ethernet).optional().describe("MAC addresses of physical interfaces."),
  drivers: z
    .record(link, line)
    .optional()
    .describe("Drivers of physical interfaces, for config files that match by driver."),
  versions: z
    .partialRecord(
      z.enum(PROGRAMS),
      z.union([z.number().min(0), z.string().regex(/^\d+(\.\d+)*$/, { error: EXPECTED.version })]),
    )
    .optional()
    .describe("Versions of the programs that read its files, such as 252 or 24.11."),
  sysctls: z
    .record(z.string(), z.int())
    .optional()
    .describe(
      "Sysctls below net.ipv4. or net.ipv6. that the platform sets before the configuration is applied.",
    ),
  device: device.optional(),
});

const vlanId = z.int().min(1).max(4094).optional();

const segment = z.strictObject({
  nativeVlan: vlanId.describe("The `nativeVlan` of each port that states no VLAN."),
  mtu: z.int().min(68).max(65535).optional().describe("The MTU that the switches support."),
  ports: z.array(
    z.strictObject({
      host: name,
      link,
      vlan: vlanId.describe("The VLAN that is untagged on this switch port."),
      nativeVlan: vlanId.describe("Overrides `vlan`: the VLAN that is untagged, unless the host tags it."),
      switchPort: z
        .union([z.string().min(1), z.int()])
        .optional()
        .describe("Its name on the switch, for messages."),
    }),
  ),
});

const networks = text(
  (value) => parseClusterNetworks(value).length > 0,
  EXPECTED.clusterNetworks,
  "^[0-9A-Fa-f:.]+/[0-9]+(, *[0-9A-Fa-f:.]+/[0-9]+)?$",
);

const member = z.union([name, z.strictObject({ host: name, podCidr: networks.optional() })]);

const cluster = z.strictObject({
  distribution: z.enum(["k3s", "rke2", "kubeadm", "other"]).optional(),
  servers: z.array(member).min(1),
  agents: z.array(member).optional(),
  backend: z.enum(FLANNEL_BACKENDS).optional(),
  podCidr: networks.optional(),
  serviceCidr: networks.optional(),
  vip: text((value) => parseIp(value) !== null, EXPECTED.vip, "^[0-9A-Fa-f:.]+$").optional(),
});

const invariant = z.strictObject({
  flow: z.strictObject({
    from: z.string().describe("A host, any, or HOST/LINK for the unlisted guests at a port or bridge."),
    to: z.string().describe("A host, an address, a prefix, or any."),
  }),
  expect: z.enum(["delivered", "lost", "free"]),
  why: z.string().min(1).describe("The reason, shown if the invariant is violated."),
});

/** The shape of `pointsman.yaml`, version 1. */
export const fleetSchema = z
  .strictObject({
    $schema: z.string().optional(),
    version: z.literal(1),
    name,
    operator: name.optional().describe("The host the operator works from."),
    hosts: z.record(name, host),
    segments: z
      .record(name, segment)
      .optional()
      .describe("The wiring: which interfaces share a layer-2 broadcast domain."),
    clusters: z.record(name, cluster).optional(),
    zones: z.record(name, z.strictObject({ prefix: network, roles: z.array(role) })).optional(),
    invariants: z.array(invariant).optional(),
    assumptions: z
      .array(z.string().min(1))
      .optional()
      .describe("Facts that no config file contains. Shown with each plan."),
    accept: z
      .array(z.string().min(1))
      .optional()
      .describe(
        "What a plan may leave out under --strict: `pod-network`, or a CNI by the name in the verdict, such as Calico.",
      ),
    noNetworkSettings: z
      .array(z.string().min(1))
      .optional()
      .describe(
        "Nix inputs, modules or directories (ending in /) whose unread parts do not change the network.",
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
export type MemberDocument = z.infer<typeof member>;
export type InvariantDocument = z.infer<typeof invariant>;
