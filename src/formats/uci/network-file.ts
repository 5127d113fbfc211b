import { newDraft, wordSet } from "#formats/reading/index.js";
import { type ConfigurationTree, type Issue, isAtLeast } from "#model/index.js";
import { parseIPv4 } from "#model/ip/index.js";
import { readNetwork } from "./addresses.js";
import { isTrue, optionValue, type UciDocument, type UciSection, type UciValue } from "./document.js";
import { say } from "./messages.js";
import { protocolOf } from "./protocols.js";

/**
 * /etc/config/network as the host's netifd interprets it: an `alias` is an interface on top of another, and before OpenWrt 21.02 the
 * newer syntax is ignored. If the version is unknown, it is inferred from the file's syntax.
 */
export function asNetifdReads(document: UciDocument, { host }: ConfigurationTree): UciDocument {
  const issues: Issue[] = [...document.issues];
  const isOld = isAtLeast(host, "openwrt", "21.02") === false;
  const sections = document.sections.flatMap((written) => {
    const section = withoutIgnored(written, issues);
    if (section.type === "alias") return asInterface(section);
    const hostBits = isOld ? findHostBits(section) : null;
    if (hostBits !== null) {
      issues.push(say.hostBits(hostBits.source, section, hostBits.text));
      return [];
    }
    const word = isOld ? newerWord(section) : null;
    const value = word === null ? null : optionValue(section, word);
    if (word === null || value === null) return section;
    issues.push(say.newerSyntax(value.source, section, word));
    if (section.type === "bridge-vlan") return [];
    return { ...section, options: section.options.filter(({ name }) => name !== word) };
  });
  return { ...document, sections, issues };
}

const TYPED_SECTIONS = wordSet("interface alias device route route6 rule rule6 neighbor neighbor6");
const BOOLEANS = wordSet(
  "auto defaultroute disabled enabled invert ip6deprecated isolate onlink proxy vlan_filtering",
);
const SINGLE_VALUES =
  wordSet(`action broadcast dest device gateway in interface ip4table ip6assign ip6gw ip6hint ip6table lookup mac
  macaddr mark metric mtu name netmask out priority proto ptpaddr source src table target type vid`);

/** libuci drops a list where netifd wants one value, and a boolean that it cannot read (blob.c). */
function withoutIgnored(section: UciSection, issues: Issue[]): UciSection {
  if (!TYPED_SECTIONS.has(section.type)) return section;
  const options = section.options.filter(({ name, isList, values: [value], source }) => {
    if (isList && (SINGLE_VALUES.has(name) || BOOLEANS.has(name)))
      issues.push(say.ignoredList(source, section, name));
    else if (BOOLEANS.has(name) && value !== undefined && !/^(?:0|1|false|true)$/.test(value.text))
      issues.push(say.ignoredValue(section, name, value, "0 or 1"));
    else return true;
    return false;
  });
  return options.length === section.options.length ? section : { ...section, options };
}

function asInterface(section: UciSection): UciSection {
  const parent = optionValue(section, "interface");
  const source = parent?.source ?? section.source;
  const device = {
    name: "device",
    isList: false,
    values: [{ text: `@${parent?.text ?? ""}`, source }],
    source,
  };
  const options = section.options.filter(({ name }) => !["interface", "device", "type"].includes(name));
  return {
    ...section,
    type: "interface",
    name: section.name ?? `alias${source.line}`,
    options: [device, ...options],
  };
}

/** The netifd of 19.07 (753c351, interface_ip_add_route) hands a target on as it is written, and the kernel refuses one with host bits. */
function findHostBits(section: UciSection): UciValue | null {
  const target = section.type === "route" ? optionValue(section, "target") : null;
  const network = target === null ? null : readNetwork(section, "target", newDraft([]));
  return network === null || network.address === parseIPv4(target?.text.split("/")[0] ?? "") ? null : target;
}

/** The `device` of a modem is its terminal, in every version. */
function newerWord(section: UciSection): string | null {
  if (section.type === "bridge-vlan") return "vlan";
  if (section.type === "device") return "ports";
  if (section.type === "route") return isTrue(section, "disabled") ? "disabled" : null;
  const { name, prefix } = protocolOf(section);
  return section.type === "interface" && (prefix === null || name === "pppoe") ? "device" : null;
}
