import { startOf } from "#formats/reading/index.js";
import { type Issue, issuesOf, type Severity, type Source } from "#model/index.js";
import type { UciSection, UciValue } from "./document.js";
import { labelOf } from "./document.js";

const { error, warning, unmodelled } = issuesOf("uci");

/** The messages about UCI files. */
export const say = {
  syntax: error("syntax", (expected: string, found: string) => ({
    message: `Expected ${expected}, found ${found}. The line is ignored.`,
    hint: "Fix the line. Until then, netifd skips it and `uci` rejects the entire file.",
  })),
  tooMany: error("syntax", (more: number) => ({
    message: `More invalid lines follow (${more} not shown). This is the last one.`,
    hint: "Check that the path points to a UCI file.",
  })),
  mark: warning("byte-order-mark", () => ({
    message: "This line has a byte-order mark. netifd skips the line, which contains no settings.",
    hint: "Save the file without the byte-order mark. Until then, `uci` rejects it.",
  })),
  commentInWord: warning("comment-in-word", () => ({
    message: "This value contains an unquoted `#`, so libuci ignores the rest of the line.",
    hint: "If the `#` is part of the value, put the value in single quotes.",
  })),
  missingFile: error.located("no-such-file", (file: string) => ({
    source: startOf(file),
    message: `The UCI file \`${file}\` does not exist.`,
    hint: "Fix the path in the fleet file, or add the file to the config directory.",
  })),
  folder: error.located("no-such-file", (path: string) => {
    const folder = path.replace(/\/$/, "");
    return {
      source: startOf(path),
      message: `\`${path}\` is a directory, not a UCI file.`,
      hint: `List \`network\`, \`dhcp\` and \`firewall\` separately in the fleet file, for example \`{ uci: ${folder}/network }\`.`,
    };
  }),
  unknownFile: unmodelled.located("unknown-file", (file: string) => ({
    source: startOf(file),
    message: `\`${file}\` has no \`network\`, \`dhcp\` or \`firewall\` configuration.`,
    hint: "List only `network`, `dhcp` and `firewall` in the fleet file. Other files in /etc/config are not supported.",
  })),
  /** A value that is not what its option needs. */
  badValue: error.located(
    "bad-value",
    (section: UciSection, option: string, value: UciValue, expected: string) => ({
      source: value.source,
      message: `Expected ${expected} for \`${option}\` in \`${labelOf(section)}\`, found \`${value.text}\`.`,
      hint: "Use a literal value. If the file is a template, render it first.",
    }),
  ),
  failsInterface: (issue: Issue): Issue => ({
    ...issue,
    message: `${issue.message} netifd gives this interface no address or route.`,
  }),
  unusedWifi: warning("no-device", (name: string, wireless: string) => ({
    message: `Interface \`${name}\` stays down, because it has no device here or in \`${wireless}\`.`,
    hint: "Add a device, or remove the interface.",
  })),
  emptyBridge: warning("empty-bridge", (name: string, wireless: string) => ({
    message: `netifd does not create the bridge \`${name}\`, because it has no port here or in \`${wireless}\`.`,
    hint: "Add a port, or set `option bridge_empty '1'`.",
  })),
  missingOption: warning.located(
    "missing-option",
    (section: UciSection, option: string, severity: Severity = "warning") => ({
      severity,
      source: section.source,
      message: `\`${labelOf(section)}\` is missing \`${option}\`, so the section has no effect.`,
      hint: `Add \`option ${option}\`, or remove the section.`,
    }),
  ),
  ignoredValue: warning.located(
    "bad-value",
    (section: UciSection, option: string, value: UciValue, expected: string) => ({
      source: value.source,
      message: `Expected ${expected} for \`${option}\` in \`${labelOf(section)}\`, found \`${value.text}\`. netifd ignores it.`,
      hint: "Fix the value, or remove the option.",
    }),
  ),
  ignoredList: warning("ignored-list", (section: UciSection, option: string) => ({
    message: `netifd ignores \`list ${option}\` in \`${labelOf(section)}\`, because it expects one value.`,
    hint: `Write \`option ${option}\`.`,
  })),
  takenPort: warning("taken-port", (port: string, first: string, second: string) => ({
    message: `\`${port}\` does not join \`${second}\`, because it is already a port of \`${first}\`.`,
    hint: "Remove it from one of them.",
  })),
  unknownSection: warning.located("unknown-section", (section: UciSection) => ({
    source: section.source,
    message: `Unknown section type \`${section.type}\`. netifd ignores it.`,
    hint: "Check the spelling. If other software reads this section, its effect is not modelled.",
  })),
  unknownOption: warning(
    "unknown-option",
    (section: UciSection, { name, meant }: { name: string; meant: string | null }, program: string) => ({
      message: `Unknown option \`${name}\` in \`${labelOf(section)}\`. ${program} ignores it.`,
      hint: meant === null ? "Check the spelling." : `Did you mean \`${meant}\`?`,
    }),
  ),
  unmodelledOption: unmodelled.located(
    "unmodelled-option",
    (section: UciSection, option: string, value: UciValue) => ({
      source: value.source,
      message: `The option \`${option}\` (\`${value.text}\`) in \`${labelOf(section)}\` is not modelled.`,
      hint: "Its effect on the network is unknown. Check it on the host.",
    }),
  ),
  /** `facts` are what the section says, for the reader of the report. */
  notAtBoot: warning.located("not-at-boot", (section: UciSection, why: UciValue, facts: string) => ({
    source: why.source,
    message: `\`${labelOf(section)}\` (${facts}) does not come up at boot because of \`${why.text}\`.`,
    hint: "If this is not intended, remove the option.",
  })),
  badDevice: unmodelled.located("bad-device", (section: UciSection, device: UciValue) => ({
    source: device.source,
    message: `\`${device.text}\` in \`${labelOf(section)}\` is not a valid Linux interface name.`,
    hint: "If the interface is created at run time, run `pointsman collect` to read the live state.",
  })),
  deviceNesting: error("device-nesting", (device: string) => ({
    message: `\`${device}\` is stacked on itself, or nested more than eight levels deep.`,
    hint: "Check `ports` and `ifname` in the device sections.",
  })),
  deviceType: unmodelled("device-type", (device: string, type: string) => ({
    message: `The device \`${device}\` has type \`${type}\`, which is not modelled.`,
    hint: "Results for its traffic are unknown. Test it on the host.",
  })),
  unusedDevice: warning("unused-device", (device: string, facts: string) => ({
    message: `No interface uses the device \`${device}\` (${facts}), so netifd does not create it.`,
    hint: "Remove the device section, or add an interface that uses it.",
  })),
  bridgeFlag: warning.located("bridge-flag", (section: UciSection, type: UciValue, device: string) => ({
    source: type.source,
    message: `\`type\` \`bridge\` in \`${labelOf(section)}\` has no effect together with \`device\`. netifd uses \`${device}\` directly.`,
    hint: "Move the bridge and its ports to a `config device` section.",
  })),
  ignoredSetting: warning.located(
    "ignored-setting",
    (section: UciSection, setting: { readonly option: string; readonly source: Source }, device: string) => ({
      source: setting.source,
      message: `netifd ignores \`${setting.option}\` in \`${labelOf(section)}\`. It belongs in the device section for \`${device}\`.`,
      hint: "Move it to the device section, or remove it.",
    }),
  ),
  bridgeVlan: warning.located("bridge-vlan", (section: UciSection, facts: string) => ({
    source: section.source,
    message: `netifd ignores this \`bridge-vlan\` section (${facts}). It needs a \`device\` and a \`vlan\` from 1 to 4094.`,
    hint: "Set both options, or remove the section.",
  })),
  staleAddress: warning.located(
    "stale-address",
    (section: UciSection, address: UciValue, protocol: string) => ({
      source: address.source,
      message: `The \`ipaddr\` \`${address.text}\` in \`${labelOf(section)}\` is not assigned, because \`proto\` is \`${protocol}\` instead of \`static\`.`,
      hint: "Remove the unused option.",
    }),
  ),
  noAddress: warning.located("no-address", (section: UciSection, facts: string) => ({
    source: section.source,
    message: `The static interface \`${labelOf(section)}\` (${facts}) has no \`ipaddr\`, so it comes up without an address.`,
    hint: "Add `ipaddr`, or set `proto` to `none`.",
  })),
  routeInterface: warning.located("route-interface", (section: UciSection, found: string, facts: string) => ({
    source: section.source,
    message: `netifd ignores \`${labelOf(section)}\` (${facts}), because its interface ${found}.`,
    hint: "Use an interface that is defined in this file and has a device.",
  })),
  sameDefault: warning("same-default-route", (first: string, second: string) => ({
    message: `\`${first}\` and \`${second}\` have default routes with the same metric. netifd replaces the first with the second.`,
    hint: "Set a different `metric` on each interface.",
  })),
  dhcpRange: warning.located("dhcp-range", (section: UciSection, interfaceName: string, facts: string) => ({
    source: section.source,
    message: `Cannot determine the DHCP range of \`${labelOf(section)}\` (${facts}). No static address for \`${interfaceName}\` was found in the \`network\` file next to this one.`,
    hint: "Add the `network` file to the config directory, or check manually that no host has an address in the range.",
  })),
  badRange: warning("bad-value", (section: UciSection, facts: string) => ({
    message: `The DHCP range of \`${labelOf(section)}\` (${facts}) does not fit in the interface's subnet and is ignored.`,
    hint: "Fix `start` and `limit`.",
  })),
  unknownZone: warning.located("unknown-zone", (section: UciSection, zone: string) => ({
    source: section.source,
    message: `\`${zone.slice(0, 80)}\` is not an IPv4 zone, so this \`${section.type}\` section has no effect on IPv4.`,
    hint: "Fix the zone name, or remove the section.",
  })),

  // What depends on more than the file: run time, the version of OpenWrt, the wiring.
  /** A tunnel, or Wi-Fi: the link itself makes its packets unknown. */
  unfollowedLink: unmodelled.located("link", (section: UciSection, link: string, kind: string) => ({
    source: section.source,
    message: `\`${labelOf(section)}\` uses the \`${kind}\` interface \`${link}\`, whose remote end is not described in this file.`,
    hint: "Results are unknown only for traffic that leaves through this interface.",
    concerns: "route",
  })),
  /** The rules that model relayd make its packets unknown. */
  relay: unmodelled.located("relay", (section: UciSection) => ({
    source: section.source,
    message: `\`${labelOf(section)}\` uses relayd, which is not modelled. It learns at run time which hosts are on each side.`,
    hint: "Results are unknown only for traffic that it may relay.",
    concerns: "rule",
  })),
  /** The rule is added with an action that is not modelled. */
  rule: unmodelled.located("rule", (section: UciSection, what: string) => ({
    source: section.source,
    message: `The rule \`${labelOf(section)}\` has an unknown selector, action or table: \`${what}\`.`,
    hint: "Results for traffic that may match this rule are unknown. If it uses a table name, add /etc/iproute2/rt_tables to the config directory.",
    concerns: "rule",
  })),
  /** A rule that waits for an interface. */
  ruleInterface: warning.located("rule-interface", (section: UciSection, name: UciValue) => ({
    source: name.source,
    message: `netifd ignores the rule \`${labelOf(section)}\`, because the interface \`${name.text}\` does not come up.`,
    hint: "Check the name, unless the interface is disabled on purpose.",
  })),
  /** A table whose number is in a file missing from the config directory. */
  tableName: unmodelled.located("table-name", (section: UciSection, name: UciValue) => ({
    source: name.source,
    message: `Unknown routing table \`${name.text}\` in \`${labelOf(section)}\`.`,
    hint: "Add /etc/iproute2/rt_tables to the config directory, or use the table number.",
  })),
  /** A route whose effect depends on the version, which is not given. */
  routeVersion: unmodelled.located("route-version", (section: UciSection, facts: string) => ({
    source: section.source,
    message: `\`${labelOf(section)}\` (${facts}) has no \`interface\`. OpenWrt 24.10 installs such a route, but 22.03 does not.`,
    hint: "Add `option interface`, or set `versions: { openwrt: ... }` for this host in the fleet file.",
  })),
  /** A firewall script that may or may not run depending on the version, which is not given. */
  scriptVersion: unmodelled("script-version", (path: string) => ({
    message: `\`${path}\` is included without \`fw4_compatible\`, so its commands only run on OpenWrt before 22.03.`,
    hint: "Set `versions: { openwrt: ... }` for this host in the fleet file.",
    concerns: "packet-filter",
  })),
  /** A word that the host's netifd does not know yet. */
  newerSyntax: warning("newer-syntax", (section: UciSection, option: string) => ({
    message: `\`${option}\` in \`${labelOf(section)}\` requires OpenWrt 21.02. The host's older netifd ignores it.`,
    hint: `${option === "disabled" ? "Remove the section" : "Use `ifname`"}, or fix \`versions\` in the fleet file.`,
  })),
  /** A route that the kernel refuses from an old netifd. */
  hostBits: warning("host-bits", (section: UciSection, target: string) => ({
    message: `The \`target\` \`${target}\` in \`${labelOf(section)}\` has host bits set. OpenWrt before 21.02 does not install this route.`,
    hint: "Use the network address, or fix `versions` in the fleet file.",
  })),
  /** A link with a static address whose cable only the fleet can name. */
  macvlan: unmodelled.located("macvlan", (section: UciSection, link: string) => ({
    source: section.source,
    message: `\`${link}\` (in \`${labelOf(section)}\`) is not in any segment. Pointsman cannot infer what a macvlan or veth is connected to.`,
    hint: `Add \`${link}\` to the ports of its segment in the fleet file.`,
  })),
  sharedPort: unmodelled("shared-port", (port: string, listed: string, other: string) => ({
    message: `\`${port}\` is a port of both \`${listed}\` and \`${other}\`, so \`${listed}\` may lose its cable.`,
    hint: `Remove it from one of them. Or, in the fleet file, list the port with the cable instead of \`${listed}\`.`,
  })),
  /** A wired link that only /etc/config/wireless places. */
  unplacedWifi: unmodelled("wifi-port", (link: string) => ({
    message: `\`${link}\` is in the fleet file, but no interface in this file uses it. Pointsman does not take ports from /etc/config/wireless.`,
    hint: "In the fleet file, list its bridge instead, or `wifi-NAME` for an interface without a device.",
  })),
  /** A wired jack whose path to the CPU is not in the file. */
  switchPort: unmodelled("switch-vlan", (id: number) => ({
    message: `Cannot map switch VLAN ${id} to a single interface such as \`eth0.${id}\`. The mapping depends on the board.`,
    hint: "In the fleet file, list the interface (such as `eth1` or `br-lan`) instead of the switch port.",
  })),
  /** Reports which jack a wired CPU port represents. */
  switchAssumed: warning(
    "switch-jack",
    ({ link, id, jack }: { readonly link: string; readonly id: number; readonly jack: string }) => ({
      message: `The fleet file lists \`${link}\` instead of a port of the built-in switch. Assuming a port with VLAN ${id} untagged and all other VLANs tagged.`,
      hint: `In the fleet file, list a switch port such as \`${jack}\`, or \`${link}.${id}\`.`,
    }),
  ),
} as const;
