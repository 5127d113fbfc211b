import { issueTable } from "#formats/reading/index.js";
import type { Issue, Source } from "#model/index.js";
import { truncate } from "#model/text/index.js";

const TEXTS = {
  "empty-file": [
    "warning",
    "Expected `iface` stanzas in `%s`, found none: it gives the host no address.",
    "Copy the file from the host again, or name the files that configure it.",
  ],
  "extra-words": [
    "warning",
    "Expected the end of the line behind the method, found `%s`; it is ignored.",
    "Give a comment a line of its own.",
  ],
  "empty-option": [
    "error",
    "Expected a value behind `%s`, found none.",
    "Add the value or remove the line: Debian's ifupdown refuses the whole file for it, ifupdown2 the line.",
  ],
  "unknown-method": [
    "error",
    "Expected a family and a method that %s knows for `%s`, found `%s`.",
    "Write one such as `inet static`: Debian's ifupdown refuses the whole file for it.",
  ],
  "no-address": [
    "error",
    "Expected an `address` in the static stanza of `%s`, found none: ifupdown does not bring it up.",
    "Add the address, or change the method to `manual`.",
  ],
  "repeated-option": [
    "error",
    "Expected one `%s` in a stanza of Debian's ifupdown, found a second one, which breaks the command that it runs.",
    "Remove one, or give a second address a stanza of its own.",
  ],
  "crlf-continuation": [
    "error",
    "Expected the end of the line behind the backslash, found a carriage return (CRLF): Debian's ifupdown does not join the lines.",
    "Save the file with Unix line ends.",
  ],
  "invisible-character": [
    "error",
    "Expected a keyword, found `%s`: the tools take that character for a letter.",
    "Remove it, or put a plain blank there: Debian's ifupdown refuses the whole file for a line outside a stanza.",
  ],
  "ignored-vrf": [
    "warning",
    "Expected ifupdown2 for `%s`, found Debian's ifupdown, which passes the line over: there is no VRF.",
    "Install ifupdown2, or make the VRF with `ip link` in `pre-up` lines.",
  ],
  "vrf-table": [
    "unmodelled",
    "Expected `auto` or a table from 1001 to 5000, found `%s`: ifupdown2 makes no such VRF unless a policy file allows it.",
    "Take a table of that range.",
  ],
  "vrf-lease": [
    "warning",
    "The default route of the lease of `%s` is taken to be in the table of its VRF, which needs a hook of the DHCP client.",
    "Set `os: debian` for the host in the fleet file if it has no such hook.",
  ],
  "vrf-lease-in-main": [
    "warning",
    "The default route of the lease of `%s` is taken to be in table `main`: Debian's dhclient-script knows nothing of VRFs.",
    "Give the link a static address and a `gateway`, which ifupdown2 puts into the table of the VRF.",
  ],
  "second-method": [
    "warning",
    "Expected `dhcp` in the first stanza of `%s`, found `%s` there: ifupdown2 goes by that one and starts no client.",
    "Remove one of the stanzas.",
  ],
  "ignored-address": [
    "warning",
    "Expected no address on `%s`, a port of `%s`, found one, which ifupdown2 ignores.",
    "Move it to the bridge or bond.",
  ],
  "dhcp-mtu": [
    "warning",
    "Expected `mtu` in a static or manual stanza of `%s`, found it under `dhcp`, where Debian's ifupdown ignores it.",
    "Set it in a `pre-up` line with `ip link set`.",
  ],
  "early-command": [
    "error",
    "Expected `%s` to be there for this command, found that it is made after the `pre-up` lines: the command fails.",
    "Make it an `up` line.",
  ],
  "late-auto": [
    "warning",
    "Expected `auto %s` above its stanza, found it below, where ifupdown2 ignores it.",
    "Move the line up.",
  ],
  "ignored-source": [
    "warning",
    "Expected `source` with an absolute path, found `%s`, which ifupdown2 3.0 does not follow.",
    "Write `source /etc/network/interfaces.d/*`.",
  ],
  "late-port": [
    "warning",
    "Expected `%s` to be there when `%s` comes up, found that no stanza has made it yet: it does not become a port.",
    "Name it in an `auto` line above that of the bridge.",
  ],
  "ignored-vlans": [
    "warning",
    "Expected `%s` on a VLAN-aware bridge of ifupdown2 or on one of its ports, found it on `%s`; it has no effect.",
    "Remove the line, or add `bridge-vlan-aware yes` to the bridge.",
  ],
  "unread-option": [
    "warning",
    "Expected an option that ifupdown or one of its usual helpers reads, found `%s`; it has no effect.",
    "Correct its spelling. If a script of yours reads it, check by hand what that does.",
  ],
  "open-vswitch": [
    "warning",
    "Found the Open vSwitch bridge `%s`: it is taken for a Linux bridge with the same VLANs.",
    "Flows that a controller or `ovs-ofctl` adds are not known; change its ports by hand.",
  ],
  "unknown-bridge": [
    "warning",
    "Expected settings of the bridge `%s` that are modelled, found `%s`: what passes this bridge is unknown.",
    "Check its traffic by hand; the host's other links are judged as usual.",
  ],
  "foreign-port": [
    "warning",
    "Expected `ovs_type` and `ovs_bridge %s` in a stanza of `%s` that comes up, found none: it does not become a port.",
    "Add both lines and `auto`, or take it out of `ovs_ports`.",
  ],
  "floating-address": [
    "warning",
    "Found `%s`, which a daemon gives to one host of several: packets for `%s` are unknown at this host.",
    "Collect the live state to see which host has it.",
  ],
  pattern: [
    "unmodelled",
    "Expected to know which ports `%s` means, found too little about them in the fleet file.",
    "Name the host's ports in segments and their Ethernet addresses in `macs`.",
  ],
  rename: [
    "unmodelled",
    "Expected the fleet file to call a port `%s`, as `rename` does, found its old name `%s`.",
    "Use the new name in the fleet file.",
  ],
  hook: [
    "unmodelled",
    "Found the script `%s`, which runs for each interface and changes the network.",
    "Move its commands into `up` lines, or collect the live state.",
  ],
  "table-name": [
    "unmodelled",
    "Expected the number of table `%s` in `/etc/iproute2/rt_tables`, found none: packets that a rule sends there are unknown.",
    "Put the host's `rt_tables` beside the interfaces file, or write the number.",
  ],
} as const;

const build = issueTable<keyof typeof TEXTS>("ifupdown", TEXTS);

/** What the two tools refuse, ignore or leave to the hardware; `values` fill the message in order. */
export function say(code: keyof typeof TEXTS, source: Source, ...values: readonly string[]): Issue {
  const issue = build(code, source, ...values.map((value) => showInvisible(truncate(value))));
  return code === "table-name" ? { ...issue, concerns: "rule" } : issue;
}

/** Characters that look like a blank, or like nothing. */
export const INVISIBLE = /[\u00a0\u00ad\u2000-\u200f\u202f\u2060\u3000\ufeff]/g;

const NAMES: Readonly<Record<string, string>> = { "\u00a0": "no-break space", "\ufeff": "byte-order mark" };

/** Writes such characters out, as `<no-break space U+00A0>`. */
export function showInvisible(text: string): string {
  return text.replace(INVISIBLE, (found) => {
    const code = found.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
    return `<${NAMES[found] ?? "invisible"} U+${code}>`;
  });
}
