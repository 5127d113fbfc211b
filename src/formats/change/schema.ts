import { z } from "zod";
import { CIDR, called, DOTTED_QUAD, optional, text, VALUES } from "#formats/document/index.js";
import { FLANNEL_BACKENDS, HOLDER_PROGRAMS } from "#model/index.js";
import { parseIPv6, parseIp, parseIpCidr } from "#model/ip/index.js";
import { parseForwarded } from "./forwarded-network.js";
import { bond, bridge, newName, vlan } from "./link-schema.js";
import { EXPECTED } from "./messages.js";

const { link, network } = VALUES;
const HEX_GROUPS = "[0-9a-fA-F]*:[0-9a-fA-F.:]+";
const IP = `(${DOTTED_QUAD}|${HEX_GROUPS})`;
const withLength = called(
  "address/length",
  text((value) => parseIpCidr(value) !== null, EXPECTED.cidr, `^${CIDR}$`),
);
const maybeLength = called(
  "address[/length]",
  text(
    (value) => parseIpCidr(value) !== null || parseIp(value) !== null,
    EXPECTED.addressOrCidr,
    `^(${IP}|${CIDR})$`,
  ),
);
const name = z.string().min(1);
const hostName = called("host", name);
const path = called("path", name);
const command = called("command", name);
const routes = z.array(called("route", name)).min(1);

function oneOrMore<T extends z.ZodType>(one: T): z.ZodUnion<readonly [T, z.ZodArray<T>]> {
  return z.union([one, z.array(one).min(1)]);
}

const address = (expected: string) =>
  called(
    "address",
    text((value) => parseIp(value) !== null, expected, `^${IP}$`),
  );

const matching = (form: RegExp, expected: string) => text((value) => form.test(value), expected, form.source);

const renumber = z.union([
  z.strictObject({
    from: maybeLength.describe("The old network, or one address."),
    to: maybeLength.describe("The new network of the same length, or one address."),
  }),
  z
    .record(hostName, maybeLength)
    .refine((value) => Object.keys(value).length > 0, { error: EXPECTED.renumber }),
]);

const addresses = z.strictObject({
  remove: optional(z.array(maybeLength).min(1), "The addresses to remove."),
  add: optional(z.array(withLength).min(1), "The addresses to add. The entry must select a single host."),
});

const ipv6Gateway = called(
  "IPv6 address",
  text((value) => parseIPv6(value) !== null, EXPECTED.gateway6, `^${HEX_GROUPS}$`),
);

const file = z.strictObject({
  from: optional(path, "The file to copy, relative to the change file: UTF-8 text of at most 256 KiB."),
  to: optional(path, "Its absolute path on the host."),
  mode: optional(matching(/^[0-7]{3,4}$/, EXPECTED.mode), "Its mode, in octal.", "the old file's"),
  owner: optional(
    matching(/^\w[\w.-]*(:\w[\w.-]*)?$/, EXPECTED.owner),
    "Its owner, as `USER` or `USER:GROUP`.",
    "the old file's",
  ),
  remove: optional(path, "The absolute path of a file to remove. It stands without the other keys."),
});

const server = called(
  "address",
  text(
    (value) => parseIp(value) !== null && !/^(?:0\.|22[4-9]\.|2[3-5]\d\.|ff..:|::$)/i.test(value),
    EXPECTED.server,
    "^[0-9a-fA-F.:]+$",
  ),
);
const domain = called("domain", matching(/^\w[\w-]{0,62}(\.\w[\w-]{0,62})*\.?$/, EXPECTED.domain));

const dns = z
  .strictObject({
    servers: optional(z.array(server).min(1).max(16), "The DNS servers, in order."),
    search: optional(z.array(domain).max(32), "The search domains. An empty list removes them."),
  })
  .refine((value) => Object.keys(value).length > 0, { error: EXPECTED.dns });

const sysctls = z
  .record(called("name", name), z.union([z.string(), z.int()]))
  .refine((value) => Object.keys(value).length > 0, { error: EXPECTED.sysctls });

const rename = z
  .record(link, newName)
  .refine((value) => Object.keys(value).length > 0 && isEachOnce(Object.values(value)), {
    error: EXPECTED.rename,
  });

function isEachOnce(names: readonly string[]): boolean {
  return new Set(names).size === names.length;
}

