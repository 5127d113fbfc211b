import { isHarmlessSection, SECTION_NAMES } from "#formats/networkd/index.js";
import { parseUnitFile, type UnitEntry, type UnitFile, type UnitSection } from "#formats/systemd/index.js";
import type { Source } from "#model/index.js";
import {
  child,
  children,
  items,
  type NixFact,
  oneOrMore,
  optionOf,
  readText,
  report,
  withoutReports,
} from "./fact.js";
import { say } from "./messages.js";

/** Keys of `[Network]` that have an option of their own, which is named like them. */
const SHORT_KEYS =
  "DHCP Address Gateway DNS Domains Bridge Bond VRF VLAN MACVLAN MACVTAP VXLAN Tunnel Xfrm".split(" ");
/** Options that produce no section, or only configure clocks. */
const PASSED_OVER = ["enable", "extraConfig", "description", "ntp"];
/** The sections that NixOS writes first, in its order. */
const FIRST = ["Match", "NetDev", "Link", "Network", "Address", "RoutingPolicyRule", "Route"];
/** Dropping one value from these sections would give a different route or rule. */
const ALL_OR_NOTHING = ["Route", "RoutingPolicyRule"];
/** Keys whose values may stay unknown. */
const NOT_OF_ROUTING = /^(?:Description|DNS|Domains|NTP|Endpoint|(?:Private|Public|Preshared)Key(?:File)?)$/;
/** The placeholder key for values that the modules do not provide, until the sections are complete. */
const GAP = "?";

/**
 * The sections of one unit as nixos/lib/systemd-network-units.nix writes them, each value with its place in the module. Values that are
 * not known are reported and left out.
 *
 * @param main the section that is written even where it is empty.
 */
export function renderSections(
  fact: NixFact,
  main: string,
): { readonly unit: UnitFile; readonly hasGaps: boolean } {
  const options = children(fact).filter(([option]) => !PASSED_OVER.includes(option));
  const ofOptions = [
    ...options.flatMap(([option, value]) => (shortKey(option) ? [] : optionSections(option, value))),
    { name: main, source: fact.source, entries: options.flatMap(shortEntries) },
  ].sort((a, b) => rankOf(a) - rankOf(b));
  const { sections, malformed } = appendText(ofOptions, child(fact, "extraConfig"));
  const known = sections
    .filter((section) => !(hasGap(section) && ALL_OR_NOTHING.includes(section.name)))
    .map((section) => ({ ...section, entries: section.entries.filter(({ key }) => key !== GAP) }));
  return { unit: { sections: known, malformed }, hasGaps: sections.some(hasGap) };
}

function shortKey(option: string): string | undefined {
  return SHORT_KEYS.find((key) => key.toLowerCase() === option.toLowerCase());
}

function shortEntries([option, value]: readonly [string, NixFact]): readonly UnitEntry[] {
  const key = shortKey(option);
  return key === undefined ? [] : keyEntries(key, value);
}

function rankOf({ name }: UnitSection): number {
  return FIRST.includes(name) ? FIRST.indexOf(name) : FIRST.length;
}

function hasGap({ entries }: UnitSection): boolean {
  return entries.some(({ key }) => key === GAP);
}

/** `dhcpV4Config` is one `[DHCPv4]`; `routes` is a `[Route]` for each item, which older releases wrap in `routeConfig`. */
function optionSections(option: string, given: NixFact): readonly UnitSection[] {
  if (option === "name") return [{ name: "Match", source: given.source, entries: entriesOf("Name", given) }];
  const stem = option.replace(/Config|(?<=ss|x)es$|s$/, "");
  const name =
    SECTION_NAMES.find((known) => known.toLowerCase() === stem.toLowerCase()) ??
    stem.replace(/^./, (first) => first.toUpperCase());
  const fact = isHarmlessSection(name) ? withoutReports(given) : given;
  const sets =
    fact.value.kind === "list" ? items(fact).map((item) => child(item, `${stem}Config`) ?? item) : [fact];
  return sets.map((set) => sectionOf(name, set)).filter(({ entries }) => entries.length > 0);
}

function sectionOf(name: string, set: NixFact): UnitSection {
  const entries = children(set).flatMap(([key, value]) => keyEntries(key, value));
  const gaps = set.value.kind === "attributes" ? [] : [entryAt(set.source, GAP, "")];
  return { name, entries: [...entries, ...gaps], source: set.source };
}

function keyEntries(key: string, fact: NixFact): readonly UnitEntry[] {
  if (!NOT_OF_ROUTING.test(key)) return entriesOf(key, fact);
  return entriesOf(key, withoutReports(fact)).filter((entry) => entry.key !== GAP);
}

/** A list is one line for each item; nixos/lib/systemd-lib.nix, attrsToSection. */
function entriesOf(key: string, fact: NixFact): readonly UnitEntry[] {
  const gap = entryAt(fact.source, GAP, "");
  const entries = oneOrMore(fact).map((item) => {
    const text = valueText(item);
    return text === null ? gap : entryAt(item.source, key, text.trim());
  });
  return fact.value.kind === "list" && fact.value.rest !== null ? [...entries, gap] : entries;
}

function valueText(fact: NixFact): string | null {
  const { value } = fact;
  if (value.kind === "boolean" || value.kind === "float") return String(value.value);
  return value.kind === "path" ? value.text : readText(fact);
}

/** The value may be computed, so each of its words gets the location of the whole value. */
export function entryAt(source: Source, key: string, value: string): UnitEntry {
  return { key, value, source, pieces: value.split(/\s+/).map((text) => ({ ...source, text })) };
}

/** `extraConfig` goes at the end of the file: its lines before a `[Section]` belong to the last section of the options. */
function appendText(before: readonly UnitSection[], fact: NixFact | null): UnitFile {
  const last = before.at(-1);
  if (fact === null || last === undefined) return { sections: before, malformed: [] };
  const { source } = fact;
  const parsed = parseUnitFile(`[${last.name}]\n${textWithGaps(fact)}`, source.file);
  const [head, ...sections] = parsed.sections.map(({ name, entries }) => ({
    name,
    source,
    entries: entries.map(({ key, value }) => entryAt(source, key, value)),
  }));
  const continued = head?.entries ?? [];
  if (continued.length > 0 && before.some(({ name }) => !FIRST.includes(name) && name !== last.name))
    report(fact, say.unmodelled(source, optionOf(fact), "it does not start with a `[Section]` header"));
  return {
    sections: [...before.slice(0, -1), { ...last, entries: [...last.entries, ...continued] }, ...sections],
    malformed: parsed.malformed.map(({ text }) => ({ text, source })),
  };
}

function textWithGaps(fact: NixFact): string {
  const whole = readText(fact);
  if (whole !== null || fact.value.kind !== "string") return whole ?? "";
  const { text, holes } = fact.value;
  const unsure = new Set(holes.map(({ at }) => text.slice(0, at).split("\n").length - 1));
  const lines = text.split("\n").map((line, index) => (unsure.has(index) ? `${GAP}=` : line));
  return lines.join("\n");
}
