import { type IssueText, issueTable } from "#formats/reading/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import type { Issue } from "#model/index.js";
import { quoted, quotedWith } from "#model/text/index.js";

const REFUSED = "netplan refuses all files of the host as they are.";
const UNKNOWN_EFFECT = "Verdicts that depend on it stay unknown; remove it or check it on the live host.";

const TEXTS = {
  "missing-file": [
    "error",
    "Expected a netplan file or a folder of `*.yaml` files, found neither at `%s`",
    "Correct the path in the fleet file.",
  ],
  "yaml-syntax": ["error", "%s", "Correct the file: netplan reads nothing of it as it is."],
  "yaml-size": ["error", "%s", "Split the file; nothing of it was read."],
  "not-utf-8": [
    "error",
    "Expected UTF-8, found a line with characters of another encoding",
    `Convert the file, as with \`iconv -f latin1 -t utf-8\`, even for a comment: ${REFUSED}`,
  ],
  "control-character": ["error", "Expected text, found a control character", `Take it out: ${REFUSED}`],
  tab: ["error", "Expected spaces at the start of a line, found a tab", `Write spaces: ${REFUSED}`],
  "no-break-space": [
    "error",
    "Expected plain spaces, found a no-break space (U+00A0)",
    `Type the spaces of this line again: ${REFUSED}`,
  ],
  "duplicate-key": [
    "warning",
    "Expected each key once, found `%s` again: the later one is taken",
    "Remove one of the two.",
  ],
  "outside-network": [
    "error",
    "Expected only `network:` at the top of the file, found `%s`",
    `Indent it, or take it out: ${REFUSED}`,
  ],
  "unknown-key": [
    "error",
    "Expected a netplan key of `%s`, found `%s`, which is not known there",
    `Check the spelling and the indentation: ${REFUSED}`,
  ],
  "later-key": [
    "unmodelled",
    "Expected a key that netplan 1.1 has in `%s`, found `%s`",
    "Check the spelling. If the host's netplan knows it, verdicts on this host stay unknown.",
  ],
  "too-new": [
    "error",
    "Expected what netplan `%s` knows, found `%s`, which came with `%s`",
    `Take it out, or correct \`versions\` in the fleet file: ${REFUSED}`,
  ],
  "wrong-kind": ["error", "Expected %s for `%s`, found %s", `Correct the value: ${REFUSED}`],
  "wrong-value": ["error", "Expected %s for `%s`, found %s", `Correct the value: ${REFUSED}`],
  "wrong-id": [
    "error",
    "Expected an id without spaces and patterns, found `%s`",
    `Choose any id, and put a pattern into \`match: {name: ...}\`: ${REFUSED}`,
  ],
  "missing-key": ["error", "Expected `%s` in `%s`, found none", `Add the key: ${REFUSED}`],
  conflict: ["error", "Expected %s for `%s`, found %s", `Keep one: ${REFUSED}`],
  "mixed-families": [
    "error",
    "Expected addresses of one family in `%s`, found IPv4 and IPv6",
    `Correct one of them: ${REFUSED}`,
  ],
  "default-without-family": [
    "error",
    "Expected `via` or `from` beside `to: default`, found no address that says IPv4 or IPv6",
    `Write \`to: 0.0.0.0/0\`: ${REFUSED}`,
  ],
  "overrides-differ": [
    "error",
    "Expected the same `%s` in `dhcp4-overrides` and `dhcp6-overrides` of `%s`, found a difference",
    `Write it into both: ${REFUSED}`,
  ],
  "no-switch": [
    "error",
    "Expected `%s` among the `interfaces` of a bridge or bond of Open vSwitch, found it in none",
    `Add it to one, or take it from Open vSwitch: ${REFUSED}`,
  ],
  "not-switched": [
    "error",
    "Expected %s for Open vSwitch in `%s`, found %s",
    `Correct it, or take it from Open vSwitch: ${REFUSED}`,
  ],
  "not-rendered": [
    "error",
    "Expected what netplan can write for %s in `%s`, found %s",
    `Take it out, or choose the other renderer: ${REFUSED}`,
  ],
  "ignored-value": [
    "warning",
    "Expected %s, found `%s`: netplan passes it on, and the boot goes on without this %s",
    "Correct the value.",
  ],
  "name-too-long": [
    "warning",
    "Expected a link name of at most 15 characters, found `%s`: the boot gives no such link",
    "Choose a shorter name; that of a VLAN need not contain the name of its lower link.",
  ],
  "unknown-link-name": [
    "unmodelled",
    "Expected to know which link `%s` is, found it matched by %s: its facts stand under the name `%s`",
    "Give the host's links in the fleet file with `macs` or `drivers`, or name the link with `set-name`.",
  ],
  "no-such-link": [
    "warning",
    "Expected a link of the fleet file that fits `%s`, found none: the definition is left out",
    "Wire the link, or correct `macs` and `drivers` in the fleet file, if the host has one that fits.",
  ],
  shadowed: [
    "warning",
    "Expected one definition for `%s`, found `%s` and `%s`: only the first counts",
    "Join the two: networkd takes the definition whose id comes first in the alphabet.",
  ],
  "pattern-takes-link": [
    "unmodelled",
    "Expected the pattern of `%s` to fit hardware alone, found that it fits `%s` too and takes the place of its definition",
    "Narrow the pattern, or give its definition an id that comes later in the alphabet.",
  ],
  "bridge-mtu": [
    "warning",
    "Expected the ports of `%s` to have its MTU `%s`, found `%s`, which the bridge takes over at boot",
    "Write the same `mtu` for the bridge and for each of its ports.",
  ],
  "hardware-vlan": [
    "warning",
    "Expected a VLAN link, found `%s`, by which the card tags all frames of `%s`: no link is made",
    "Wire that function to the segment of this VLAN in the fleet file, and give the addresses to the function.",
  ],
  "no-profiles": [
    "unmodelled",
    "Expected definitions of links, found only `renderer: NetworkManager`, which leaves them to its own profiles",
    "Add `networkmanager:` with the folder `system-connections` to the host's `configuration`, or collect a snapshot.",
  ],
  renamed: [
    "warning",
    "Expected the fleet file to call the link `%s`, as `set-name` does, found `%s`: its facts stand under that name",
    "Use the new name in the fleet file before a plan is made: commands on the host need it.",
  ],
  tunnel: [
    "unmodelled",
    "Expected a kind of link that is modelled, found `%s` in `%s`%s",
    "Flows that enter the tunnel stay unknown.",
  ],
  "no-network": [
    "error",
    "Expected the mapping `network:` at the top of the file, found %s",
    "Put everything below `network:`; netplan refuses the file as it is.",
  ],
  "merge-key": [
    "error",
    "Expected netplan keys, found the YAML merge key `<<`, which netplan does not have",
    `Write the keys out: ${REFUSED}`,
  ],
  "unmodelled-key": ["unmodelled", "Expected only what is modelled in `%s`, found `%s`", UNKNOWN_EFFECT],
  "undefined-interface": [
    "error",
    "Expected `%s` to be a link that netplan defines, found no definition of it",
    `Define it in this file or an earlier one, if only as \`%s: {}\` below \`ethernets\`: ${REFUSED}`,
  ],
  "two-masters": [
    "error",
    "Expected `%s` to be a port of one master, found it in `%s` and in `%s`",
    `Remove it from one of them: ${REFUSED}`,
  ],
  "gateway4-deprecated": [
    "warning",
    "Expected a route `to: default`, found the deprecated `gateway4: %s`",
    "Write `routes: [{to: default, via: %s}]`.",
  ],
  renderer: [
    "unmodelled",
    "Expected one renderer for `%s` and for `%s`, found networkd and NetworkManager",
    "Give both the same `renderer`.",
  ],
  "rule-not-written": [
    "warning",
    "Expected a rule that reaches NetworkManager, found one that netplan leaves out %s",
    "Write it as `ipv4.routing-rule1` into `networkmanager.passthrough`, or use networkd.",
  ],
  "needs-version": [
    "unmodelled",
    "Expected to know the version of netplan, found `%s`, which only newer ones hand to NetworkManager",
    "Set `versions: {netplan: ...}` for the host in the fleet file.",
  ],
  "virtual-ethernet": [
    "unmodelled",
    "Expected a link on a segment of the fleet, found `%s`, one end of a pair with `%s` inside the host",
    "Flows over the pair stay unknown, unless the fleet file wires both ends to one segment.",
  ],
  "too-many": [
    "unmodelled",
    "Expected at most `%s` issues, found more: the rest is left out",
    "Correct the first ones and read the file again.",
  ],
} as const satisfies Record<string, IssueText>;

/** The stable codes of this dialect, without `netplan/`. */
export type NetplanIssueCode = keyof typeof TEXTS;

/** Builds an issue by its code and the values for its `%s`. */
export const netplanIssue = issueTable("netplan", TEXTS);

/** A refusal as a warning, where it is not known whether the host has one of the versions that refuse. */
export function ofSomeVersions(
  issue: Issue,
  versions: { readonly before: string } | { readonly since: string },
): Issue {
  const which = "before" in versions ? `before ${versions.before}` : `from ${versions.since} on`;
  const hint = `netplan ${which} refuses all files of the host for it. Correct it, or set \`versions\` in the fleet file.`;
  return { ...issue, severity: "warning", hint };
}

/** How a message calls a node. */
export function describeTree(tree: YamlTree): string {
  if (tree.kind === "map") return "a mapping";
  if (tree.kind === "list") return "a list";
  if (tree.text === "" && !tree.isQuoted) return "nothing";
  return tree.text.includes("\u00a0") ? `a no-break space in \`${tree.text}\`` : `\`${tree.text}\``;
}

/** Lists the words that a key takes. */
export function oneOf(words: readonly string[]): string {
  return words.length === 2 ? quotedWith(words, " or ") : `one of ${quoted(words)}`;
}
