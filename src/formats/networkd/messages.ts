import { type IssueText, issueTable } from "#formats/reading/index.js";

const UNKNOWN_EFFECT = "Verdicts that depend on it stay unknown; remove it or check it on the live host.";

const TEXTS = {
  "missing-file": [
    "error",
    "Expected a `.network` or `.netdev` file or a folder of them, found none at `%s`",
    "Correct the path in the fleet file.",
  ],
  "text-too-long": [
    "error",
    "Expected at most `%s` characters, found more: the rest was not read",
    "Split the file.",
  ],
  "malformed-line": [
    "warning",
    "Expected `[Section]` or `Key=value`, found `%s`, which networkd ignores",
    "Correct or remove the line.",
  ],
  "no-section": [
    "warning",
    "Expected a section before the first setting, found `%s`, which networkd ignores",
    "Put a `[Section]` before it.",
  ],
  "unmodelled-key": ["unmodelled", "Expected only what is modelled in `[%s]`, found `%s`", UNKNOWN_EFFECT],
  "wrong-value": [
    "error",
    "Expected %s for `%s=`, found `%s`",
    "Correct the value: networkd ignores the setting, or the whole section, as it is.",
  ],
  "missing-key": [
    "error",
    "Expected `%s=` in `[%s]`%s, found none",
    "Add the setting: networkd ignores the section, or the whole file, as it is.",
  ],
  "never-attached": [
    "unmodelled",
    "Expected a `.network` file that puts `%s` (%s) on a link, found none among the files: it is not created",
    "Give the folder with all files, or name the link's `%s=` in the `.network` file of its lower link.",
  ],
  "netdev-kind": [
    "unmodelled",
    "Expected a kind of link that is modelled, found `%s` for `%s`%s",
    UNKNOWN_EFFECT,
  ],
  "virtual-ethernet": [
    "unmodelled",
    "Expected a link on a segment of the fleet, found `%s`, one end of a pair with `%s` inside the host",
    "Wire both ends to one segment in the fleet file if the pair carries traffic.",
  ],
  "pool-outside": [
    "error",
    "Expected a pool inside the network of `%s`, found offset `%s` and size `%s`",
    "Correct the pool: the DHCP server does not start as it is.",
  ],
  "unknown-key": [
    "warning",
    "Expected a setting of `[%s]` that is known, found `%s`, which networkd ignores",
    "Check the spelling and the section.",
  ],
  "unknown-section": [
    "warning",
    "Expected a section that is known, found `[%s]`, which networkd ignores",
    "Check the spelling, and the kind of the file.",
  ],
  "later-key": [
    "warning",
    "Expected a setting that the host's systemd has, found `%s=`, which came with release %s and is ignored",
    "Take it out, or correct `versions` in the fleet file.",
  ],
  "wrong-header": [
    "error",
    "Expected `[Section]` alone on its line, found `%s`: networkd ignores the whole file",
    "Correct the line; a remark needs a line of its own.",
  ],
  "not-utf-8": [
    "error",
    "Expected a setting in UTF-8, found other bytes: networkd ignores the whole file",
    "Save the file as UTF-8.",
  ],
  "no-prefix-length": [
    "warning",
    "Expected an address with its prefix length, found `%s`: it is read as /%s",
    "Write the length: systemd 253 and later take /32, older releases that of the address class.",
  ],
  "length-by-release": [
    "unmodelled",
    "Expected an address with its prefix length, found `%s`: systemd 253 and later take /32, older releases /%s",
    "Write the length. Or: give the release in the fleet file, such as `versions: { systemd: 257 }`.",
  ],
  "address-families": [
    "error",
    "Expected one family in `[Address]`, found IPv4 and IPv6: networkd ignores the section",
    "Give each address a section of its own.",
  ],
  "nothing-cleared": [
    "warning",
    "Expected a value for `%s=`, found none: it is taken to clear nothing, as with systemd 252; release 257 forgets all before it",
    "Take out the lines that are not wanted. Or: give the release in the fleet file, such as `versions: { systemd: 257 }`.",
  ],
  "no-match": [
    "warning",
    "Expected a `[Match]` section with a valid setting, found none: systemd ignores the file",
    "Name the links with `%s=`; `*` stands for all.",
  ],
  "unknown-link-name": [
    "unmodelled",
    "Expected a link with a known name, found a match by `%s`: the facts stand under the name `%s`",
    "Give the `macs` or `drivers` of the host's ports in the fleet file, or match one name with `Name=`.",
  ],
  "open-match": [
    "unmodelled",
    "Expected to know all links that the file is for, found a match by `%s`, which may be for more or fewer",
    "Give the `macs` or `drivers` of the host's ports in the fleet file, or match one name with `Name=`.",
  ],
  "no-link": [
    "warning",
    "Expected a link of the host that `%s` matches, found none: the file is taken to do nothing",
    "Correct the match, or name the port in the fleet file.",
  ],
  "too-many-patterns": [
    "unmodelled",
    "Expected at most `%s` comparisons of patterns with links, found more: no link was configured",
    "Match links by their names.",
  ],
  "unknown-master": [
    "error",
    "Expected a `.netdev` file that creates `%s` as `%s=` needs it, found none: networkd ignores the setting",
    "Add the `.netdev` file to the folder, or correct the name.",
  ],
  "netdev-twice": [
    "warning",
    "Expected one file for `%s`, found a second one, which networkd ignores: `%s` comes first",
    "Take one of the two out.",
  ],
  "bond-port": [
    "warning",
    "Expected no addresses, routes or DHCP on a port of the bond `%s`, found some, which networkd ignores",
    "Move them to the bond's file.",
  ],
  "bridge-mtu": [
    "warning",
    "Expected the bridge `%s` to keep the MTU `%s` that it is created with, found ports with `%s`: it takes theirs",
    "Give the ports the same `MTUBytes=`.",
  ],
  multipath: [
    "unmodelled",
    "Expected one next hop for `%s`, found `%s`: a hash of the packet chooses",
    "Verdicts that depend on this route stay unknown.",
  ],
  "route-gateway-keyword": [
    "unmodelled",
    "Expected an address for `Gateway=` of the route to `%s`, found `_dhcp4`, which is learned at run time",
    "The route is left out; check it on the live host.",
  ],
  "needless-gateway": [
    "error",
    "Expected no gateway for a route of type `%s`, found one: the route is not set",
    "Take `Gateway=` out.",
  ],
  "rule-family": [
    "error",
    "Expected no `From=` or `To=` with `Family=both`, found one: networkd ignores the rule",
    "Take `Family=` out.",
  ],
  "named-table": [
    "unmodelled",
    "Expected a table that is known, found `%s`, which only `RouteTable=` of `networkd.conf` can explain",
    "Put `networkd.conf` into the folder, or beside a folder named `network`; or write the number.",
  ],
  "ip-forward": [
    "warning",
    "Expected `IPv4Forwarding=`, found `IPForward=`, which the host's systemd ignores since release 256",
    "Write `IPv4Forwarding=yes` into `networkd.conf`, or into the file of each link that forwards.",
  ],
  "forwarding-by-release": [
    "unmodelled",
    "Expected the release of systemd, found none: `IPForward=` counts only before 256 and `IPv4Forwarding=` only since, so forwarding is not known",
    "Give the release in the fleet file, such as `versions: { systemd: 257 }`.",
  ],
  "pool-without-address": [
    "error",
    "Expected a static IPv4 address on the link of the DHCP server, found none: the server does not start",
    "Add `Address=`, or `ServerAddress=` in `[DHCPServer]`.",
  ],
  "lease-outside": [
    "warning",
    "Expected a static lease inside `%s`, found `%s`, which is taken not to be handed out",
    "Correct the address.",
  ],
  "link-file": [
    "unmodelled",
    "Expected to know whether the `.link` file is for `%s`, found too little to tell: it would give it `%s`",
    "Give the `macs` or `drivers` of the host's ports in the fleet file, and call the ports by the names that they have after a boot.",
  ],
  "renamed-port": [
    "unmodelled",
    "Expected the port `%s` of the fleet file to keep its name, found a `.link` file that calls it `%s`",
    "Write the new name into the fleet file.",
  ],
  "late-link-file": [
    "warning",
    "Expected a name that sorts before `99-default.link`, found `%s`: systemd's own file matches every link first",
    "Rename the file, for example with `10-` before its name.",
  ],
  "too-many": [
    "unmodelled",
    "Expected at most `%s` issues, found more: the rest is left out",
    "Correct the first ones and read the files again.",
  ],
} as const satisfies Record<string, IssueText>;

const build = issueTable("networkd", TEXTS);

/** Builds an issue by its code and the values for its `%s`; a no-break space in one is spelt out, as nobody sees it. */
export const networkdIssue: typeof build = (code, source, ...values) =>
  build(code, source, ...values.map((value) => value.replaceAll("\u00A0", "<no-break space>")));