const entry = z.strictObject({
  hosts: optional(oneOrMore(called("selector", name)), "The hosts to change."),
  cluster: optional(
    name,
    "The cluster to change, by its name in the fleet file. It stands in place of `hosts`.",
  ),
  link: optional(oneOrMore(link), "Only these interfaces change. Each host must have at least one of them."),
  segment: optional(name, "Only each host's interface on this segment changes, with its bridge or bond."),
  within: optional(network, "Only the addresses in this network change, or the interface that has them."),
  vlan: optional(vlan, "Creates a VLAN on the selected interface, or on that of the default route."),
  bond: optional(bond, "Creates or changes a bond."),
  bridge: optional(bridge, "Creates or changes a bridge."),
  remove: optional(link, "Removes a VLAN, bond or bridge, with its addresses."),
  moveTo: optional(link, "The interface that takes over the addresses of the one in `remove`."),
  rename: optional(rename, "Gives NICs fixed names, from their present name to the new one."),
  network: optional(network, "Gives each host another address: its host number in this network."),
  renumber: optional(
    called("mapping", renumber),
    "Replaces addresses: from one network into another, or host by host.",
  ),
  prefix: optional(z.int().min(1).max(128), "Sets the prefix length of the addresses."),
  addresses: optional(addresses, "Adds or removes individual addresses."),
  gateway: optional(
    z.union([address(EXPECTED.gateway), z.literal("none")]),
    "Sets the default gateway. `none` removes the default route.",
  ),
  gateway6: optional(
    z.union([ipv6Gateway, z.literal("none")]),
    "Sets the default gateway of IPv6, so that one entry can set both.",
  ),
  onlink: optional(
    z.boolean(),
    "Set it if the entry's `gateway` is outside the host's subnets.",
    "unchanged",
  ),
  routes: optional(
    z.strictObject({
      remove: optional(routes, "The routes to remove. The destination is enough, unless several have it."),
      add: optional(routes, "The routes to add."),
    }),
    "Adds or removes static routes of the main table, written as for `ip route add`.",
  ),
  mtu: optional(z.int().min(68).max(65535), "Sets the MTU of the selected interfaces."),
  dns: optional(
    dns,
    "Sets DNS servers and search domains. Each list that you give replaces the current one.",
  ),
  sysctls: optional(sysctls, "Sets kernel settings by their full names, now and at each boot."),
  dhcp: optional(z.boolean(), "`false` makes the current IPv4 lease static, and `true` is the reverse."),
  files: optional(z.array(file).min(1), "Writes or removes files, under the rollback timer."),
  activate: optional(command, "Runs as root after the files are written.", "the tool for the files' paths"),
  undo: optional(
    command,
    "Runs in a rollback, once the old files are back and the new ones gone.",
    "`activate`",
  ),
  check: optional(command, "Must exit 0 on each host before its change is confirmed."),
  flannelBackend: optional(z.enum(FLANNEL_BACKENDS), "Changes the flannel backend of the `cluster`."),
  nodeNetwork: optional(
    network,
    "Runs the `cluster` on the addresses that its nodes have in this IPv4 network.",
  ),
  vip: optional(
    address(EXPECTED.vip),
    "Gives the API of the `cluster` a virtual address, or moves the one it has.",
  ),
  vipHolder: optional(
    z.enum(HOLDER_PROGRAMS),
    "What holds the address in `vip`.",
    "`keepalived`, unless kube-vip has the old one",
  ),
});

const forwarded = called(
  "destination",
  text((value) => parseForwarded(value) !== null, EXPECTED.forwarded, `^(default|${CIDR})( +via +${IP})?$`),
);

const router = z.strictObject({
  forwards: oneOrMore(forwarded).describe("The networks that it routes to, and `default` for the internet."),
  answers: optional(z.boolean(), "Whether it replies to ping.", "`true`"),
});

/** The canonical keys of an entry. */
export const ENTRY_KEYS = entry.keyof().options;

/** The shape of a change file, version 1. */
export const changeSchema = z
  .strictObject({
    $schema: optional(z.string(), "The path of the JSON Schema, for editors. Pointsman ignores it."),
    version: z.literal(1).describe("The version of this format."),
    changes: z.array(entry).min(1).describe("The entries, which apply from top to bottom."),
    routers: optional(
      z.record(maybeLength, router),
      "Declares what routers without a login forward, by the address that hosts use as their next hop.",
    ),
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
