import { printable } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";

const UNKNOWN_EFFECT = "Verdicts that depend on it stay unknown; remove it or check it on the live host.";

// A no-break space in a value is spelt out, as nobody sees it.
const { error, warning, unmodelled } = issuesOf("networkd", (value) =>
  printable(value.replaceAll("\u00A0", "<no-break space>")),
);

/** The messages about systemd-networkd files. */
export const say = {
  missingFile: error("missing-file", (path: string) => ({
    message: `Expected a \`.network\` or \`.netdev\` file or a folder of them, found none at \`${path}\``,
    hint: "Correct the path in the fleet file.",
  })),
  textTooLong: error("text-too-long", (most: number) => ({
    message: `Expected at most \`${most}\` characters, found more: the rest was not read`,
    hint: "Split the file.",
  })),
  malformedLine: warning("malformed-line", (line: string) => ({
    message: `Expected \`[Section]\` or \`Key=value\`, found \`${line}\`, which networkd ignores`,
    hint: "Correct or remove the line.",
  })),
  noSection: warning("no-section", (line: string) => ({
    message: `Expected a section before the first setting, found \`${line}\`, which networkd ignores`,
    hint: "Put a `[Section]` before it.",
  })),
  unmodelledKey: unmodelled("unmodelled-key", (section: string, key: string) => ({
    message: `Expected only what is modelled in \`[${section}]\`, found \`${key}\``,
    hint: UNKNOWN_EFFECT,
  })),
  wrongValue: error("wrong-value", (expected: string, key: string, found: string) => ({
    message: `Expected ${expected} for \`${key}=\`, found \`${found}\``,
    hint: "Correct the value: networkd ignores the setting, or the whole section, as it is.",
  })),
  missingKey: error("missing-key", (key: string, section: string, detail: string = "") => ({
    message: `Expected \`${key}=\` in \`[${section}]\`${detail}, found none`,
    hint: "Add the setting: networkd ignores the section, or the whole file, as it is.",
  })),
  neverAttached: unmodelled("never-attached", (link: string, facts: string, key: string) => ({
    message: `Expected a \`.network\` file that puts \`${link}\` (${facts}) on a link, found none among the files: it is not created`,
    hint: `Give the folder with all files, or name the link's \`${key}=\` in the \`.network\` file of its lower link.`,
  })),
  netdevKind: unmodelled("netdev-kind", (kind: string, link: string, detail: string) => ({
    message: `Expected a kind of link that is modelled, found \`${kind}\` for \`${link}\`${detail}`,
    hint: UNKNOWN_EFFECT,
  })),
  virtualEthernet: unmodelled("virtual-ethernet", (link: string, peer: string) => ({
    message: `Expected a link on a segment of the fleet, found \`${link}\`, one end of a pair with \`${peer}\` inside the host`,
    hint: "Wire both ends to one segment in the fleet file if the pair carries traffic.",
  })),
  poolOutside: error("pool-outside", (address: string, offset: number, size: number) => ({
    message: `Expected a pool inside the network of \`${address}\`, found offset \`${offset}\` and size \`${size}\``,
    hint: "Correct the pool: the DHCP server does not start as it is.",
  })),
  unknownKey: warning("unknown-key", (section: string, key: string) => ({
    message: `Expected a setting of \`[${section}]\` that is known, found \`${key}\`, which networkd ignores`,
    hint: "Check the spelling and the section.",
  })),
  unknownSection: warning("unknown-section", (section: string) => ({
    message: `Expected a section that is known, found \`[${section}]\`, which networkd ignores`,
    hint: "Check the spelling, and the kind of the file.",
  })),
  laterKey: warning("later-key", (key: string, release: number) => ({
    message: `Expected a setting that the host's systemd has, found \`${key}=\`, which came with release ${release} and is ignored`,
    hint: "Take it out, or correct `versions` in the fleet file.",
  })),
  wrongHeader: error("wrong-header", (line: string) => ({
    message: `Expected \`[Section]\` alone on its line, found \`${line}\`: networkd ignores the whole file`,
    hint: "Correct the line; a remark needs a line of its own.",
  })),
  notUtf8: error("not-utf-8", () => ({
    message: "Expected a setting in UTF-8, found other bytes: networkd ignores the whole file",
    hint: "Save the file as UTF-8.",
  })),
  noPrefixLength: warning("no-prefix-length", (address: string, length: number) => ({
    message: `Expected an address with its prefix length, found \`${address}\`: it is read as /${length}`,
    hint: "Write the length: systemd 253 and later take /32, older releases that of the address class.",
  })),
  lengthByRelease: unmodelled("length-by-release", (address: string, length: number) => ({
    message: `Expected an address with its prefix length, found \`${address}\`: systemd 253 and later take /32, older releases /${length}`,
    hint: "Write the length. Or: give the release in the fleet file, such as `versions: { systemd: 257 }`.",
  })),
  addressFamilies: error("address-families", () => ({
    message: "Expected one family in `[Address]`, found IPv4 and IPv6: networkd ignores the section",
    hint: "Give each address a section of its own.",
  })),
  nothingCleared: warning("nothing-cleared", (key: string) => ({
    message: `Expected a value for \`${key}=\`, found none: it is taken to clear nothing, as with systemd 252; release 257 forgets all before it`,
    hint: "Take out the lines that are not wanted. Or: give the release in the fleet file, such as `versions: { systemd: 257 }`.",
  })),
  noMatch: warning("no-match", (key: string) => ({
    message: "Expected a `[Match]` section with a valid setting, found none: systemd ignores the file",
    hint: `Name the links with \`${key}=\`; \`*\` stands for all.`,
  })),
  unknownLinkName: unmodelled("unknown-link-name", (match: string, name: string) => ({
    message: `Expected a link with a known name, found a match by \`${match}\`: the facts stand under the name \`${name}\``,
    hint: "Give the `macs` or `drivers` of the host's ports in the fleet file, or match one name with `Name=`.",
  })),
  openMatch: unmodelled("open-match", (match: string) => ({
    message: `Expected to know all links that the file is for, found a match by \`${match}\`, which may be for more or fewer`,
    hint: "Give the `macs` or `drivers` of the host's ports in the fleet file, or match one name with `Name=`.",
  })),
  noLink: warning("no-link", (match: string) => ({
    message: `Expected a link of the host that \`${match}\` matches, found none: the file is taken to do nothing`,
    hint: "Correct the match, or name the port in the fleet file.",
  })),
  tooManyPatterns: unmodelled("too-many-patterns", (most: number) => ({
    message: `Expected at most \`${most}\` comparisons of patterns with links, found more: no link was configured`,
    hint: "Match links by their names.",
  })),
  unknownMaster: error("unknown-master", (master: string, key: string) => ({
    message: `Expected a \`.netdev\` file that creates \`${master}\` as \`${key}=\` needs it, found none: networkd ignores the setting`,
    hint: "Add the `.netdev` file to the folder, or correct the name.",
  })),
  netdevTwice: warning("netdev-twice", (link: string, first: string) => ({
    message: `Expected one file for \`${link}\`, found a second one, which networkd ignores: \`${first}\` comes first`,
    hint: "Take one of the two out.",
  })),
  bondPort: warning("bond-port", (bond: string) => ({
    message: `Expected no addresses, routes or DHCP on a port of the bond \`${bond}\`, found some, which networkd ignores`,
    hint: "Move them to the bond's file.",
  })),
  bridgeMtu: warning("bridge-mtu", (bridge: string, own: number, least: number) => ({
    message: `Expected the bridge \`${bridge}\` to keep the MTU \`${own}\` that it is created with, found ports with \`${least}\`: it takes theirs`,
    hint: "Give the ports the same `MTUBytes=`.",
  })),
  multipath: unmodelled("multipath", (destination: string, hops: number) => ({
    message: `Expected one next hop for \`${destination}\`, found \`${hops}\`: a hash of the packet chooses`,
    hint: "Verdicts that depend on this route stay unknown.",
  })),
  routeGatewayKeyword: unmodelled("route-gateway-keyword", (destination: string) => ({
    message: `Expected an address for \`Gateway=\` of the route to \`${destination}\`, found \`_dhcp4\`, which is learned at run time`,
    hint: "The route is left out; check it on the live host.",
  })),
  needlessGateway: error("needless-gateway", (type: string) => ({
    message: `Expected no gateway for a route of type \`${type}\`, found one: the route is not set`,
    hint: "Take `Gateway=` out.",
  })),
  ruleFamily: error("rule-family", () => ({
    message: "Expected no `From=` or `To=` with `Family=both`, found one: networkd ignores the rule",
    hint: "Take `Family=` out.",
  })),
  namedTable: unmodelled("named-table", (table: string) => ({
    message: `Expected a table that is known, found \`${table}\`, which only \`RouteTable=\` of \`networkd.conf\` can explain`,
    hint: "Put `networkd.conf` into the folder, or beside a folder named `network`; or write the number.",
  })),
  ipForward: warning("ip-forward", () => ({
    message:
      "Expected `IPv4Forwarding=`, found `IPForward=`, which the host's systemd ignores since release 256",
    hint: "Write `IPv4Forwarding=yes` into `networkd.conf`, or into the file of each link that forwards.",
  })),
  forwardingByRelease: unmodelled("forwarding-by-release", () => ({
    message:
      "Expected the release of systemd, found none: `IPForward=` counts only before 256 and `IPv4Forwarding=` only since, so forwarding is not known",
    hint: "Give the release in the fleet file, such as `versions: { systemd: 257 }`.",
  })),
  poolWithoutAddress: error("pool-without-address", () => ({
    message:
      "Expected a static IPv4 address on the link of the DHCP server, found none: the server does not start",
    hint: "Add `Address=`, or `ServerAddress=` in `[DHCPServer]`.",
  })),
  leaseOutside: warning("lease-outside", (network: string, address: string) => ({
    message: `Expected a static lease inside \`${network}\`, found \`${address}\`, which is taken not to be handed out`,
    hint: "Correct the address.",
  })),
  linkFile: unmodelled("link-file", (link: string, setting: string) => ({
    message: `Expected to know whether the \`.link\` file is for \`${link}\`, found too little to tell: it would give it \`${setting}\``,
    hint: "Give the `macs` or `drivers` of the host's ports in the fleet file, and call the ports by the names that they have after a boot.",
  })),
  renamedPort: unmodelled("renamed-port", (port: string, name: string) => ({
    message: `Expected the port \`${port}\` of the fleet file to keep its name, found a \`.link\` file that calls it \`${name}\``,
    hint: "Write the new name into the fleet file.",
  })),
  lateLinkFile: warning("late-link-file", (name: string) => ({
    message: `Expected a name that sorts before \`99-default.link\`, found \`${name}\`: systemd's own file matches every link first`,
    hint: "Rename the file, for example with `10-` before its name.",
  })),
  tooMany: unmodelled("too-many", (most: number) => ({
    message: `Expected at most \`${most}\` issues, found more: the rest is left out`,
    hint: "Correct the first ones and read the files again.",
  })),
} as const;
