import { printable } from "#formats/reading/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import { type Issue, issuesOf } from "#model/index.js";
import { quoted, quotedWith } from "#model/text/index.js";

const REFUSED = "netplan refuses all files of the host as they are.";
const UNKNOWN_EFFECT = "Verdicts that depend on it stay unknown; remove it or check it on the live host.";

const { error, warning, unmodelled } = issuesOf("netplan", printable);

/** The messages about netplan files. */
export const say = {
  missingFile: error("missing-file", (path: string) => ({
    message: `Expected a netplan file or a folder of \`*.yaml\` files, found neither at \`${path}\``,
    hint: "Correct the path in the fleet file.",
  })),
  yamlSyntax: error("yaml-syntax", (message: string) => ({
    message,
    hint: "Correct the file: netplan reads nothing of it as it is.",
  })),
  yamlSize: error("yaml-size", (message: string) => ({
    message,
    hint: "Split the file; nothing of it was read.",
  })),
  notUtf8: error("not-utf-8", () => ({
    message: "Expected UTF-8, found a line with characters of another encoding",
    hint: `Convert the file, as with \`iconv -f latin1 -t utf-8\`, even for a comment: ${REFUSED}`,
  })),
  controlCharacter: error("control-character", () => ({
    message: "Expected text, found a control character",
    hint: `Take it out: ${REFUSED}`,
  })),
  tab: error("tab", () => ({
    message: "Expected spaces at the start of a line, found a tab",
    hint: `Write spaces: ${REFUSED}`,
  })),
  noBreakSpace: error("no-break-space", () => ({
    message: "Expected plain spaces, found a no-break space (U+00A0)",
    hint: `Type the spaces of this line again: ${REFUSED}`,
  })),
  duplicateKey: warning("duplicate-key", (key: string) => ({
    message: `Expected each key once, found \`${key}\` again: the later one is taken`,
    hint: "Remove one of the two.",
  })),
  outsideNetwork: error("outside-network", (key: string) => ({
    message: `Expected only \`network:\` at the top of the file, found \`${key}\``,
    hint: `Indent it, or take it out: ${REFUSED}`,
  })),
  unknownKey: error("unknown-key", (where: string, key: string) => ({
    message: `Expected a netplan key of \`${where}\`, found \`${key}\`, which is not known there`,
    hint: `Check the spelling and the indentation: ${REFUSED}`,
  })),
  laterKey: unmodelled("later-key", (where: string, key: string) => ({
    message: `Expected a key that netplan 1.1 has in \`${where}\`, found \`${key}\``,
    hint: "Check the spelling. If the host's netplan knows it, verdicts on this host stay unknown.",
  })),
  tooNew: error("too-new", (version: string, found: string, since: string) => ({
    message: `Expected what netplan \`${version}\` knows, found \`${found}\`, which came with \`${since}\``,
    hint: `Take it out, or correct \`versions\` in the fleet file: ${REFUSED}`,
  })),
  wrongKind: error("wrong-kind", (expected: string, where: string, found: string) => ({
    message: `Expected ${expected} for \`${where}\`, found ${found}`,
    hint: `Correct the value: ${REFUSED}`,
  })),
  wrongValue: error("wrong-value", (expected: string, where: string, found: string) => ({
    message: `Expected ${expected} for \`${where}\`, found ${found}`,
    hint: `Correct the value: ${REFUSED}`,
  })),
  wrongId: error("wrong-id", (id: string) => ({
    message: `Expected an id without spaces and patterns, found \`${id}\``,
    hint: `Choose any id, and put a pattern into \`match: {name: ...}\`: ${REFUSED}`,
  })),
  missingKey: error("missing-key", (key: string, where: string) => ({
    message: `Expected \`${key}\` in \`${where}\`, found none`,
    hint: `Add the key: ${REFUSED}`,
  })),
  conflict: error("conflict", (expected: string, where: string, found: string) => ({
    message: `Expected ${expected} for \`${where}\`, found ${found}`,
    hint: `Keep one: ${REFUSED}`,
  })),
  mixedFamilies: error("mixed-families", (where: string) => ({
    message: `Expected addresses of one family in \`${where}\`, found IPv4 and IPv6`,
    hint: `Correct one of them: ${REFUSED}`,
  })),
  defaultWithoutFamily: error("default-without-family", () => ({
    message: "Expected `via` or `from` beside `to: default`, found no address that says IPv4 or IPv6",
    hint: `Write \`to: 0.0.0.0/0\`: ${REFUSED}`,
  })),
  overridesDiffer: error("overrides-differ", (key: string, id: string) => ({
    message: `Expected the same \`${key}\` in \`dhcp4-overrides\` and \`dhcp6-overrides\` of \`${id}\`, found a difference`,
    hint: `Write it into both: ${REFUSED}`,
  })),
  noSwitch: error("no-switch", (id: string) => ({
    message: `Expected \`${id}\` among the \`interfaces\` of a bridge or bond of Open vSwitch, found it in none`,
    hint: `Add it to one, or take it from Open vSwitch: ${REFUSED}`,
  })),
  notSwitched: error("not-switched", (expected: string, id: string, found: string) => ({
    message: `Expected ${expected} for Open vSwitch in \`${id}\`, found ${found}`,
    hint: `Correct it, or take it from Open vSwitch: ${REFUSED}`,
  })),
  notRendered: error("not-rendered", (renderer: string, id: string, found: string) => ({
    message: `Expected what netplan can write for ${renderer} in \`${id}\`, found ${found}`,
    hint: `Take it out, or choose the other renderer: ${REFUSED}`,
  })),
  ignoredValue: warning("ignored-value", (expected: string, found: string, what: string) => ({
    message: `Expected ${expected}, found \`${found}\`: netplan passes it on, and the boot goes on without this ${what}`,
    hint: "Correct the value.",
  })),
  nameTooLong: warning("name-too-long", (name: string) => ({
    message: `Expected a link name of at most 15 characters, found \`${name}\`: the boot gives no such link`,
    hint: "Choose a shorter name; that of a VLAN need not contain the name of its lower link.",
  })),
  unknownLinkName: unmodelled("unknown-link-name", (id: string, match: string, name: string) => ({
    message: `Expected to know which link \`${id}\` is, found it matched by ${match}: its facts stand under the name \`${name}\``,
    hint: "Give the host's links in the fleet file with `macs` or `drivers`, or name the link with `set-name`.",
  })),
  noSuchLink: warning("no-such-link", (id: string) => ({
    message: `Expected a link of the fleet file that fits \`${id}\`, found none: the definition is left out`,
    hint: "Wire the link, or correct `macs` and `drivers` in the fleet file, if the host has one that fits.",
  })),
  shadowed: warning("shadowed", (link: string, first: string, second: string) => ({
    message: `Expected one definition for \`${link}\`, found \`${first}\` and \`${second}\`: only the first counts`,
    hint: "Join the two: networkd takes the definition whose id comes first in the alphabet.",
  })),
  patternTakesLink: unmodelled("pattern-takes-link", (id: string, link: string) => ({
    message: `Expected the pattern of \`${id}\` to fit hardware alone, found that it fits \`${link}\` too and takes the place of its definition`,
    hint: "Narrow the pattern, or give its definition an id that comes later in the alphabet.",
  })),
  bridgeMtu: warning("bridge-mtu", (bridge: string, own: number, least: number) => ({
    message: `Expected the ports of \`${bridge}\` to have its MTU \`${own}\`, found \`${least}\`, which the bridge takes over at boot`,
    hint: "Write the same `mtu` for the bridge and for each of its ports.",
  })),
  hardwareVlan: warning("hardware-vlan", (vlan: string, link: string) => ({
    message: `Expected a VLAN link, found \`${vlan}\`, by which the card tags all frames of \`${link}\`: no link is made`,
    hint: "Wire that function to the segment of this VLAN in the fleet file, and give the addresses to the function.",
  })),
  noProfiles: unmodelled("no-profiles", () => ({
    message:
      "Expected definitions of links, found only `renderer: NetworkManager`, which leaves them to its own profiles",
    hint: "Add `networkmanager:` with the folder `system-connections` to the host's `configuration`, or collect a snapshot.",
  })),
  renamed: warning("renamed", (name: string, found: string) => ({
    message: `Expected the fleet file to call the link \`${name}\`, as \`set-name\` does, found \`${found}\`: its facts stand under that name`,
    hint: "Use the new name in the fleet file before a plan is made: commands on the host need it.",
  })),
  tunnel: unmodelled("tunnel", (kind: string, id: string, detail: string) => ({
    message: `Expected a kind of link that is modelled, found \`${kind}\` in \`${id}\`${detail}`,
    hint: "Flows that enter the tunnel stay unknown.",
  })),
  noNetwork: error("no-network", (found: string) => ({
    message: `Expected the mapping \`network:\` at the top of the file, found ${found}`,
    hint: "Put everything below `network:`; netplan refuses the file as it is.",
  })),
  mergeKey: error("merge-key", () => ({
    message: "Expected netplan keys, found the YAML merge key `<<`, which netplan does not have",
    hint: `Write the keys out: ${REFUSED}`,
  })),
  unmodelledKey: unmodelled("unmodelled-key", (where: string, key: string) => ({
    message: `Expected only what is modelled in \`${where}\`, found \`${key}\``,
    hint: UNKNOWN_EFFECT,
  })),
  undefinedInterface: error("undefined-interface", (id: string) => ({
    message: `Expected \`${id}\` to be a link that netplan defines, found no definition of it`,
    hint: `Define it in this file or an earlier one, if only as \`${id}: {}\` below \`ethernets\`: ${REFUSED}`,
  })),
  twoMasters: error("two-masters", (port: string, first: string, second: string) => ({
    message: `Expected \`${port}\` to be a port of one master, found it in \`${first}\` and in \`${second}\``,
    hint: `Remove it from one of them: ${REFUSED}`,
  })),
  gateway4Deprecated: warning("gateway4-deprecated", (gateway: string) => ({
    message: `Expected a route \`to: default\`, found the deprecated \`gateway4: ${gateway}\``,
    hint: `Write \`routes: [{to: default, via: ${gateway}}]\`.`,
  })),
  renderer: unmodelled("renderer", (first: string, second: string) => ({
    message: `Expected one renderer for \`${first}\` and for \`${second}\`, found networkd and NetworkManager`,
    hint: "Give both the same `renderer`.",
  })),
  ruleNotWritten: warning("rule-not-written", (when: string) => ({
    message: `Expected a rule that reaches NetworkManager, found one that netplan leaves out ${when}`,
    hint: "Write it as `ipv4.routing-rule1` into `networkmanager.passthrough`, or use networkd.",
  })),
  needsVersion: unmodelled("needs-version", (key: string) => ({
    message: `Expected to know the version of netplan, found \`${key}\`, which only newer ones hand to NetworkManager`,
    hint: "Set `versions: {netplan: ...}` for the host in the fleet file.",
  })),
  virtualEthernet: unmodelled("virtual-ethernet", (link: string, peer: string) => ({
    message: `Expected a link on a segment of the fleet, found \`${link}\`, one end of a pair with \`${peer}\` inside the host`,
    hint: "Flows over the pair stay unknown, unless the fleet file wires both ends to one segment.",
  })),
  tooMany: unmodelled("too-many", (most: number) => ({
    message: `Expected at most \`${most}\` issues, found more: the rest is left out`,
    hint: "Correct the first ones and read the file again.",
  })),
  /** A refusal as a warning, where it is not known whether the host has one of the versions that refuse. */
  ofSomeVersions: (
    issue: Issue,
    versions: { readonly before: string } | { readonly since: string },
  ): Issue => {
    const which = "before" in versions ? `before ${versions.before}` : `from ${versions.since} on`;
    const hint = `netplan ${which} refuses all files of the host for it. Correct it, or set \`versions\` in the fleet file.`;
    return { ...issue, severity: "warning", hint };
  },
  /** How a message calls a node. */
  node: (tree: YamlTree): string => {
    if (tree.kind === "map") return "a mapping";
    if (tree.kind === "list") return "a list";
    if (tree.text === "" && !tree.isQuoted) return "nothing";
    return tree.text.includes("\u00a0") ? `a no-break space in \`${tree.text}\`` : `\`${tree.text}\``;
  },
  /** Lists the words that a key takes. */
  oneOf: (words: readonly string[]): string =>
    words.length === 2 ? quotedWith(words, " or ") : `one of ${quoted(words)}`,
} as const;
