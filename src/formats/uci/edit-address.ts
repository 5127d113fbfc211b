import {
  type AddressWays,
  addEntries,
  bareEntries,
  countingEntry,
  dropEntry,
  entriesOf,
  formatLength,
  lineAt,
  type Old,
  offsetOf,
  type PlacedEntry,
  type Proposal,
  type Proposed,
  replaceAddress,
  replaceAt,
  type SectionEntry,
  setEntry,
  setKeys,
} from "#formats/editing/index.js";
import type { LinkName } from "#model/index.js";
import { type Cidr, formatIp, formatPrefix, IPV4, isIPv6, parseIPv6Cidr } from "#model/ip/index.js";
import type { UciOption } from "./document.js";
import {
  type EditedSection,
  interfacesOf,
  keysFor,
  protoOf,
  rawWord,
  type Sections,
} from "./edit-section.js";

/** An address is a word of `ipaddr` or `ip6addr`. */
export const ADDRESS_WAYS: AddressWays<Sections, PlacedEntry<EditedSection>> = { add, drop, replace };

type OldAddress = Old<PlacedEntry<EditedSection>, Cidr>;

function add(sections: Sections, link: LinkName, address: Cidr): Proposed {
  const interfaces = interfacesOf(sections, link);
  const section =
    interfaces.find((one) => protoOf(one) === "static") ?? interfaces.find((one) => protoOf(one) === "none");
  if (section === undefined) {
    const [other] = interfaces;
    const what = other === undefined ? "no interface" : `\`proto\` \`${protoOf(other)}\``;
    return { found: `${what} on \`${link}\``, source: other?.source ?? null };
  }
  const statics = setKeys(section, { proto: "static" });
  const [key, text] = [keysFor(address.address).address, formatPrefix(address)];
  const others = entriesOf(section, key);
  const inLine = [...statics, ...addEntries(section, { [key]: text }, others)];
  const last = others.at(-1);
  if (last === undefined) return [inLine];
  const appended = rewriteRaw(last, (raw) => raw.replace(/^(['"])(.*)\1$/, `$1$2 ${text}$1`));
  return [
    [...inLine, ...(addressOption(section, key)?.isList ? [] : keywordToList(last))],
    [...statics, ...appended],
  ];
}

/** libuci appends a `list` line to a preceding `option`; two `list` lines make that explicit. */
function keywordToList({ file, source }: SectionEntry): Proposal {
  const [, indent = "", before] = /^(\s*)(option|o)\s/.exec(lineAt(file.text, source.line)?.text ?? "") ?? [];
  const place = { ...source, column: indent.length + 1 };
  return before === undefined
    ? []
    : replaceAt(file.text, place, { before, after: before === "o" ? "l" : "list" });
}

function drop(old: OldAddress): Proposed {
  const { section } = old;
  const entry = wordOf(old);
  if (entry === undefined) return [];
  const isWhole = addressOption(section, entry.key)?.values.some(({ text }) => text === entry.value);
  const taken = isWhole ? dropEntry(entry) : takeWord(entry);
  if (taken.length === 0) return [];
  if (isIPv6(old.from.address)) return [taken, [...taken, ...setKeys(section, { proto: "none" })]];
  if (entriesOf(section, "ipaddr").length > 1) {
    const bare = bareEntries(section, "ipaddr", IPV4);
    const isLastBare = bare.length === 1 && bare.includes(entry);
    return isLastBare ? [[...taken, ...setKeys(section, { netmask: null })], taken] : [taken];
  }
  const all = [...taken, ...setKeys(section, { netmask: null, broadcast: null })];
  const hasIpv6 = entriesOf(section, "ip6addr", "ip6assign", "ip6prefix").length > 0;
  return hasIpv6 ? [all] : [[...all, ...setKeys(section, { proto: "none" })], all];
}

/** Removes one of several words from a value, with the space before or after it. */
export function takeWord(entry: SectionEntry): Proposal {
  const word = entry.value.replace(/[^\w/:-]/g, "\\$&");
  const withBlank = new RegExp(`[ \\t]+${word}(?=[\\s'"]|$)|(?<=^['"]?)${word}[ \\t]+`);
  return rewriteRaw(entry, (raw) => raw.replace(withBlank, ""));
}

/** `10.0.0.1/255.255.255.0` keeps its form. */
function replace(old: OldAddress, to: Cidr): Proposed {
  const entry = wordOf(old);
  if (entry === undefined) return [];
  if (isIPv6(to.address)) return [setEntry(entry, formatPrefix(to))];
  const withLength = `${formatIp(to.address)}/${formatLength(to.length, entry.value.split("/")[1] ?? "")}`;
  return [replaceAddress({ ...old, entry }, to, { withLength, isMaskRead: false })];
}

/** The word that contains the address: all words of a value share one location. */
function wordOf({ section, from }: OldAddress): SectionEntry | undefined {
  if (isIPv6(from.address))
    return entriesOf(section, "ip6addr").find(({ value }) => parseIPv6Cidr(value)?.address === from.address);
  const netmask = countingEntry(section, "netmask")?.value ?? "32";
  const ip = formatIp(from.address);
  const fits = new Set([formatPrefix(from), `${ip}/${formatLength(from.length, ".")}`]);
  if (formatLength(from.length, netmask) === netmask) fits.add(ip);
  return entriesOf(section, "ipaddr").find(({ value }) => fits.has(value));
}

function addressOption({ parsed }: EditedSection, key: string): UciOption | undefined {
  return parsed.options.find(({ name }) => name === key);
}

/** Changes a whole value as it is written, with its quotes. */
export function rewriteRaw({ file, source }: SectionEntry, rewrite: (raw: string) => string): Proposal {
  const before = rawWord(file.text, offsetOf(file.text, source) ?? 0);
  const after = rewrite(before);
  return after === before ? [] : replaceAt(file.text, source, { before, after });
}
