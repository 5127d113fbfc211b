import { z } from "zod";
import { CIDR, DOTTED_QUAD, text, VALUES } from "#formats/document/index.js";
import { BOND_MODES, FLANNEL_BACKENDS, HOLDER_PROGRAMS } from "#model/index.js";
import { parseIPv6, parseIp, parseIpCidr } from "#model/ip/index.js";
import { parseForwarded } from "./forwarded-network.js";
import { EXPECTED } from "./messages.js";

const { link, network } = VALUES;
const HEX_GROUPS = "[0-9a-fA-F]*:[0-9a-fA-F.:]+";
const IP = `(${DOTTED_QUAD}|${HEX_GROUPS})`;
const withLength = text((value) => parseIpCidr(value) !== null, EXPECTED.cidr, `^${CIDR}$`);
const maybeLength = text(
  (value) => parseIpCidr(value) !== null || parseIp(value) !== null,
  EXPECTED.addressOrCidr,
  `^(${IP}|${CIDR})$`,
);
const name = z.string().min(1);
const route = z.string().min(1);

function oneOrMore<T extends z.ZodType>(one: T): z.ZodUnion<readonly [T, z.ZodArray<T>]> {
  return z.union([one, z.array(one).min(1)]);
}

const renumber = z.union([
  z.strictObject({ from: maybeLength, to: maybeLength }),
  z.record(name, maybeLength).refine((value) => Object.keys(value).length > 0, { error: EXPECTED.renumber }),
]);

const matching = (form: RegExp, expected: string) => text((value) => form.test(value), expected, form.source);

const file = z.strictObject({
  from: name.optional().describe("The file to copy, relative to the change file."),
  to: name.optional().describe("Its absolute path on the host."),
  mode: matching(/^[0-7]{3,4}$/, EXPECTED.mode)
    .optional()
    .describe("Defaults to the old file's mode."),
  owner: matching(/^\w[\w.-]*(:\w[\w.-]*)?$/, EXPECTED.owner)
    .optional()
    .describe("Defaults to the old file's owner."),
  remove: name.optional().describe("The absolute path of a file to remove. Used instead of the other keys."),
});

const server = text(
  (value) => parseIp(value) !== null && !/^(?:0\.|22[4-9]\.|2[3-5]\d\.|ff..:|::$)/i.test(value),
  EXPECTED.server,
  "^[0-9a-fA-F.:]+$",
);

const dns = z
  .strictObject({
    servers: z.array(server).min(1).max(16).optional(),
    search: z
      .array(matching(/^\w[\w-]{0,62}(\.\w[\w-]{0,62})*\.?$/, EXPECTED.domain))
      .max(32)
      .optional(),
  })
  .refine((value) => Object.keys(value).length > 0, { error: EXPECTED.dns });

const sysctls = z
  .record(name, z.union([z.string(), z.int()]))
  .refine((value) => Object.keys(value).length > 0, { error: EXPECTED.sysctls });

/** The IDs in `10` or `20-29`; none if that is not a range of VLANs. */
export function parseVlanRange(range: string): readonly number[] {
  const [first = 0, last = first] = /^\d+(?:-\d+)?$/.test(range) ? range.split("-").map(Number) : [];
  return first < 1 || last > 4094 ? [] : Array.from({ length: last - first + 1 }, (_, at) => first + at);
}

const newName = matching(/^[A-Za-z][\w.-]{0,14}$/, EXPECTED.newName);
const vlanId = z.int().min(1).max(4094);
const milliseconds = z.int().min(0).max(600_000).optional();

const vlan = z.strictObject({
  id: vlanId,
  name: newName.optional().describe("Defaults to PARENT.ID, or vlanID if that is too long."),
  move: z.boolean().optional().describe("Whether the addresses and routes move onto the VLAN."),
});

const bond = z.strictObject({
  name: newName,
  ports: z.array(link).min(1).max(64).optional().describe("All its ports. Required for a new bond."),
  mode: z.enum(BOND_MODES).optional().describe("Defaults to active-backup for a new bond."),
  miimon: milliseconds.describe("Milliseconds between carrier checks. Defaults to 100 for a new bond."),
  upDelay: milliseconds,
  downDelay: milliseconds,
  primary: link.optional(),
  hashPolicy: z.enum(["layer2", "layer2+3", "layer3+4", "encap2+3", "encap3+4"]).optional(),
  lacpRate: z.enum(["slow", "fast"]).optional(),
  minLinks: z.int().min(0).max(64).optional(),
});

const vlanRange = text((value) => parseVlanRange(value).length > 0, EXPECTED.vlans, "^[0-9]+(-[0-9]+)?$");

const bridge = z.strictObject({
  name: newName,
  ports: z
    .array(link)
    .max(1024)
    .optional()
    .describe("All its ports, except guests. Required for a new bridge."),
  vlanAware: z.boolean().optional(),
  vlans: z
    .array(z.union([vlanId, vlanRange]))
    .min(1)
    .max(1024)
    .optional()
    .describe("The tagged VLANs of its ports. Defaults to 2-4094 when it becomes VLAN-aware."),
  stp: z.boolean().optional().describe("Defaults to false for a new bridge."),
});

const isEachOnce = (names: readonly string[]): boolean => new Set(names).size === names.length;

