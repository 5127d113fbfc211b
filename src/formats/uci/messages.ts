import { issueBuilder, startOf } from "#formats/reading/index.js";
import type { Issue, Severity, Source } from "#model/index.js";
import type { UciSection, UciValue } from "./document.js";
import { labelOf } from "./document.js";

const issue = issueBuilder("uci");

export function syntaxIssue(source: Source, expected: string, found: string): Issue {
  return issue("error", "syntax", source, [
    `Expected ${expected}, found ${found}; the line is left out.`,
    "Correct the line: netifd passes over it, and `uci` refuses the whole file.",
  ]);
}

export function tooManyIssue(source: Source, more: number): Issue {
  return issue("error", "syntax", source, [
    `Expected a UCI file, found ${more} more lines like the ones above; the last is here.`,
    "Check that the path names the right file.",
  ]);
}

export function markIssue(source: Source): Issue {
  return issue("warning", "byte-order-mark", source, [
    "Expected a file without a byte order mark, found one on a line without a command; netifd passes over that line.",
    "Save the file without the mark: `uci` refuses it.",
  ]);
}

export function commentInWordIssue(source: Source): Issue {
  return issue("warning", "comment-in-word", source, [
    "Expected quotes around a value with `#`, found a bare one; libuci ends the line there.",
    "Put the value in single quotes if the `#` belongs to it.",
  ]);
}

export function missingFileIssue(file: string): Issue {
  return issue("error", "no-such-file", startOf(file), [
    `Expected a UCI file, found none at \`${file}\`.`,
    "Correct the path in the fleet file, or add the file to the configuration tree.",
  ]);
}

export function folderIssue(path: string): Issue {
  const folder = path.replace(/\/$/, "");
  return issue("error", "no-such-file", startOf(path), [
    `Expected a UCI file, found the folder \`${path}\`.`,
    `Give each of its files \`network\`, \`dhcp\` and \`firewall\` an entry in the fleet file: \`{ uci: ${folder}/network }\`.`,
  ]);
}

export function unknownFileIssue(file: string): Issue {
  return issue("unmodelled", "unknown-file", startOf(file), [
    `Expected the sections of \`network\`, \`dhcp\` or \`firewall\`, found none in \`${file}\`.`,
    "Name the files `network`, `dhcp` and `firewall`; other files of /etc/config are not read.",
  ]);
}

/** A value that is not what its option needs. */
export function badValueIssue(section: UciSection, option: string, value: UciValue, expected: string): Issue {
  return issue("error", "bad-value", value.source, [
    `Expected ${expected} as \`${option}\` of \`${labelOf(section)}\`, found \`${value.text}\`; it is left out.`,
    "Write the value out; a template must be filled in before it is read.",
  ]);
}

export function missingOptionIssue(
  section: UciSection,
  option: string,
  severity: Severity = "warning",
): Issue {
  return issue(severity, "missing-option", section.source, [
    `Expected \`${option}\` in \`${labelOf(section)}\`, found none; the section has no effect.`,
    `Add \`option ${option}\`, or remove the section.`,
  ]);
}

export function ignoredValueIssue(
  section: UciSection,
  option: string,
  value: UciValue,
  expected: string,
): Issue {
  return issue("warning", "bad-value", value.source, [
    `Expected ${expected} as \`${option}\` of \`${labelOf(section)}\`, found \`${value.text}\`; netifd passes over it.`,
    "Correct the value, or remove the option.",
  ]);
}

export function unknownSectionIssue(section: UciSection): Issue {
  return issue("warning", "unknown-section", section.source, [
    `Expected a section type of netifd, found \`${section.type}\`; netifd passes over it.`,
    "Correct the type if it is misspelt. What other software makes of it is not known.",
  ]);
}

export function unknownOptionIssue(section: UciSection, option: string, source: Source): Issue {
  return issue("warning", "unknown-option", source, [
    `Expected an option of netifd in \`${labelOf(section)}\`, found \`${option}\`; netifd passes over it.`,
    "Correct the name if it is misspelt.",
  ]);
}

export function unmodelledOptionIssue(section: UciSection, option: string, value: UciValue): Issue {
  return issue("unmodelled", "unmodelled-option", value.source, [
    `Expected an option of \`${labelOf(section)}\` that is modelled, found \`${option}\` with \`${value.text}\`.`,
    "What it does to the network is not known; check it by hand.",
  ]);
}

/** `facts` are what the section says, for the reader of the report. */
export function notAtBootIssue(section: UciSection, why: UciValue, facts: string): Issue {
  return issue("warning", "not-at-boot", why.source, [
    `Expected \`${labelOf(section)}\` to come up at boot, found \`${why.text}\`: it does not. It says ${facts}.`,
    "Ignore this if you intend it. Otherwise remove the option.",
  ]);
}

