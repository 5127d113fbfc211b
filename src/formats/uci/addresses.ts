import { type ConfigurationDraft, parseLength, parseUnsigned } from "#formats/reading/index.js";
import type { Source } from "#model/index.js";
import {
  broadcastOf,
  type Cidr,
  formatPrefix,
  type Ip,
  LIMITED_BROADCAST,
  type Prefix,
  parseIPv4,
  prefix,
} from "#model/ip/index.js";
import { describeOptions, optionValue, optionValues, type UciSection } from "./document.js";
import { say } from "./messages.js";

/** One IPv4 address of an interface. */
export interface InterfaceAddress {
  readonly ip: Ip;
  readonly length: number;
  readonly broadcast: Ip;
  readonly peer: Ip | null;
  readonly source: Source;
}

/** Reads the addresses of one option, each once; a bare one takes `netmask`, and without that it is a /32 (netifd's proto.c). */
export function readAddresses(
  section: UciSection,
  option: string,
  draft: ConfigurationDraft,
): readonly InterfaceAddress[] {
  const netmask = readNetmask(section, draft);
  const broadcast = readIPv4(section, "broadcast", draft);
  const peer = readIPv4(section, "ptpaddr", draft);
  const found = new Map<string, InterfaceAddress>();
  for (const value of optionValues(section, option)) {
    if (isIPv6(value.text)) continue;
    const parsed = parseAddress(value.text, netmask);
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

/** Reads an option that is one IPv4 address. */
export const readIPv4 = optionReader("an IPv4 address", parseIPv4);

/** Reads an option that is a whole number of 32 bits. */
export const readNumber = optionReader("a number", parseUnsigned);
const readLength = optionReader("a netmask", parseLength);

/** Reads `target` with or without length, else with `netmask`; host bits are cleared, as netifd does. */
export function readNetwork(section: UciSection, option: string, draft: ConfigurationDraft): Prefix | null {
  const value = optionValue(section, option);
  if (value === null) return null;
  const isBare = parseIPv4(value.text) !== null;
  const parsed = parseAddress(value.text, isBare ? readNetmask(section, draft) : null);
  if (parsed === null && !isBare) draft.issues.push(say.badValue(section, option, value, "an IPv4 network"));
  return parsed === null ? null : prefix(parsed.address, parsed.length);
}

/** Whether the text can only be meant as an IPv6 address. */
export function isIPv6(text: string): boolean {
  return text.includes(":");
}

/** What the address options of a section say, as text for a report. */
export function addressFacts(section: UciSection): string {
  const options = ["ipaddr", "addresses", "netmask", "gateway", "device", "ifname", "metric", "ip6addr"];
  return describeOptions(section, options) || "no address settings";
}

/** Reports an issue and returns null if `netmask` is set but invalid. */
function readNetmask(section: UciSection, draft: ConfigurationDraft): number | null {
  return optionValue(section, "netmask") === null ? 32 : readLength(section, "netmask", draft);
}

/** A bare address uses `netmask`; returns null if that is null, or if the text is not an address. */
function parseAddress(text: string, netmask: number | null): Cidr | null {
  const [ip = "", mask, more] = text.split("/", 3);
  const address = parseIPv4(ip);
  const length = mask === undefined ? netmask : parseLength(mask);
  return address === null || length === null || more !== undefined ? null : { address, length };
}

/** netifd's interface-ip.c, interface_update_proto_addr: /31 and /32 get 255.255.255.255. */
function defaultBroadcast(ip: Ip, length: number): Ip {
  return length >= 31 ? LIMITED_BROADCAST : broadcastOf(ip, length);
}