const entry = z.strictObject({
  hosts: oneOrMore(name)
    .optional()
    .describe(
      "The hosts to change: all, role=node, cluster=NAME, segment=NAME, a host name, or a list of these.",
    ),
  cluster: name
    .optional()
    .describe("The cluster whose flannel backend, virtual IP or network changes. Used instead of hosts."),
  link: oneOrMore(link).optional().describe("Only these interfaces of each host."),
  segment: name.optional().describe("Only each host's interface on this segment."),
  within: network.optional().describe("Only the addresses of each host that are in this network."),
  vlan: vlan.optional().describe("A VLAN on the selected interface, or on that of the default route."),
  bond: bond.optional().describe("Creates or changes a bond, which takes over from its ports."),
  bridge: bridge.optional().describe("Creates or changes a bridge, which gets the addresses of its ports."),
  remove: link.optional().describe("A VLAN, bond or bridge to remove."),
  moveTo: link.optional().describe("The interface that takes over from the removed one. Requires remove."),
  rename: z
    .record(link, newName)
    .refine((value) => Object.keys(value).length > 0 && isEachOnce(Object.values(value)), {
      error: EXPECTED.rename,
    })
    .optional()
    .describe("Fixed names for NICs, by their present names. They take effect at a boot."),
  network: network.optional().describe("A network for the interface. Each host keeps its host number."),
  renumber: renumber.optional().describe("New addresses: from one network into another, or host by host."),
  prefix: z
    .int()
    .min(1)
    .max(128)
    .optional()
    .describe("The prefix length of the addresses. Over 32 means IPv6."),
  addresses: z
    .strictObject({
      remove: z.array(maybeLength).min(1).optional(),
      add: z.array(withLength).min(1).optional(),
    })
    .optional(),
  gateway: z
    .union([text((value) => parseIp(value) !== null, EXPECTED.gateway, `^${IP}$`), z.literal("none")])
    .optional()
    .describe("The default gateway. none removes the default route."),
  gateway6: z
    .union([
      text((value) => parseIPv6(value) !== null, EXPECTED.gateway6, `^${HEX_GROUPS}$`),
      z.literal("none"),
    ])
    .optional()
    .describe("The same for IPv6 only, so that one entry can set both."),
  onlink: z.boolean().optional().describe("Whether the gateway is treated as on-link. Requires gateway."),
  routes: z
    .strictObject({ remove: z.array(route).min(1).optional(), add: z.array(route).min(1).optional() })
    .optional()
    .describe("Static routes, in the syntax of `ip route add`: 10.20.0.0/16 via 10.0.0.1 onlink."),
  mtu: z.int().min(68).max(65535).optional().describe("The MTU of the interfaces."),
  dns: dns.optional().describe("DNS servers and search domains. Each list replaces the current one."),
  sysctls: sysctls.optional().describe("Kernel settings by their full names, set now and at each boot."),
  dhcp: z.boolean().optional().describe("false makes the current lease static. true is the reverse."),
  files: z.array(file).min(1).optional().describe("Files to write or remove, under the rollback timer."),
  activate: name.optional().describe("A line for sh that activates the files. Optional for known paths."),
  undo: name
    .optional()
    .describe("A line for sh that runs once the old files are back. Defaults to activate."),
  check: name.optional().describe("A line for sh that must exit 0 on each host after the change."),
  flannelBackend: z.enum(FLANNEL_BACKENDS).optional().describe("The flannel backend. Requires cluster."),
  nodeNetwork: network
    .optional()
    .describe("The IPv4 network whose addresses the nodes use for the cluster. Requires cluster."),
  vip: text((value) => parseIp(value) !== null, EXPECTED.vip, `^${IP}$`)
    .optional()
    .describe("A virtual address for the control plane. Requires cluster."),
  vipHolder: z
    .enum(HOLDER_PROGRAMS)
    .optional()
    .describe("What holds the virtual IP. Defaults to keepalived, unless kube-vip has the old one."),
});

const forwarded = text(
  (value) => parseForwarded(value) !== null,
  EXPECTED.forwarded,
  `^(default|${CIDR})( +via +${IP})?$`,
);

const router = z.strictObject({
  forwards: oneOrMore(forwarded).describe(
    "The networks that it routes to (default for the internet). Add `via` if the next hop is a host in the fleet.",
  ),
  answers: z.boolean().optional().describe("Whether it replies to ping. Defaults to true."),
});

/** The canonical keys of an entry. */
export const ENTRY_KEYS = entry.keyof().options;

/** The shape of a change file, version 1. */
export const changeSchema = z
  .strictObject({
    $schema: z.string().optional(),
    version: z.literal(1),
    changes: z.array(entry).min(1),
    routers: z
      .record(maybeLength, router)
      .optional()
      .describe("Routers without a login, keyed by the address that hosts use as their next hop."),
  })
  .meta({
    title: "Pointsman change file",
    description:
      "A change to the network of a fleet, in its canonical spelling. Pointsman also accepts common alternatives (gw, netmask, netplan-style routes), and rewrites them to this form before validation.",
  });

/** A change file that matches the schema. */
export type ChangeDocument = z.infer<typeof changeSchema>;
/** One item of `changes`. */
export type EntryDocument = ChangeDocument["changes"][number];
