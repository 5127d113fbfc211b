import {
  type ConfigurationDraft,
  onlyIn,
  parseIpOf,
  parseLength,
  parseUnsigned,
} from "#formats/reading/index.js";
import { distinctBy, type Source } from "#model/index.js";
import {
  broadcastOf,
  type Cidr,
  type Family,
  formatPrefix,
  IPV4,
  IPV6,
  type Ip,
  LIMITED_BROADCAST,
  type Prefix,
  parseIPv4,
  parseIp,
  prefix,
} from "#model/ip/index.js";
import { describeOptions, isTrue, optionValue, optionValues, type UciSection } from "./document.js";
import { familyOfSection } from "./draft.js";
import { say } from "./messages.js";

/** One address of an interface. */
export interface InterfaceAddress {
  readonly ip: Ip;
  readonly length: number;
  readonly broadcast: Ip | null;
  readonly isDeprecated?: true;
  readonly peer: Ip | null;
  readonly source: Source;
}

/** Reads the IPv4 addresses of one option, each once; a bare one takes `netmask`, and without that it is a /32 (netifd's proto.c). */
export function readAddresses(
  section: UciSection,
  option: string,
  draft: ConfigurationDraft,
): readonly InterfaceAddress[] {
  const netmask = readNetmask(section, draft);
  const broadcast = readIp(section, "broadcast", draft);
  const peer = readIp(section, "ptpaddr", draft);
  const found = new Map<string, InterfaceAddress>();
  for (const value of optionValues(section, option)) {
    if (isIPv6(value.text)) continue;
    const parsed = parseAddress(value.text, netmask, IPV4);
    if (parsed === null) {
      if (parseIPv4(value.text) === null)
        draft.issues.push(say.badValue(section, option, value, "an IPv4 address"));
      continue;
    }
    const { address: ip, length } = parsed;
    const key = formatPrefix(parsed);
    const address = {
      ip,
      length,
      broadcast: broadcast ?? defaultBroadcast(ip, length),
      peer,
      source: value.source,
    };
    if (!found.has(key)) found.set(key, address);
  }
  return [...found.values()];
}

/** A reader for one kind of option; it returns null if the option is unset, or is not as `expected`, which is reported. */
export function optionReader<T>(
  expected: string,
  parse: (text: string) => T | null,
): (section: UciSection, option: string, draft: ConfigurationDraft) => T | null {
  return (section, option, draft) => {
    const value = optionValue(section, option);
    const parsed = value === null ? null : parse(value.text);
    if (value !== null && parsed === null) draft.issues.push(say.badValue(section, option, value, expected));
    return parsed;
  };
}

/** Reads an option that is one address. */
export function readIp(
  section: UciSection,
  option: string,
  draft: ConfigurationDraft,
  family = familyOfSection(section),
): Ip | null {
  return optionReader(`an ${family.name} address`, onlyIn(family, parseIp))(section, option, draft);
}

/** Reads the IPv6 addresses or prefixes of one option. WireGuard has both families in `addresses`. */
export function readIpv6Addresses(
  section: UciSection,
  option: string,
  draft: ConfigurationDraft,
): readonly InterfaceAddress[] {
  const isDeprecated = isTrue(section, "ip6deprecated");
  const found = optionValues(section, option).flatMap((value) => {
    const cidr = parseAddress(value.text, IPV6.bits, IPV6);
    if (cidr !== null)
      return {
        ip: cidr.address,
        length: cidr.length,
        broadcast: null,
        peer: null,
        ...(isDeprecated && { isDeprecated }),
        source: value.source,
      };
    if (option !== "addresses") draft.issues.push(say.badValue(section, option, value, "an IPv6 address"));
    return [];
  });
  return distinctBy(found, ({ ip }) => ip);
}

/** Reads an option that is a whole number of 32 bits. */
export const readNumber = optionReader("a number", parseUnsigned);

/** Reads `target` with or without length, else with `netmask`; host bits are cleared, as netifd does. */
export function readNetwork(section: UciSection, option: string, draft: ConfigurationDraft): Prefix | null {
  const value = optionValue(section, option);
  if (value === null) return null;
  const family = familyOfSection(section);
  const isBare = parseIpOf(family, value.text) !== null;
  const parsed = parseAddress(value.text, isBare ? readNetmask(section, draft) : null, family);
  if (parsed === null && !isBare)
    draft.issues.push(say.badValue(section, option, value, `an ${family.name} network`));
  return parsed === null ? null : prefix(parsed.address, parsed.length);
}

/** Whether the text can only be meant as an IPv6 address. */
function isIPv6(text: string): boolean {
  return text.includes(":");
}

/** What the address options of a section say, as text for a report. */
export function addressFacts(section: UciSection): string {
  const options = ["ipaddr", "addresses", "netmask", "gateway", "device", "ifname", "metric", "ip6addr"];
  return describeOptions(section, options) || "no address settings";
}

/** Reports an issue and returns null if `netmask` is set but invalid. */
function readNetmask(section: UciSection, draft: ConfigurationDraft): number | null {
  const family = familyOfSection(section);
  const readLength = optionReader("a netmask", (text) => parseLength(text, family));
  return optionValue(section, "netmask") === null ? family.bits : readLength(section, "netmask", draft);
}

/** A bare address uses `netmask`; returns null if that is null, or if the text is not an address. */
function parseAddress(text: string, netmask: number | null, family: Family): Cidr | null {
  const [ip = "", mask, more] = text.split("/", 3);
  const address = parseIpOf(family, ip);
  const length = mask === undefined ? netmask : parseLength(mask, family);
  return address === null || length === null || more !== undefined ? null : { address, length };
}

/** netifd's interface-ip.c, interface_update_proto_addr: /31 and /32 get 255.255.255.255. */
function defaultBroadcast(ip: Ip, length: number): Ip {
  return length >= 31 ? LIMITED_BROADCAST : broadcastOf(ip, length);
}
