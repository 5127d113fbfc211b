import { startOf } from "#formats/reading/index.js";
import { issuesOf, type Severity, type Source } from "#model/index.js";
import type { UciSection, UciValue } from "./document.js";
import { labelOf } from "./document.js";

const { error, warning, unmodelled } = issuesOf("uci");

/** The messages about UCI files. */
export const say = {
  syntax: error("syntax", (expected: string, found: string) => ({
    message: `Expected ${expected}, found ${found}; the line is left out.`,
    hint: "Correct the line: netifd passes over it, and `uci` refuses the whole file.",
  })),
  tooMany: error("syntax", (more: number) => ({
    message: `Expected a UCI file, found ${more} more lines like the ones above; the last is here.`,
    hint: "Check that the path names the right file.",
  })),
  mark: warning("byte-order-mark", () => ({
    message:
      "Expected a file without a byte order mark, found one on a line without a command; netifd passes over that line.",
    hint: "Save the file without the mark: `uci` refuses it.",
  })),
  commentInWord: warning("comment-in-word", () => ({
    message: "Expected quotes around a value with `#`, found a bare one; libuci ends the line there.",
    hint: "Put the value in single quotes if the `#` belongs to it.",
  })),
  missingFile: error.located("no-such-file", (file: string) => ({
    source: startOf(file),
    message: `Expected a UCI file, found none at \`${file}\`.`,
    hint: "Correct the path in the fleet file, or add the file to the configuration tree.",
  })),
  folder: error.located("no-such-file", (path: string) => {
    const folder = path.replace(/\/$/, "");
    return {
      source: startOf(path),
      message: `Expected a UCI file, found the folder \`${path}\`.`,
      hint: `Give each of its files \`network\`, \`dhcp\` and \`firewall\` an entry in the fleet file: \`{ uci: ${folder}/network }\`.`,
    };
  }),
  unknownFile: unmodelled.located("unknown-file", (file: string) => ({
    source: startOf(file),
    message: `Expected the sections of \`network\`, \`dhcp\` or \`firewall\`, found none in \`${file}\`.`,
    hint: "Name the files `network`, `dhcp` and `firewall`; other files of /etc/config are not read.",
  })),
  /** A value that is not what its option needs. */
  badValue: error.located(
    "bad-value",
    (section: UciSection, option: string, value: UciValue, expected: string) => ({
      source: value.source,
      message: `Expected ${expected} as \`${option}\` of \`${labelOf(section)}\`, found \`${value.text}\`; it is left out.`,
      hint: "Write the value out; a template must be filled in before it is read.",
    }),
  ),
  missingOption: warning.located(
    "missing-option",
    (section: UciSection, option: string, severity: Severity = "warning") => ({
      severity,
      source: section.source,
      message: `Expected \`${option}\` in \`${labelOf(section)}\`, found none; the section has no effect.`,
      hint: `Add \`option ${option}\`, or remove the section.`,
    }),
  ),
  ignoredValue: warning.located(
    "bad-value",
    (section: UciSection, option: string, value: UciValue, expected: string) => ({
      source: value.source,
      message: `Expected ${expected} as \`${option}\` of \`${labelOf(section)}\`, found \`${value.text}\`; netifd passes over it.`,
      hint: "Correct the value, or remove the option.",
    }),
  ),
  unknownSection: warning.located("unknown-section", (section: UciSection) => ({
    source: section.source,
    message: `Expected a section type of netifd, found \`${section.type}\`; netifd passes over it.`,
    hint: "Correct the type if it is misspelt. What other software makes of it is not known.",
  })),
  unknownOption: warning("unknown-option", (section: UciSection, option: string) => ({
    message: `Expected an option of netifd in \`${labelOf(section)}\`, found \`${option}\`; netifd passes over it.`,
    hint: "Correct the name if it is misspelt.",
  })),
  unmodelledOption: unmodelled.located(
    "unmodelled-option",
    (section: UciSection, option: string, value: UciValue) => ({
      source: value.source,
      message: `Expected an option of \`${labelOf(section)}\` that is modelled, found \`${option}\` with \`${value.text}\`.`,
      hint: "What it does to the network is not known; check it by hand.",
    }),
  ),
  /** `facts` are what the section says, for the reader of the report. */
  notAtBoot: warning.located("not-at-boot", (section: UciSection, why: UciValue, facts: string) => ({
    source: why.source,
    message: `Expected \`${labelOf(section)}\` to come up at boot, found \`${why.text}\`: it does not. It says ${facts}.`,
    hint: "Ignore this if you intend it. Otherwise remove the option.",
  })),
  badDevice: unmodelled.located("bad-device", (section: UciSection, device: UciValue) => ({
    source: device.source,
    message: `Expected the name of a link in \`${labelOf(section)}\`, found \`${device.text}\`.`,
    hint: "The link it makes at run time is not known; collect it from the live host.",
  })),
  deviceNesting: error("device-nesting", (device: string) => ({
    message: `Expected devices that end in a physical one, found \`${device}\` inside itself or more than eight deep.`,
    hint: "Correct `ports` and `ifname` of the device sections.",
  })),
  deviceType: unmodelled("device-type", (device: string, type: string) => ({
    message: `Expected a device type that is modelled for \`${device}\`, found \`${type}\`.`,
    hint: "Its traffic is unknown to the checks; verify it by hand.",
  })),
  unusedDevice: warning("unused-device", (device: string, facts: string) => ({
    message: `Expected an interface on \`${device}\` (${facts}), found none; netifd does not make it.`,
    hint: "Remove the device section, or add an interface that uses it.",
  })),
  bridgeFlag: warning.located("bridge-flag", (section: UciSection, type: UciValue, device: string) => ({
    source: type.source,
    message: `Expected \`type\` \`bridge\` in a device section, found it beside \`device\` \`${device}\` in \`${labelOf(section)}\`; the device is used as it is.`,
    hint: "Move the bridge and its ports to a `config device` section.",
  })),
  ignoredSetting: warning.located(
    "ignored-setting",
    (section: UciSection, setting: { readonly option: string; readonly source: Source }, device: string) => ({
      source: setting.source,
      message: `Expected \`${setting.option}\` of \`${device}\` in its device section, found it in \`${labelOf(section)}\`; netifd passes over it.`,
      hint: "Move it to the device section, or remove it.",
    }),
  ),
  bridgeVlan: warning.located("bridge-vlan", (section: UciSection, facts: string) => ({
    source: section.source,
    message: `Expected \`device\` and a \`vlan\` of 1 to 4094 in a \`bridge-vlan\` section, found ${facts}; netifd leaves it out.`,
    hint: "Give it both, or remove the section.",
  })),
  staleAddress: warning.located(
    "stale-address",
    (section: UciSection, address: UciValue, protocol: string) => ({
      source: address.source,
      message: `Expected \`ipaddr\` with \`proto\` \`static\`, found \`${address.text}\` under \`${protocol}\` in \`${labelOf(section)}\`; it is no address of the link.`,
      hint: "Remove the left-over option.",
    }),
  ),
  noAddress: warning.located("no-address", (section: UciSection, facts: string) => ({
    source: section.source,
    message: `Expected \`ipaddr\` in \`${labelOf(section)}\` with \`proto\` \`static\`, found none; it comes up without an address. It says ${facts}.`,
    hint: "Add `ipaddr`, or set `proto` to `none`.",
  })),
  routeInterface: warning.located("route-interface", (section: UciSection, found: string, facts: string) => ({
    source: section.source,
    message: `Expected \`${labelOf(section)}\` (${facts}) on an interface that comes up, found ${found}; netifd leaves it out.`,
    hint: "Name an interface of this file that has a device.",
  })),
  sameDefault: warning("same-default-route", (first: string, second: string) => ({
    message: `Expected default routes of different metrics, found the same one in \`${first}\` and \`${second}\`; netifd replaces the first by the second.`,
    hint: "Give each of the two interfaces its own `metric`.",
  })),
  dhcpRange: warning.located("dhcp-range", (section: UciSection, interfaceName: string, facts: string) => ({
    source: section.source,
    message: `Expected a static address of interface \`${interfaceName}\` in the \`network\` file beside this one, found none; \`${labelOf(section)}\` hands out ${facts}.`,
    hint: "Add the `network` file to the tree, or check by hand that no host has an address in the range.",
  })),
  badRange: warning("bad-value", (section: UciSection, facts: string) => ({
    message: `Expected a range inside the network of the interface in \`${labelOf(section)}\`, found ${facts}; it is left out.`,
    hint: "Correct `start` and `limit`.",
  })),
  unknownZone: warning.located("unknown-zone", (section: UciSection, zone: string) => ({
    source: section.source,
    message: `Expected a zone of IPv4 in this \`${section.type}\`, found \`${zone.slice(0, 80)}\`: the section does nothing to IPv4.`,
    hint: "Correct the name, or take the section out.",
  })),

  // What depends on more than the file: run time, the version of OpenWrt, the wiring.
  /** A tunnel, or Wi-Fi: the link itself makes its packets unknown. */
  unfollowedLink: unmodelled.located("link", (section: UciSection, link: string, kind: string) => ({
    source: section.source,
    message: `Found \`${labelOf(section)}\` on \`${link}\`, a link of kind \`${kind}\` whose other end is not in the file.`,
    hint: "Only packets that leave by this link are unknown.",
    concerns: "route",
  })),
  /** The rules that stand for relayd make its packets unknown. */
  relay: unmodelled.located("relay", (section: UciSection) => ({
    source: section.source,
    message: `Found relayd in \`${labelOf(section)}\`: it learns at run time which host is on which side.`,
    hint: "Only packets that it may hand on are unknown.",
    concerns: "rule",
  })),
  /** The rule is added with an action that is not modelled. */
  rule: unmodelled.located("rule", (section: UciSection, what: string) => ({
    source: section.source,
    message: `Expected selectors, an action and a table that are known in \`${labelOf(section)}\`, found \`${what}\`.`,
    hint: "Look-ups that this rule may decide are unknown. For the name of a table, add /etc/iproute2/rt_tables to the tree.",
    concerns: "rule",
  })),
  /** A rule that waits for an interface. */
  ruleInterface: warning.located("rule-interface", (section: UciSection, name: UciValue) => ({
    source: name.source,
    message: `Expected an interface that comes up in \`${labelOf(section)}\`, found \`${name.text}\`; netifd leaves the rule out.`,
    hint: "Ignore this if the interface is off on purpose. Otherwise correct the name.",
  })),
  /** A table whose number is in a file that the tree lacks. */
  tableName: unmodelled.located("table-name", (section: UciSection, name: UciValue) => ({
    source: name.source,
    message: `Expected the number of a table in \`${labelOf(section)}\`, found \`${name.text}\`, which the tree does not define.`,
    hint: "Add /etc/iproute2/rt_tables to the tree, or write the number.",
  })),
  /** A route whose effect hangs on a version that is not given. */
  routeVersion: unmodelled.located("route-version", (section: UciSection, facts: string) => ({
    source: section.source,
    message: `Expected \`interface\` in \`${labelOf(section)}\` (${facts}), found none; OpenWrt 24.10 sets such a route and 22.03 does not.`,
    hint: "Name the interface, or set `versions: { openwrt: ... }` for this host in the fleet file.",
  })),
  /** A script of the firewall that runs or not by a version that is not given. */
  scriptVersion: unmodelled("script-version", (path: string) => ({
    message: `Found commands in \`${path}\` and no \`fw4_compatible\`; OpenWrt runs them before 22.03 and not since.`,
    hint: "Set `versions: { openwrt: ... }` for this host in the fleet file.",
    concerns: "packet-filter",
  })),
  /** A word that the host's netifd does not know yet. */
  newerSyntax: warning("newer-syntax", (section: UciSection, option: string) => ({
    message: `Expected the syntax of OpenWrt before 21.02 in \`${labelOf(section)}\`, found \`${option}\`; this netifd passes over it.`,
    hint: `${option === "disabled" ? "Remove the section" : "Use `ifname`"}, or correct \`versions\` in the fleet file.`,
  })),
  /** A route that the kernel refuses from an old netifd. */
  hostBits: warning("host-bits", (section: UciSection, target: string) => ({
    message: `Expected a network as \`target\` of \`${labelOf(section)}\`, found \`${target}\`; OpenWrt before 21.02 does not set this route.`,
    hint: "Write the first address of the network, or correct `versions` in the fleet file.",
  })),
  /** A link with a static address whose cable only the fleet can name. */
  macvlan: unmodelled.located("macvlan", (section: UciSection, link: string) => ({
    source: section.source,
    message: `Expected \`${link}\` of \`${labelOf(section)}\` in a segment of the fleet, found it in none; where a macvlan or veth leads is not derived.`,
    hint: `Add \`${link}\` to the ports of its segment in the fleet file.`,
  })),
  /** A wired link that only /etc/config/wireless places. */
  unplacedWifi: unmodelled("wifi-port", (link: string) => ({
    message: `Expected the interface of the wired link \`${link}\` in this file, found none; /etc/config/wireless is not read.`,
    hint: "In the fleet file wire the bridge that it joins, or `wifi-NAME` for an interface without a device.",
  })),
  /** A wired jack whose way to the processor is not in the file. */
  switchPort: unmodelled("switch-vlan", (id: number) => ({
    message: `Expected one link such as \`eth0.${id}\` for VLAN ${id} of the switch, found none or several; the board decides which port has it.`,
    hint: "In the fleet file wire the link of the interface, such as `eth1` or `br-lan`, in the place of the jack.",
  })),
  /** Says which jack a wired port of the processor stands for. */
  switchAssumed: warning(
    "switch-jack",
    ({ link, id, jack }: { readonly link: string; readonly id: number; readonly jack: string }) => ({
      message: `Expected a jack of the built-in switch in the wiring, found \`${link}\`; it is taken for one that has VLAN ${id} without a tag and the others with theirs.`,
      hint: `To say which it is, wire a jack such as \`${jack}\`, or \`${link}.${id}\`, in the fleet file.`,
    }),
  ),
} as const;
