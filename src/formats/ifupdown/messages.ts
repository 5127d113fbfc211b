import { type CommandError, isFilterCommand, whyOfCommand } from "#formats/commands/index.js";
import { printable, startOf } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";
import { truncate } from "#model/text/index.js";
import type { InterfaceOption, Word } from "./document.js";

const { error, warning, unmodelled } = issuesOf("ifupdown");

/** Messages quote no more of a word than a line can hold. */
function shorten(text: string): string {
  return showInvisible(truncate(text, 200));
}

const tool = issuesOf("ifupdown", (value) => printable(showInvisible(truncate(value))));

/** The messages about interfaces files. */
export const say = {
  missingFile: error.located("no-such-file", (file: string) => ({
    source: startOf(file),
    message: `Expected an interfaces file, found none at \`${file}\`.`,
    hint: "Correct the path in the fleet file, or add the file to the configuration tree.",
  })),
  syntax: error("syntax", (expected: string, found: string) => ({
    message: `Expected ${expected}, found \`${shorten(found)}\`; the line is left out.`,
    hint: "Correct the line: Debian's ifupdown refuses the whole file for it, ifupdown2 the line.",
  })),
  tooMany: error("syntax", (more: number) => ({
    message: `Expected an interfaces file, found ${more} more lines like the ones above; the last is here.`,
    hint: "Check that the path names the right file.",
  })),
  template: unmodelled("template", (lines: number, isClosed: boolean) => {
    const end = isClosed ? "" : " that does not end";
    return {
      message: `Expected plain stanzas, found a template${end}; ${lines} lines are left out.`,
      hint: "Give the file as `ifquery -a` prints it on the host: templates are not run here.",
    };
  }),
  sourceNotFound: warning.located("source-not-found", (pattern: Word) => ({
    source: pattern.source,
    message: `Expected files of the tree that match \`${shorten(pattern.text)}\`, found none.`,
    hint: "Add them to the tree if the host has any; what they say is not known.",
    about: [pattern.text],
  })),
  sourcedTwice: warning.located("sourced-twice", (pattern: Word, file: string) => ({
    source: pattern.source,
    message: `Expected each file once, found \`${file}\` again; it is read the first time only.`,
    hint: "Remove one of the `source` lines.",
  })),
  noStanza: warning.located("no-stanza", (name: Word) => ({
    source: name.source,
    message: `Expected an \`iface\` stanza for \`${shorten(name.text)}\`, found none; it is not configured.`,
    hint: "Add the stanza, or remove the name.",
  })),
  /** `facts` are what the stanza says, for the reader of the report. */
  notAtBoot: warning.located("not-at-boot", (name: Word, facts: string, addresses: readonly string[]) => ({
    about: [name.text, ...addresses],
    source: name.source,
    message: `Expected \`auto\` or \`allow-hotplug\` for \`${shorten(name.text)}\`, found neither: a boot does not bring it up. It says ${facts}.`,
    hint: `Add \`auto ${shorten(name.text)}\` if it is meant to come up.`,
  })),
  badValue: error.located("bad-value", (option: InterfaceOption, expected: string) => ({
    source: option.value.source,
    message: `Expected ${expected} as \`${shorten(option.name.text)}\`, found \`${shorten(option.value.text)}\`; it is left out.`,
    hint: "Write the value out; a comment needs a line of its own.",
  })),
  ignoredOption: warning.located("ignored-option", (option: InterfaceOption, method: string) => ({
    source: option.value.source,
    message: `Expected \`${shorten(option.name.text)}\` with method \`static\`, found \`${shorten(option.value.text)}\` under \`${shorten(method)}\`; it has no effect.`,
    hint: "Remove the option, or change the method.",
  })),
  unknownOption: unmodelled.located("unknown-option", (option: InterfaceOption) => ({
    source: option.name.source,
    message: `Expected an option that is modelled, found \`${shorten(option.name.text)}\`.`,
    hint: "What it does to the network is not known; check it by hand.",
  })),
  mapping: unmodelled("mapping", (names: readonly Word[]) => ({
    message: `Expected stanzas under the names of links, found a mapping of \`${names.map((name) => name.text).join(" ")}\`.`,
    hint: "Which stanza its script chooses is not known; collect the live state.",
  })),
  inherits: error.located("inherits", (name: Word, other: string) => ({
    source: name.source,
    message: `Expected an earlier stanza \`${other}\` for \`${shorten(name.text)}\` to inherit from, found none.`,
    hint: "Move that stanza up, or correct the name.",
  })),
  command: unmodelled.located("command", (option: InterfaceOption, error: CommandError) => {
    const text = truncate(option.value.text, 300);
    const found = {
      source: option.value.source,
      message: `Expected a command that is modelled, found \`${shorten(text)}\`: ${whyOfCommand(error)}.`,
      hint: "What it does to the network is not known; check it by hand.",
    };
    if (typeof error !== "string")
      return { ...found, severity: "error", hint: "Write the address of the network." };
    const isOfFilter = isFilterCommand(option.value.text) || /^[^;&|]*bridge-nf-call[^;&|]*$/.test(text);
    return isOfFilter ? { ...found, concerns: "packet-filter" } : found;
  }),
  ipv6Command: warning.located("ipv6-command", (option: InterfaceOption) => ({
    source: option.value.source,
    message: `Expected an IPv4 command, found \`${shorten(option.value.text)}\`.`,
    hint: "Of IPv6 only added addresses and routes are read: what this does comes with the next boot.",
  })),
  ports: unmodelled.located("ports", (option: InterfaceOption) => ({
    source: option.value.source,
    message: `Expected names of ports as \`${shorten(option.name.text)}\`, found \`${shorten(option.value.text)}\`.`,
    hint: "Which links match depends on the hardware; name them, or collect the live state.",
  })),
  bridgeVlan: warning.located("bridge-vlan", (option: InterfaceOption, link: string) => ({
    source: option.value.source,
    message: `Expected VLAN 1 as \`${shorten(option.name.text)}\` of \`${link}\`, found \`${shorten(option.value.text)}\`: what passes this bridge is unknown.`,
    hint: "Give each port its own `bridge-pvid`, or collect the live state.",
  })),
  linkType: unmodelled.located("link-type", (name: Word, type: string) => ({
    source: name.source,
    message: `Expected a link type that is modelled for \`${shorten(name.text)}\`, found \`${type}\`.`,
    hint: "Its traffic is unknown to the checks; verify it by hand.",
  })),
  nesting: error.located("link-nesting", (name: Word) => ({
    source: name.source,
    message: `Expected links that end in a physical one, found \`${shorten(name.text)}\` inside itself or more than eight deep.`,
    hint: "Correct the ports, slaves and raw devices.",
  })),
  loopbackName: warning.located("loopback-name", (name: Word) => ({
    source: name.source,
    message: `Expected \`lo\` with method \`loopback\`, found \`${shorten(name.text)}\`, which Linux does not have.`,
    hint: "Rename it to `lo`.",
  })),
  addressedPort: warning.located("addressed-port", (name: Word, master: string) => ({
    source: name.source,
    message: `Expected no addresses on \`${shorten(name.text)}\`, a port of \`${master}\`, found a stanza that gives it some.`,
    hint: `Move them to \`${master}\`: what arrives on a port is the bridge's.`,
  })),
  broadcast: warning.located("broadcast", (option: InterfaceOption) => ({
    source: option.value.source,
    message: `Expected the broadcast address of the network, found \`${shorten(option.value.text)}\`.`,
    hint: "Remove the option: it follows from address and length.",
  })),
  badName: error.located("bad-name", (name: Word) => ({
    source: name.source,
    message: `Expected the name of a link, found \`${shorten(name.text)}\`; it is left out.`,
    hint: "Link names have at most 15 characters, without white space and slash.",
  })),

  // What the two tools refuse, ignore or leave to the hardware.
  emptyFile: tool.warning("empty-file", (file: string) => ({
    message: `Expected \`iface\` stanzas in \`${file}\`, found none: it gives the host no address.`,
    hint: "Copy the file from the host again, or name the files that configure it.",
  })),
  extraWords: tool.warning("extra-words", (words: string) => ({
    message: `Expected the end of the line behind the method, found \`${words}\`; it is ignored.`,
    hint: "Give a comment a line of its own.",
  })),
  emptyOption: tool.error("empty-option", (option: string) => ({
    message: `Expected a value behind \`${option}\`, found none.`,
    hint: "Add the value or remove the line: Debian's ifupdown refuses the whole file for it, ifupdown2 the line.",
  })),
  unknownMethod: tool.error("unknown-method", (program: string, link: string, found: string) => ({
    message: `Expected a family and a method that ${program} knows for \`${link}\`, found \`${found}\`.`,
    hint: "Write one such as `inet static`: Debian's ifupdown refuses the whole file for it.",
  })),
  noAddress: tool.error("no-address", (link: string) => ({
    message: `Expected an \`address\` in the static stanza of \`${link}\`, found none: ifupdown does not bring it up.`,
    hint: "Add the address, or change the method to `manual`.",
  })),
  repeatedOption: tool.error("repeated-option", (option: string) => ({
    message: `Expected one \`${option}\` in a stanza of Debian's ifupdown, found a second one, which breaks the command that it runs.`,
    hint: "Remove one, or give a second address a stanza of its own.",
  })),
  crlfContinuation: tool.error("crlf-continuation", () => ({
    message:
      "Expected the end of the line behind the backslash, found a carriage return (CRLF): Debian's ifupdown does not join the lines.",
    hint: "Save the file with Unix line ends.",
  })),
  invisibleCharacter: tool.error("invisible-character", (word: string) => ({
    message: `Expected a keyword, found \`${word}\`: the tools take that character for a letter.`,
    hint: "Remove it, or put a plain blank there: Debian's ifupdown refuses the whole file for a line outside a stanza.",
  })),
  ignoredVrf: tool.warning("ignored-vrf", (option: string) => ({
    message: `Expected ifupdown2 for \`${option}\`, found Debian's ifupdown, which passes the line over: there is no VRF.`,
    hint: "Install ifupdown2, or make the VRF with `ip link` in `pre-up` lines.",
  })),
  vrfTable: tool.unmodelled("vrf-table", (table: string) => ({
    message: `Expected \`auto\` or a table from 1001 to 5000, found \`${table}\`: ifupdown2 makes no such VRF unless a policy file allows it.`,
    hint: "Take a table of that range.",
  })),
  vrfLease: tool.warning("vrf-lease", (link: string) => ({
    message: `The default route of the lease of \`${link}\` is taken to be in the table of its VRF, which needs a hook of the DHCP client.`,
    hint: "Set `os: debian` for the host in the fleet file if it has no such hook.",
  })),
  vrfLeaseInMain: tool.warning("vrf-lease-in-main", (link: string) => ({
    message: `The default route of the lease of \`${link}\` is taken to be in table \`main\`: Debian's dhclient-script knows nothing of VRFs.`,
    hint: "Give the link a static address and a `gateway`, which ifupdown2 puts into the table of the VRF.",
  })),
  secondMethod: tool.warning("second-method", (link: string, method: string) => ({
    message: `Expected \`dhcp\` in the first stanza of \`${link}\`, found \`${method}\` there: ifupdown2 goes by that one and starts no client.`,
    hint: "Remove one of the stanzas.",
  })),
  ignoredAddress: tool.warning("ignored-address", (port: string, master: string) => ({
    message: `Expected no address on \`${port}\`, a port of \`${master}\`, found one, which ifupdown2 ignores.`,
    hint: "Move it to the bridge or bond.",
  })),
  dhcpMtu: tool.warning("dhcp-mtu", (link: string) => ({
    message: `Expected \`mtu\` in a static or manual stanza of \`${link}\`, found it under \`dhcp\`, where Debian's ifupdown ignores it.`,
    hint: "Set it in a `pre-up` line with `ip link set`.",
  })),
  earlyCommand: tool.error("early-command", (link: string) => ({
    message: `Expected \`${link}\` to be there for this command, found that it is made after the \`pre-up\` lines: the command fails.`,
    hint: "Make it an `up` line.",
  })),
  lateAuto: tool.warning("late-auto", (link: string) => ({
    message: `Expected \`auto ${link}\` above its stanza, found it below, where ifupdown2 ignores it.`,
    hint: "Move the line up.",
  })),
  ignoredSource: tool.warning("ignored-source", (line: string) => ({
    message: `Expected \`source\` with an absolute path, found \`${line}\`, which ifupdown2 3.0 does not follow.`,
    hint: "Write `source /etc/network/interfaces.d/*`.",
  })),
  latePort: tool.warning("late-port", (port: string, bridge: string) => ({
    message: `Expected \`${port}\` to be there when \`${bridge}\` comes up, found that no stanza has made it yet: it does not become a port.`,
    hint: "Name it in an `auto` line above that of the bridge.",
  })),
  ignoredVlans: tool.warning("ignored-vlans", (option: string, link: string) => ({
    message: `Expected \`${option}\` on a VLAN-aware bridge of ifupdown2 or on one of its ports, found it on \`${link}\`; it has no effect.`,
    hint: "Remove the line, or add `bridge-vlan-aware yes` to the bridge.",
  })),
  unreadOption: tool.warning("unread-option", (option: string) => ({
    message: `Expected an option that ifupdown or one of its usual helpers reads, found \`${option}\`; it has no effect.`,
    hint: "Correct its spelling. If a script of yours reads it, check by hand what that does.",
  })),
  openVswitch: tool.warning("open-vswitch", (bridge: string) => ({
    message: `Found the Open vSwitch bridge \`${bridge}\`: it is taken for a Linux bridge with the same VLANs.`,
    hint: "Flows that a controller or `ovs-ofctl` adds are not known; change its ports by hand.",
  })),
  unknownBridge: tool.warning("unknown-bridge", (bridge: string, setting: string) => ({
    message: `Expected settings of the bridge \`${bridge}\` that are modelled, found \`${setting}\`: what passes this bridge is unknown.`,
    hint: "Check its traffic by hand; the host's other links are judged as usual.",
  })),
  foreignPort: tool.warning("foreign-port", (bridge: string, port: string) => ({
    message: `Expected \`ovs_type\` and \`ovs_bridge ${bridge}\` in a stanza of \`${port}\` that comes up, found none: it does not become a port.`,
    hint: "Add both lines and `auto`, or take it out of `ovs_ports`.",
  })),
  floatingAddress: tool.warning("floating-address", (option: string, address: string) => ({
    message: `Found \`${option}\`, which a daemon gives to one host of several: packets for \`${address}\` are unknown at this host.`,
    hint: "Collect the live state to see which host has it.",
  })),
  pattern: tool.unmodelled("pattern", (pattern: string) => ({
    message: `Expected to know which ports \`${pattern}\` means, found too little about them in the fleet file.`,
    hint: "Name the host's ports in segments and their Ethernet addresses in `macs`.",
  })),
  rename: tool.unmodelled("rename", (name: string, old: string) => ({
    message: `Expected the fleet file to call a port \`${name}\`, as \`rename\` does, found its old name \`${old}\`.`,
    hint: "Use the new name in the fleet file.",
  })),
  hook: tool.unmodelled("hook", (path: string) => ({
    message: `Found the script \`${path}\`, which runs for each interface and changes the network.`,
    hint: "Move its commands into `up` lines, or collect the live state.",
  })),
  tableName: tool.unmodelled("table-name", (table: string) => ({
    message: `Expected the number of table \`${table}\` in \`/etc/iproute2/rt_tables\`, found none: packets that a rule sends there are unknown.`,
    hint: "Put the host's `rt_tables` beside the interfaces file, or write the number.",
    concerns: "rule",
  })),
} as const;

/** Characters that look like a blank, or like nothing. */
export const INVISIBLE = /[\u00a0\u00ad\u2000-\u200f\u202f\u2060\u3000\ufeff]/g;

const NAMES: Readonly<Record<string, string>> = { "\u00a0": "no-break space", "\ufeff": "byte-order mark" };

/** Writes such characters out, as `<no-break space U+00A0>`. */
function showInvisible(text: string): string {
  return text.replace(INVISIBLE, (found) => {
    const code = found.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
    return `<${NAMES[found] ?? "invisible"} U+${code}>`;
  });
}
