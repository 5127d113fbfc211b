import { printable } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";

const UNKNOWN_EFFECT = "Results that depend on it are unknown. Remove it, or check its effect on the host.";

// A no-break space in a value is spelt out, because it is invisible.
const { error, warning, unmodelled } = issuesOf("networkd", (value) =>
  printable(value.replaceAll("\u00A0", "<no-break space>")),
);

/** The messages about systemd-networkd files. */
export const say = {
  missingFile: error("missing-file", (path: string) => ({
    message: `No \`.network\` or \`.netdev\` files at \`${path}\`.`,
    hint: "Fix the path in the fleet file.",
  })),
  textTooLong: error("text-too-long", (most: number) => ({
    message: `The file is longer than ${most} characters. The rest was not read.`,
    hint: "Split the file.",
  })),
  malformedLine: warning("malformed-line", (line: string) => ({
    message: `Expected \`[Section]\` or \`Key=value\`, found \`${line}\`. networkd ignores this line.`,
    hint: "Fix or remove the line.",
  })),
  noSection: warning("no-section", (line: string) => ({
    message: `\`${line}\` is outside any section, so networkd ignores it.`,
    hint: "Add a `[Section]` header above it.",
  })),
  unmodelledKey: unmodelled("unmodelled-key", (section: string, key: string) => ({
    message: `\`${key}\` in \`[${section}]\` is not modelled.`,
    hint: UNKNOWN_EFFECT,
  })),
  wrongValue: error("wrong-value", (expected: string, key: string, found: string) => ({
    message: `Expected ${expected} for \`${key}=\`, found \`${found}\`.`,
    hint: "Fix the value. Until then, networkd ignores the setting or its entire section.",
  })),
  badDnsServer: warning("bad-dns-server", (server: string) => ({
    message: `The DNS server \`${server}\` is not an IP address. networkd ignores it.`,
    hint: "Write each address in full, and separate them with spaces.",
  })),
  missingKey: error("missing-key", (key: string, section: string, detail: string = "") => ({
    message: `\`[${section}]\`${detail} is missing \`${key}=\`.`,
    hint: "Add the setting. Until then, networkd ignores the section or the entire file.",
  })),
  neverAttached: unmodelled("never-attached", (link: string, facts: string, key: string) => ({
    message: `\`${link}\` (${facts}) is not created, because no \`.network\` file attaches it to a parent interface.`,
    hint: `Add \`${key}=\` to the parent's \`.network\` file. If it is already there, list the directory with all the files in the fleet file.`,
  })),
  netdevKind: unmodelled("netdev-kind", (kind: string, link: string, detail: string) => ({
    message: `The interface \`${link}\` (kind \`${kind}\`${detail}) is not modelled.`,
    hint: UNKNOWN_EFFECT,
  })),
  virtualEthernet: unmodelled("virtual-ethernet", (link: string, peer: string) => ({
    message: `\`${link}\` and \`${peer}\` are a veth pair inside the host, which is not modelled.`,
    hint: "If the pair carries traffic, put both ends in one segment in the fleet file.",
  })),
  poolOutside: error("pool-outside", (address: string, offset: number, size: number) => ({
    message: `The DHCP pool (offset \`${offset}\`, size \`${size}\`) does not fit in the subnet of \`${address}\`.`,
    hint: "Fix the pool. Until then, the DHCP server does not start.",
  })),
  unknownKey: warning("unknown-key", (section: string, key: string) => ({
    message: `Unknown setting \`${key}\` in \`[${section}]\`. networkd ignores it.`,
    hint: "Check the spelling and the section.",
  })),
  unknownSection: warning("unknown-section", (section: string) => ({
    message: `Unknown section \`[${section}]\`. networkd ignores it.`,
    hint: "Check the spelling, and that the section belongs in this type of file.",
  })),
  laterKey: warning("later-key", (key: string, release: number) => ({
    message: `\`${key}=\` requires systemd ${release}. The host's older version ignores it.`,
    hint: "Remove it, or fix `versions` in the fleet file.",
  })),
  wrongHeader: error("wrong-header", (line: string) => ({
    message: `Invalid section header \`${line}\`. networkd ignores the entire file.`,
    hint: "Put `[Section]` on a line of its own, with no comment after it.",
  })),
  notUtf8: error("not-utf-8", () => ({
    message: "This setting is not valid UTF-8. networkd ignores the entire file.",
    hint: "Save the file as UTF-8.",
  })),
  noPrefixLength: warning("no-prefix-length", (address: string, length: number) => ({
    message: `\`${address}\` has no prefix length. Using /${length}.`,
    hint: "Add the prefix length. systemd 253 and later default to /32, and older versions to the classful length.",
  })),
  lengthByRelease: unmodelled("length-by-release", (address: string, length: number) => ({
    message: `\`${address}\` has no prefix length. systemd 253 and later use /32, and older versions use /${length}.`,
    hint: "Add the prefix length, or set the version in the fleet file, for example `versions: { systemd: 257 }`.",
  })),
  addressFamilies: error("address-families", () => ({
    message: "This `[Address]` section mixes IPv4 and IPv6, so networkd ignores it.",
    hint: "Put each address in its own section.",
  })),
  nothingCleared: warning("nothing-cleared", (key: string) => ({
    message: `An empty \`${key}=\` clears earlier values in systemd 257, but not in 252. Assuming that it clears nothing.`,
    hint: "Remove the lines you do not need, or set the version in the fleet file, for example `versions: { systemd: 257 }`.",
  })),
  noMatch: warning("no-match", (key: string) => ({
    message: "The file has no valid `[Match]` setting, so systemd ignores it.",
    hint: `Select interfaces with \`${key}=\`. Use \`*\` to match all of them.`,
  })),
  unknownLinkName: unmodelled("unknown-link-name", (match: string, name: string) => ({
    message: `Cannot tell which interface matches \`${match}\`. Using the name \`${name}\`.`,
    hint: "Add `macs` or `drivers` for this host in the fleet file, or match a single interface with `Name=`.",
    about: [name],
  })),
  openMatch: unmodelled("open-match", (match: string) => ({
    message: `Cannot tell exactly which interfaces match \`${match}\`. The file may apply to more or fewer than assumed.`,
    hint: "Add `macs` or `drivers` for this host in the fleet file, or match a single interface with `Name=`.",
  })),
  noLink: warning("no-link", (match: string) => ({
    message: `No known interface matches \`${match}\`. Assuming that the file has no effect.`,
    hint: "Fix the match, or add the interface to the fleet file.",
  })),
  tooManyPatterns: unmodelled("too-many-patterns", (most: number) => ({
    message: `Matching the patterns to interfaces needs more than ${most} comparisons. No interface settings were read.`,
    hint: "Match interfaces by exact name.",
  })),
  unknownMaster: error("unknown-master", (master: string, key: string) => ({
    message: `No \`.netdev\` file creates \`${master}\` with the kind that \`${key}=\` requires. networkd ignores the setting.`,
    hint: "Add the `.netdev` file to the directory, or fix the name.",
  })),
  netdevTwice: warning("netdev-twice", (link: string, first: string) => ({
    message: `\`${link}\` is already defined in \`${first}\`, so networkd ignores this file.`,
    hint: "Remove one of them.",
  })),
  bondPort: warning("bond-port", (bond: string) => ({
    message: `This interface is a port of the bond \`${bond}\`, so networkd ignores its addresses, routes and DHCP settings.`,
    hint: "Move them to the bond's file.",
  })),
  vlanMtu: warning("vlan-mtu", (vlan: string, parent: string, most: number) => ({
    message: `\`${vlan}\` is not created at boot, because its MTU exceeds the \`${most}\` of \`${parent}\`.`,
    hint: "Set the same `MTUBytes=` on the parent and on its ports.",
  })),
  bridgeMtu: warning("bridge-mtu", (bridge: string, own: number, least: number) => ({
    message: `The bridge \`${bridge}\` is created with MTU \`${own}\`, but then inherits \`${least}\` from its ports.`,
    hint: "Set the same `MTUBytes=` on the ports.",
  })),
  multipath: unmodelled("multipath", (destination: string, hops: number) => ({
    message: `The route to \`${destination}\` has ${hops} next hops. The kernel chooses one by packet hash.`,
    hint: "Results that depend on this route are unknown.",
  })),
  routeGatewayKeyword: unmodelled("route-gateway-keyword", (destination: string) => ({
    message: `The route to \`${destination}\` gets its gateway from DHCP (\`_dhcp4\`), so the gateway is only known at run time.`,
    hint: "Pointsman ignores this route. Check it on the host.",
  })),
  needlessGateway: error("needless-gateway", (type: string) => ({
    message: `A route of type \`${type}\` cannot have a gateway, so it is not installed.`,
    hint: "Remove `Gateway=`.",
  })),
  ruleFamily: error("rule-family", () => ({
    message: "`Family=` does not match `From=` or `To=`. networkd ignores the rule.",
    hint: "Remove `Family=`.",
  })),
  namedTable: unmodelled("named-table", (table: string) => ({
    message: `Unknown routing table \`${table}\`. Table names are defined by \`RouteTable=\` in \`networkd.conf\`.`,
    hint: "Use the table number, or copy `networkd.conf` into this directory (or next to it, if it is named `network`).",
  })),
  ipForward: warning("ip-forward", () => ({
    message: "The host ignores `IPForward=`. systemd 256 replaced it with `IPv4Forwarding=`.",
    hint: "Set `IPv4Forwarding=yes` in `networkd.conf`, or in the file of each forwarding interface.",
  })),
  oldNixos: warning("assumed-release", () => ({
    message: "Assuming NixOS 24.05 or older, because later releases do not build with `IPForward`.",
    hint: 'Use `IPv4Forwarding` and `IPv6Forwarding`, or set `versions: { nixos: "24.05" }` in the fleet file.',
  })),
  forwardingByRelease: unmodelled("forwarding-by-release", (family: string) => ({
    message: `Cannot tell if the host forwards packets, because its systemd version is unknown. \`IPForward=\` only works before 256, and \`${family}Forwarding=\` only in 256 or later.`,
    hint: "Set the version in the fleet file, for example `versions: { systemd: 257 }`.",
  })),
  poolWithoutAddress: error("pool-without-address", () => ({
    message: "The DHCP server cannot start, because its interface has no static IPv4 address.",
    hint: "Add `Address=`, or `ServerAddress=` in `[DHCPServer]`.",
  })),
  leaseOutside: warning("lease-outside", (network: string, address: string) => ({
    message: `The static lease \`${address}\` is outside \`${network}\`. Assuming that it is never assigned.`,
    hint: "Fix the address.",
  })),
  linkFile: unmodelled("link-file", (link: string, setting: string) => ({
    message: `Cannot tell if this \`.link\` file matches \`${link}\`. If it does, it sets \`${setting}\`.`,
    hint: "Add `macs` or `drivers` for this host in the fleet file, and use the names that the interfaces have after boot.",
  })),
  renamedPort: unmodelled("renamed-port", (port: string, name: string) => ({
    message: `This \`.link\` file renames \`${port}\` to \`${name}\`, but the fleet file has the old name.`,
    hint: "Use the new name in the fleet file.",
  })),
  lateLinkFile: warning("late-link-file", (name: string) => ({
    message: `\`${name}\` has no effect. systemd's \`99-default.link\` sorts before it and matches every interface.`,
    hint: "Rename the file, for example with the prefix `10-`.",
  })),
  tooMany: unmodelled("too-many", (most: number) => ({
    message: `Too many problems. Only the first ${most} are shown.`,
    hint: "Fix these and try again.",
  })),
} as const;
