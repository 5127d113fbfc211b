import {
  choiceList,
  didYouMean,
  documentMessages,
  EXPECTED_VALUES,
  looksLikeIpv6,
  showKeys,
  showValue,
} from "#formats/document/index.js";
import { issuesOf } from "#model/index.js";
import { quotedAnd } from "#model/text/index.js";

/** Expected values, worded for the sentence `Expected ..., found ...`. */
export const EXPECTED = {
  ...EXPECTED_VALUES,
  cidr: "an address with its prefix length such as `10.0.0.2/16` or `fd00::2/64`",
  addressOrCidr: "an address such as `10.0.0.2` or `fd00::2`, with or without its prefix length",
  gateway: "one address as the gateway",
  vip: "an IPv4 or IPv6 address without a prefix length",
  gateway6: "one IPv6 address as the gateway",
  renumber: "`from:` and `to:`, or hosts with their new addresses",
  hosts: "`all`, `role=...`, `cluster=...`, `segment=...`, a host name, or a list of these",
  mode: 'an octal mode such as `"0600"`',
  server: "the IPv4 or IPv6 address of a DNS server",
  domain: "a domain such as `lan` or `corp.example.com`",
  dns: "`servers`, `search` or both",
  sysctls: "at least one sysctl with its value",
  rename: "at least one NIC, each with a new name of its own",
  newName: "a name of at most 15 letters, digits, `-`, `_` and `.` that starts with a letter",
  vlans: "a VLAN ID from 1 to 4094, or a range such as `20-29`",
  owner: "`USER` or `USER:GROUP`",
  forwarded:
    "`default`, a network such as `10.9.0.0/16`, or one with its next hop such as `10.9.0.0/16 via 10.0.0.9`",
} as const;

/** A valid value for each key of a change file. */
export const EXAMPLES = {
  $schema: "change.schema.json",
  version: "1",
  changes: "[{ hosts: role=node, prefix: 16 }]",
  hosts: "[n1, n2]",
  cluster: "home",
  link: "eth0",
  segment: "lan",
  within: "10.0.0.0/24",
  renumber: "{ from: 10.0.0.0/24, to: 10.1.0.0/24 }",
  vlan: "{ id: 20 }",
  id: "20",
  bond: "{ name: bond0, ports: [eno1, eno2], mode: active-backup }",
  bridge: "{ name: vmbr0, ports: [eno1], vlanAware: true }",
  ports: "[eno1, eno2]",
  vlans: "[10, 20-29]",
  remove: "vmbr0.30",
  moveTo: "eno1",
  rename: "{ enp4s0: lan0 }",
  network: "10.30.0.0/24",
  prefix: "16",
  addresses: "{ add: [10.0.0.9/24] }",
  gateway: "10.0.0.1",
  gateway6: "fe80::1",
  onlink: "true",
  routes: "{ add: [10.20.0.0/16 via 10.0.0.1] }",
  mtu: "9000",
  dns: "{ servers: [10.0.0.53], search: [lan] }",
  servers: "[10.0.0.53]",
  search: "[lan]",
  sysctls: "{ net.ipv4.conf.all.rp_filter: 2 }",
  dhcp: "false",
  files: "[{ from: site.nft, to: /etc/site.nft }]",
  activate: "systemctl restart site-firewall",
  undo: "systemctl stop site-firewall",
  check: "curl -fsS https://registry.lan/v2/",
  flannelBackend: "host-gw",
  nodeNetwork: "10.30.0.0/24",
  vip: "10.0.0.100",
  routers: "{ 10.0.0.1: { forwards: default } }",
  forwards: "[default, 10.9.0.0/16]",
  answers: "false",
} as const;

/** What an entry may ask for. */
export const ACTIONS = [
  "renumber",
  "prefix",
  "addresses",
  "gateway",
  "gateway6",
  "routes",
  "mtu",
  "vlan",
  "bond",
  "bridge",
  "remove",
  "rename",
  "network",
  "dns",
  "sysctls",
  "dhcp",
  "files",
  "activate",
] as const;

const { error } = issuesOf("change");