export function badDeviceIssue(section: UciSection, device: UciValue): Issue {
  return issue("unmodelled", "bad-device", device.source, [
    `Expected the name of a link in \`${labelOf(section)}\`, found \`${device.text}\`.`,
    "The link it makes at run time is not known; collect it from the live host.",
  ]);
}

export function deviceNestingIssue(device: string, source: Source): Issue {
  return issue("error", "device-nesting", source, [
    `Expected devices that end in a physical one, found \`${device}\` inside itself or more than eight deep.`,
    "Correct `ports` and `ifname` of the device sections.",
  ]);
}

export function deviceTypeIssue(source: Source, device: string, type: string): Issue {
  return issue("unmodelled", "device-type", source, [
    `Expected a device type that is modelled for \`${device}\`, found \`${type}\`.`,
    "Its traffic is unknown to the checks; verify it by hand.",
  ]);
}

export function unusedDeviceIssue(source: Source, device: string, facts: string): Issue {
  return issue("warning", "unused-device", source, [
    `Expected an interface on \`${device}\` (${facts}), found none; netifd does not make it.`,
    "Remove the device section, or add an interface that uses it.",
  ]);
}

export function bridgeFlagIssue(section: UciSection, type: UciValue, device: string): Issue {
  return issue("warning", "bridge-flag", type.source, [
    `Expected \`type\` \`bridge\` in a device section, found it beside \`device\` \`${device}\` in \`${labelOf(section)}\`; the device is used as it is.`,
    "Move the bridge and its ports to a `config device` section.",
  ]);
}

export function ignoredSettingIssue(
  section: UciSection,
  setting: { readonly option: string; readonly source: Source },
  device: string,
): Issue {
  return issue("warning", "ignored-setting", setting.source, [
    `Expected \`${setting.option}\` of \`${device}\` in its device section, found it in \`${labelOf(section)}\`; netifd passes over it.`,
    "Move it to the device section, or remove it.",
  ]);
}

export function bridgeVlanIssue(section: UciSection, facts: string): Issue {
  return issue("warning", "bridge-vlan", section.source, [
    `Expected \`device\` and a \`vlan\` of 1 to 4094 in a \`bridge-vlan\` section, found ${facts}; netifd leaves it out.`,
    "Give it both, or remove the section.",
  ]);
}

export function staleAddressIssue(section: UciSection, address: UciValue, protocol: string): Issue {
  return issue("warning", "stale-address", address.source, [
    `Expected \`ipaddr\` with \`proto\` \`static\`, found \`${address.text}\` under \`${protocol}\` in \`${labelOf(section)}\`; it is no address of the link.`,
    "Remove the left-over option.",
  ]);
}

export function noAddressIssue(section: UciSection, facts: string): Issue {
  return issue("warning", "no-address", section.source, [
    `Expected \`ipaddr\` in \`${labelOf(section)}\` with \`proto\` \`static\`, found none; it comes up without an address. It says ${facts}.`,
    "Add `ipaddr`, or set `proto` to `none`.",
  ]);
}

export function routeInterfaceIssue(section: UciSection, found: string, facts: string): Issue {
  return issue("warning", "route-interface", section.source, [
    `Expected \`${labelOf(section)}\` (${facts}) on an interface that comes up, found ${found}; netifd leaves it out.`,
    "Name an interface of this file that has a device.",
  ]);
}

export function sameDefaultIssue(source: Source, first: string, second: string): Issue {
  return issue("warning", "same-default-route", source, [
    `Expected default routes of different metrics, found the same one in \`${first}\` and \`${second}\`; netifd replaces the first by the second.`,
    "Give each of the two interfaces its own `metric`.",
  ]);
}

export function dhcpRangeIssue(section: UciSection, interfaceName: string, facts: string): Issue {
  return issue("warning", "dhcp-range", section.source, [
    `Expected a static address of interface \`${interfaceName}\` in the \`network\` file beside this one, found none; \`${labelOf(section)}\` hands out ${facts}.`,
    "Add the `network` file to the tree, or check by hand that no host has an address in the range.",
  ]);
}

export function badRangeIssue(section: UciSection, source: Source, facts: string): Issue {
  return issue("warning", "bad-value", source, [
    `Expected a range inside the network of the interface in \`${labelOf(section)}\`, found ${facts}; it is left out.`,
    "Correct `start` and `limit`.",
  ]);
}

export function unknownZoneIssue(section: UciSection, zone: string): Issue {
  return issue("warning", "unknown-zone", section.source, [
    `Expected a zone of IPv4 in this \`${section.type}\`, found \`${zone.slice(0, 80)}\`: the section does nothing to IPv4.`,
    "Correct the name, or take the section out.",
  ]);
}
