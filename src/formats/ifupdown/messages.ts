import { type CommandError, isFilterCommand, whyOfCommand } from "#formats/commands/index.js";
import { printable, startOf } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";
import { quotedAnd, truncate } from "#model/text/index.js";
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
    message: `The interfaces file \`${file}\` does not exist.`,
    hint: "Fix the path in the fleet file, or add the file to the config directory.",
  })),
  syntax: error("syntax", (expected: string, found: string) => ({
    message: `Expected ${expected}, found ${quoteOrNothing(shorten(found))}. The line is ignored.`,
    hint: "Fix the line. Until then, Debian's ifupdown rejects the entire file, and ifupdown2 skips the line.",
  })),
  tooMany: error("syntax", (more: number) => ({
    message: `More invalid lines follow (${more} not shown). This is the last one.`,
    hint: "Check that the path points to an interfaces file.",
  })),
  template: unmodelled("template", (lines: number, isClosed: boolean) => {
    const end = isClosed ? "" : " (never closed)";
    return {
      message: `This template${end} is not evaluated, so ${lines} lines are ignored.`,
      hint: "Templates are not supported. Use the output of `ifquery -a` from the host instead.",
    };
  }),
  sourceNotFound: warning.located("source-not-found", (pattern: Word) => ({
    source: pattern.source,
    message: `No files in the config directory match \`${shorten(pattern.text)}\`.`,
    hint: "If the host has such files, copy them to the config directory. Until then, their settings are unknown.",
    about: [pattern.text],
  })),
  sourcedTwice: warning.located("sourced-twice", (pattern: Word, file: string) => ({
    source: pattern.source,
    message: `\`${file}\` is included more than once. It is only read the first time.`,
    hint: "Remove one of the `source` lines.",
  })),
  noStanza: warning.located("no-stanza", (name: Word) => ({
    source: name.source,
    message: `\`${shorten(name.text)}\` has no \`iface\` stanza, so it is not configured.`,
    hint: "Add the stanza, or remove the name.",
  })),
  /** `facts` are what the stanza says, for the reader of the report. */
  notAtBoot: warning.located("not-at-boot", (name: Word, facts: string, addresses: readonly string[]) => ({
    about: [name.text, ...addresses],
    source: name.source,
    message: `\`${shorten(name.text)}\` (${facts}) does not come up at boot, because it has no \`auto\` or \`allow-hotplug\` line.`,
    hint: `To bring it up at boot, add \`auto ${shorten(name.text)}\`.`,
  })),
  portsLeftDown: warning("ports-left-down", (bond: string, commands: readonly string[]) => ({
    message: `A boot may leave a port of \`${shorten(bond)}\` down. ifupdown2 takes the ports down to set \`hwaddress\`, and on a busy host it can miss one when it brings them up again.`,
    hint: `Add ${quotedAnd(commands.map((command) => `post-up ${shorten(command)}`))} to the stanza.`,
  })),
  neverPlugged: warning.located("not-at-boot", (name: Word, addresses: readonly string[]) => ({
    about: [name.text, ...addresses],
    source: name.source,
    message: `\`${shorten(name.text)}\` does not come up at boot: \`allow-hotplug\` waits for a device of that name, and nothing creates one.`,
    hint: `Write \`auto ${shorten(name.text)}\` instead.`,
  })),
  badValue: error.located("bad-value", (option: InterfaceOption, expected: string) => ({
    source: option.value.source,
    message: `Expected ${expected} for \`${shorten(option.name.text)}\`, found \`${shorten(option.value.text)}\`.`,
    hint: "Use a literal value, and put any comment on its own line.",
  })),
  badDnsServer: tool.warning("bad-dns-server", (server: string) => ({
    message: `The DNS server \`${server}\` is not an IP address.`,
    hint: "Write each address in full, and separate them with spaces.",
  })),
  ignoredOption: warning.located("ignored-option", (option: InterfaceOption, method: string) => ({
    source: option.value.source,
    message: `\`${shorten(option.name.text)}\` (\`${shorten(option.value.text)}\`) has no effect with method \`${shorten(method)}\`. It requires method \`static\`.`,
    hint: "Remove the option, or change the method.",
  })),
  unknownOption: unmodelled.located("unknown-option", (option: InterfaceOption) => ({
    source: option.name.source,
    message: `The option \`${shorten(option.name.text)}\` is not modelled.`,
    hint: "Its effect on the network is unknown. Check it on the host.",
  })),
  mapping: unmodelled("mapping", (names: readonly Word[]) => ({
    message: `The \`mapping\` for \`${names.map((name) => name.text).join(" ")}\` is not modelled.`,
    hint: "Pointsman cannot tell which stanza the script selects. Run `pointsman collect` to read the live state.",
  })),
  inherits: error.located("inherits", (name: Word, other: string) => ({
    source: name.source,
    message: `\`${shorten(name.text)}\` inherits from \`${other}\`, but no earlier stanza has that name.`,
    hint: "Move that stanza up, or fix the name.",
  })),
  command: unmodelled.located("command", (option: InterfaceOption, error: CommandError) => {
    const text = truncate(option.value.text, 300);
    const found = {
      source: option.value.source,
      message: `Cannot simulate \`${shorten(text)}\`: ${whyOfCommand(error)}.`,
      hint: "Its effect on the network is unknown. Check it on the host.",
    };
    if (typeof error !== "string")
      return { ...found, severity: "error", hint: "Use the network address, with all host bits zero." };
    const isOfFilter = isFilterCommand(option.value.text) || /^[^;&|]*bridge-nf-call[^;&|]*$/.test(text);
    return isOfFilter ? { ...found, concerns: "packet-filter" } : found;
  }),
  ports: unmodelled.located("ports", (option: InterfaceOption) => ({
    source: option.value.source,
    message: `Cannot tell which ports \`${shorten(option.value.text)}\` matches in \`${shorten(option.name.text)}\`.`,
    hint: "The matches depend on the hardware. List the ports by name, or run `pointsman collect`.",
  })),
  linkType: unmodelled.located("link-type", (name: Word, type: string) => ({
    source: name.source,
    message: `The interface \`${shorten(name.text)}\` has type \`${type}\`, which is not modelled.`,
    hint: "Results for its traffic are unknown. Test it on the host.",
  })),
  nesting: error.located("link-nesting", (name: Word) => ({
    source: name.source,
    message: `\`${shorten(name.text)}\` is stacked on itself, or nested more than eight levels deep.`,
    hint: "Check the bridge ports, bond slaves and VLAN raw devices.",
  })),
  loopbackName: warning.located("loopback-name", (name: Word) => ({
    source: name.source,
    message: `The \`loopback\` interface is named \`lo\` on Linux, not \`${shorten(name.text)}\`.`,
    hint: "Rename it to `lo`.",
  })),
  addressedPort: warning.located("addressed-port", (name: Word, master: string) => ({
    source: name.source,
    message: `\`${shorten(name.text)}\` has addresses, but it is a port of \`${master}\`.`,
    hint: `Move them to \`${master}\`, which receives all traffic that arrives on its ports.`,
  })),
  broadcast: warning.located("broadcast", (option: InterfaceOption) => ({
    source: option.value.source,
    message: `Expected the subnet's broadcast address, found \`${shorten(option.value.text)}\`.`,
    hint: "Remove the option. The broadcast address is derived from the address and prefix length.",
  })),
  badName: error.located("bad-name", (name: Word) => ({
    source: name.source,
    message: `\`${shorten(name.text)}\` is not a valid interface name and is ignored.`,
    hint: "Use at most 15 characters, with no spaces or slashes.",
  })),

  // What the two tools refuse, ignore or leave to the hardware.
  emptyFile: tool.warning("empty-file", (file: string) => ({
    message: `\`${file}\` has no \`iface\` stanzas, so it configures no addresses.`,
    hint: "Copy the file from the host again, or list the correct config files in the fleet file.",
  })),
  commentedGateway: warning("commented-gateway", () => ({
    message: "This line adds no default route: ifupdown2 passes its comment to `ip`, which rejects it.",
    hint: "Put comments on their own line.",
  })),
  extraWords: tool.warning("extra-words", (words: string) => ({
    message: `The extra text \`${words}\` after the method is ignored.`,
    hint: "Put comments on their own line.",
  })),
  emptyOption: tool.error("empty-option", (option: string) => ({
    message: `\`${option}\` has no value.`,
    hint: "Add a value or remove the line. Until then, Debian's ifupdown rejects the entire file, and ifupdown2 skips the line.",
  })),
  unknownMethod: tool.error("unknown-method", (program: string, link: string, found: string) => ({
    message: `Expected an address family and method that ${program} supports for \`${link}\`, found ${quoteOrNothing(found)}.`,
    hint: "Use a valid pair such as `inet static`. Until then, Debian's ifupdown rejects the entire file.",
  })),
  noAddress: tool.error("no-address", (link: string) => ({
    message: `The static stanza for \`${link}\` has no \`address\`, so ifupdown does not bring it up.`,
    hint: "Add the address, or change the method to `manual`.",
  })),
  repeatedOption: tool.error("repeated-option", (option: string) => ({
    message: `\`${option}\` appears twice in this stanza, which breaks the command that Debian's ifupdown runs.`,
    hint: "Remove one. A second address needs its own stanza.",
  })),
  crlfContinuation: tool.error("crlf-continuation", () => ({
    message:
      "The backslash is followed by a carriage return (CRLF), so Debian's ifupdown does not join the lines.",
    hint: "Save the file with Unix line endings.",
  })),
  invisibleCharacter: tool.error("invisible-character", (word: string) => ({
    message: `\`${word}\` contains an invisible character, so it is not recognised as a keyword.`,
    hint: "Remove the character or replace it with a normal space. Outside a stanza, it makes Debian's ifupdown reject the entire file.",
  })),
  ignoredVrf: tool.warning("ignored-vrf", (option: string) => ({
    message: `\`${option}\` requires ifupdown2. Debian's ifupdown ignores it and creates no VRF.`,
    hint: "Install ifupdown2, or create the VRF with `ip link` in `pre-up` lines.",
  })),
  vrfTable: tool.unmodelled("vrf-table", (table: string) => ({
    message: `Expected \`auto\` or a table from 1001 to 5000, found \`${table}\`. ifupdown2 only creates this VRF if a policy file allows it.`,
    hint: "Use a table in that range.",
  })),
  vrfLease: tool.warning("vrf-lease", (link: string) => ({
    message: `Assuming that the DHCP default route on \`${link}\` goes into its VRF's table. This requires a DHCP client hook.`,
    hint: "Set `os: debian` for the host in the fleet file if it has no such hook.",
  })),
  vrfLeaseInMain: tool.warning("vrf-lease-in-main", (link: string) => ({
    message: `Assuming that the DHCP default route on \`${link}\` goes into table \`main\`, because Debian's dhclient-script does not support VRFs.`,
    hint: "Use a static address and a `gateway`. ifupdown2 adds that route to the VRF's table.",
  })),
  secondMethod: tool.warning("second-method", (link: string, method: string) => ({
    message: `ifupdown2 starts no DHCP client on \`${link}\`, because the first stanza has method \`${method}\` instead of \`dhcp\`.`,
    hint: "Remove one of the stanzas.",
  })),
  ignoredAddress: tool.warning("ignored-address", (port: string, master: string) => ({
    message: `\`${port}\` is a port of \`${master}\`, so ifupdown2 ignores its address.`,
    hint: "Move it to the bridge or bond.",
  })),
  ignoredBondLine: tool.warning("ignored-bond-line", (option: string, link: string) => ({
    message: `This host's \`ifup\` ignores \`${option}\` on \`${link}\`, so the line adds no port to the bond.`,
    hint: "List the ports under `bond-slaves` in the bond's stanza.",
  })),
  dhcpMtu: tool.warning("dhcp-mtu", (link: string) => ({
    message: `Debian's ifupdown ignores \`mtu\` in the \`dhcp\` stanza for \`${link}\`. It only works in static and manual stanzas.`,
    hint: "Set it in a `pre-up` line with `ip link set`.",
  })),
  earlyCommand: tool.error("early-command", (link: string) => ({
    message: `This command fails, because \`${link}\` is only created after the \`pre-up\` lines have run.`,
    hint: "Change `pre-up` to `up`.",
  })),
  lateAuto: tool.warning("late-auto", (link: string) => ({
    message: `ifupdown2 ignores \`auto ${link}\`, because it comes after the stanza.`,
    hint: "Move the line above the stanza.",
  })),
  ignoredSource: tool.warning("ignored-source", (line: string) => ({
    message: `ifupdown2 3.0 ignores \`${line}\`. It only follows \`source\` with an absolute path.`,
    hint: "Use `source /etc/network/interfaces.d/*`.",
  })),
  latePort: tool.warning("late-port", (port: string, bridge: string) => ({
    message: `\`${port}\` does not exist yet when \`${bridge}\` comes up, so it is not added as a port.`,
    hint: "List it in an `auto` line before the bridge.",
  })),
  ignoredVlans: tool.warning("ignored-vlans", (option: string, link: string) => ({
    message: `\`${option}\` has no effect on \`${link}\`. It only applies to a VLAN-aware ifupdown2 bridge or its ports.`,
    hint: "Remove the line, or add `bridge-vlan-aware yes` to the bridge.",
  })),
  unreadOption: tool.warning("unread-option", (option: string) => ({
    message: `Unknown option \`${option}\`. ifupdown and its common add-ons ignore it.`,
    hint: "Check the spelling. If one of your scripts reads this option, check its effect on the host.",
  })),
  openVswitch: tool.warning("open-vswitch", (bridge: string) => ({
    message: `The Open vSwitch bridge \`${bridge}\` is modelled as a Linux bridge with the same VLANs.`,
    hint: "OpenFlow rules from a controller or `ovs-ofctl` are not modelled. Make any changes to its ports manually.",
  })),
  unknownBridge: tool.warning("unknown-bridge", (bridge: string, setting: string) => ({
    message: `\`${setting}\` on the bridge \`${bridge}\` is not modelled. Results for traffic through this bridge are unknown.`,
    hint: "Test that traffic on the host. The other interfaces are checked as usual.",
  })),
  foreignPort: tool.warning("foreign-port", (bridge: string, port: string) => ({
    message: `\`${port}\` is not added as a port. It needs a stanza that comes up at boot with \`ovs_type\` and \`ovs_bridge ${bridge}\`.`,
    hint: "Add both lines and `auto`, or remove it from `ovs_ports`.",
  })),
  floatingAddress: tool.warning("floating-address", (option: string, address: string) => ({
    message: `\`${option}\` sets a floating address that moves between hosts. Results for traffic to \`${address}\` are unknown on this host.`,
    hint: "Run `pointsman collect` to see which host holds it.",
  })),
  pattern: tool.unmodelled("pattern", (pattern: string) => ({
    message: `Cannot tell from the fleet file which interfaces match \`${pattern}\`.`,
    hint: "List the host's interfaces in segments, and their MAC addresses in `macs`.",
  })),
  rename: tool.unmodelled("rename", (name: string, old: string) => ({
    message: `\`rename\` changes \`${old}\` to \`${name}\`, but the fleet file has the old name.`,
    hint: "Use the new name in the fleet file.",
  })),
  hook: tool.unmodelled("hook", (path: string) => ({
    message: `The hook script \`${path}\` runs for each interface and changes the network. It is not modelled.`,
    hint: "Move its commands into `up` lines, or run `pointsman collect`.",
  })),
  tableName: tool.unmodelled("table-name", (table: string) => ({
    message: `The routing table \`${table}\` was not found in \`/etc/iproute2/rt_tables\`. Results for traffic that uses it are unknown.`,
    hint: "Copy the host's `rt_tables` next to the interfaces file, or use the table number.",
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

function quoteOrNothing(text: string): string {
  return text === "" ? "nothing" : `\`${text}\``;
}