/** All messages of this directory. */
export const say = {
  ...documentMessages("change"),
  empty: error("empty", () => ({
    message: "The change file is empty.",
    hint: `Start with \`version: 1\` and \`changes: ${EXAMPLES.changes}\`.`,
  })),
  noAction: error("no-action", () => ({
    message: "This entry changes nothing.",
    hint: `Add one of ${choiceList(ACTIONS)}, or remove the entry.`,
  })),
  noHosts: error("no-hosts", () => ({
    message: "This entry has no `hosts`.",
    hint: "Add `hosts: all`, `hosts: role=node`, `hosts: segment=NAME` or `hosts: [n1, n2]`.",
    about: ["hosts"],
  })),
  missingInEntry: error("missing-key", (key: keyof typeof EXAMPLES) => ({
    message: `This entry has no \`${key}\`.`,
    hint: `Add it, for example \`${key}: ${EXAMPLES[key]}\`.`,
  })),
  misplaced: error("misplaced-key", (key: string, other: string) => ({
    message: `\`${key}\` cannot be combined with ${other}.`,
    hint: key === "hosts" ? "Remove `hosts` from this entry." : "Move it to a separate entry.",
  })),
  hostsForCluster: error("misplaced-key", (key: string) => ({
    message: `\`hosts\` cannot be combined with \`${key}\`, which changes a whole cluster.`,
    hint: "Write `cluster: CLUSTER` instead.",
  })),
  nodeNetworkOfIpv6: error("wrong-value", () => ({
    message: "`nodeNetwork` must be an IPv4 network.",
    hint: "To move the nodes' IPv6 addresses, use `renumber`.",
  })),
  renameNotAlone: error("misplaced-key", () => ({
    message: "`rename` cannot be combined with other changes, because it takes effect only at a boot.",
    hint: "Put it in a change file of its own.",
  })),
  incompleteFile: error("wrong-value", () => ({
    message: "A file needs either `from` and `to`, or `remove` alone.",
    hint: "Write it like `{ from: site.nft, to: /etc/site.nft }` or `{ remove: /etc/old.nft }`.",
  })),
  oddPath: error("wrong-value", (path: string) => ({
    message: `Expected the absolute path of one file, found ${showValue(path)}.`,
    hint: "Write it like `/etc/site.nft`, without `..`, wildcards, quotes or a slash at the end.",
  })),
  noUndo: error("missing-key", () => ({
    message: "`activate` without `files` needs `undo`, because running it again would not roll it back.",
    hint: "Add `undo` with the command that reverses it.",
  })),
  notOneLine: error("wrong-value", (key: string) => ({
    message: `\`${key}\` must be one line of visible text.`,
    hint: "Join commands with `&&`, or copy a script with `files` and run that.",
  })),
  unquotedCommand: error("wrong-value", (key: string) => ({
    message: `\`${key}\` must be one command, but YAML reads it as a list or a tagged value.`,
    hint: "Quote a command that starts with `!` or `[`. Join several commands with `&&`.",
  })),
  secretInCommand: error("wrong-value", (key: string, before: string) => ({
    message: `\`${key}\` seems to contain a secret${before === "" ? "" : ` after \`${before.trimEnd().split(" ").slice(-2).join(" ")}\``}, and plans show each command in full.`,
    hint: "Have the command read the secret from a file on the host, or copy a script with `files` and run that.",
  })),
  secretSysctl: error("wrong-value", (key: string) => ({
    message: `\`${key}\` is a secret, and plans show each sysctl with its value.`,
    hint: "Copy a file to /etc/sysctl.d with `files` instead.",
  })),
  vipNotAlone: error("misplaced-key", () => ({
    message: "`vip` cannot be combined with other changes.",
    hint: "Move this entry to a separate change file.",
  })),
  vlansUnfiltered: error("misplaced-key", () => ({
    message: "Only a VLAN-aware bridge has `vlans`.",
    hint: "Remove `vlans`, or set `vlanAware: true`.",
  })),
  linkAsPort: error("misplaced-key", (kind: string) => ({
    message: `\`link\` cannot be combined with \`${kind}\`.`,
    hint: `List the interface under the ${kind}'s \`ports\`.`,
  })),
  onlinkAlone: error("misplaced-key", () => ({
    message: "`onlink` needs a `gateway` in the same entry.",
    hint: "Add `gateway`. For a route, write it like `10.20.0.0/16 via 10.0.0.1 onlink`.",
  })),
  clusterAsHosts: error("misplaced-key", (cluster: string) => ({
    message: "`cluster` does not select hosts.",
    hint: `Write ${showKeys({ hosts: `cluster=${cluster}` })}.`,
  })),
  conflict: error("stated-twice", (keys: readonly string[], lines: readonly string[]) => ({
    message: `${quotedAnd(keys)} set the same thing to different values.`,
    hint: `Keep only one: ${lines.join(" or ")}.`,
  })),
  noChanges: error("missing-key", (lines: string) => ({
    message: "The change file has no `changes` list.",
    hint: `Write ${lines}.`,
  })),
  nested: error("wrong-value", (key: string, lines: string) => ({
    message: `Settings cannot be nested under ${showValue(key)}.`,
    hint: `Put ${lines} directly in the entry. Use one entry per interface.`,
  })),
  incompleteRenumber: error("wrong-value", (advice: string) => ({
    message: `\`renumber\` needs ${EXPECTED.renumber}.`,
    hint: `Instead, ${advice}.`,
  })),
  foreignKey: error("unknown-key", (key: string, hint: string) => ({
    message: `${showValue(key)} is not a valid key here.`,
    hint,
  })),
  unsupported: error("unknown-key", (key: string, what: string) => ({
    message: `Change files do not support ${what} (${showValue(key)}).`,
    hint: "Edit a copy of the config files instead, and check it with `pointsman plan --to DIR`.",
  })),
  ambiguous: error("wrong-value", (what: string, hint: string) => ({
    message: `${what} is ambiguous.`,
    hint,
  })),
  allNodes: error("wrong-value", (key: string) => ({
    message: `\`${key}: all\` is ambiguous.`,
    hint: "For the cluster nodes, write `hosts: role=node`. To include routers and all other hosts, write `hosts: all`.",
  })),
  nextToRoute: error("wrong-value", (key: string, gateway: string, route: string) => ({
    message: `\`${key}\` next to \`routes\` is ambiguous.`,
    hint: `For a route, ${route}. For the default gateway, write ${gateway}, and give each route its own \`via\`.`,
  })),
  lengthNextTo: error("wrong-value", (key: string, other: string, prefix: string) => ({
    message: `\`${key}\` next to \`${other}\` is ambiguous.`,
    hint: `To change the host's existing address, write ${prefix}. Otherwise remove \`${key}\`, and write \`ADDRESS/LENGTH\` in \`${other}\`.`,
  })),
  wrongSelector: error("wrong-selector", (text: string, known: readonly string[]) => ({
    message: `Expected ${EXPECTED.hosts}, found ${showValue(text)}.`,
    hint: didYouMean(text.split("=")[0] ?? text, known, "Write the selector as `role=node`."),
  })),
  wrongRole: error("wrong-selector", (role: string, known: readonly string[]) => ({
    message: `Expected one of the roles ${choiceList(known)}, found ${showValue(role)}.`,
    hint: didYouMean(role, known, "Use a role from the fleet file, or list the hosts by name."),
  })),
  unequalNetworks: error("unequal-networks", (from: string, to: string, instead: string | null) => ({
    message: `Cannot renumber \`${from}\` to \`${to}\`: the prefix lengths differ.`,
    hint: `Use the same length for both, so that each host keeps its host number. To change the length too, ${instead === null ? "add `prefix:`" : `write ${instead}`}.`,
  })),
  mixedFamilies: error("mixed-families", (ipv4: string, ipv6: string) => ({
    message: `Cannot combine the IPv4 address \`${ipv4}\` with the IPv6 address \`${ipv6}\`.`,
    hint: "Use one family here. To give hosts a second family, use `network` or `addresses`.",
  })),
  longPrefix: error("mixed-families", (length: number) => ({
    message: `The prefix length ${length} is too long for the IPv4 network of this entry.`,
    hint: "Use at most 32, or move `prefix` to a separate entry for IPv6.",
  })),
  notUnicast: error("wrong-value", (ip: string) => ({
    message: `No host can use \`${ip}\`: it is a multicast or reserved address.`,
    hint: "Use a global, unique local or link-local address.",
  })),
  zone: error("wrong-value", (address: string, link: string) => ({
    message: `An address cannot have a zone here (${showValue(`%${link}`)}).`,
    hint: `Write \`${address}\`, and add ${showKeys({ link })} to the entry.`,
  })),
  hostBits: error("wrong-value", (text: string) => ({
    message: `Expected ${EXPECTED.network}, or an address without a length, found ${showValue(text)}.`,
    hint: `To move one address, write \`${text.split("/")[0]}\`. To change its prefix length too, add \`prefix:\`.`,
  })),
  statedTwice: error("stated-twice", (what: string) => ({
    message: `\`${what}\` is listed twice.`,
    hint: "Remove one of the two.",
  })),
  wrongRoute: error("wrong-route", (text: string, why: string) => ({
    message: `Cannot use the route ${showValue(text)}: ${why}.`,
    hint: `Write it like \`${text.split(" ").some(looksLikeIpv6) ? "fd00:20::/64 via fd00::1" : "10.20.0.0/16 via 10.0.0.1"}\`, optionally with \`dev eth0\`, \`metric 100\` or \`onlink\`.`,
  })),
} as const;
