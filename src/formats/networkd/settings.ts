import { MAX_U32, parseUnsigned } from "#formats/reading/index.js";
import {
  type Placed,
  readBoolean,
  readSize,
  sinceReset,
  type UnitEntry,
  type UnitFile,
  type UnitSection,
} from "#formats/systemd/index.js";
import type { Issue, Source } from "#model/index.js";
import { type Mac, parseMac } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import { say } from "./messages.js";
import { hasRelease, type Platform } from "./platform.js";

/** One file with its drop-ins appended, and the issues found in it. */
export interface NetworkdFile {
  readonly source: Source;
  /** The file's name without its directory. */
  readonly name: string;
  readonly unit: UnitFile;
  /** Whether unknown values were omitted; if so, a missing key is not an error. */
  readonly hasGaps: boolean;
  readonly issues: Issue[];
}

/** A file on its host. */
export interface OpenFile extends NetworkdFile, Platform {}

/** The settings of one section, or of all sections of one name; remembers which keys were asked for, and which had a wrong value. */
export interface Settings extends Platform {
  readonly section: string;
  readonly entries: readonly UnitEntry[];
  readonly asked: Set<string>;
  readonly refused: Set<string>;
  readonly source: Source;
  readonly issues: Issue[];
}

/** Merges all sections with these names, as networkd does for `[Network]`, `[Link]`, `[Match]` and the like; null if there are none. */
export function joinedSettings(file: OpenFile, ...names: readonly string[]): Settings | null {
  const sections = file.unit.sections.filter(({ name }) => names.includes(name));
  const first = sections[0];
  if (first === undefined) return null;
  return openSection(file, { ...first, entries: sections.flatMap(({ entries }) => entries) });
}

/** Each section of a name on its own, as networkd treats `[Address]`, `[Route]` and the like. */
export function eachSettings(file: OpenFile, section: string): readonly Settings[] {
  return file.unit.sections.filter(({ name }) => name === section).map((each) => openSection(file, each));
}

/** The settings of one section. */
export function openSection(
  { issues, host, tables }: OpenFile,
  { name, entries, source }: UnitSection,
): Settings {
  return { section: name, entries, asked: new Set(), refused: new Set(), source, issues, host, tables };
}

/** Each assignment of a key, the empty ones too. */
export function takeEach(settings: Settings | null, key: string): readonly UnitEntry[] {
  settings?.asked.add(key);
  return settings?.entries.filter((entry) => entry.key === key) ?? [];
}

/** The values of a list setting: an empty assignment clears earlier ones. */
export function takeAll(settings: Settings | null, key: string): readonly UnitEntry[] {
  return sinceReset(takeEach(settings, key));
}

/** The last value of a setting; null if it is not set or was reset. */
export function takeText(settings: Settings | null, key: string): Placed<string> | null {
  const last = takeAll(settings, key).at(-1);
  return last === undefined ? null : { value: last.value, source: last.source };
}

/** The values of a list setting that `parse` accepts; each other value yields an error that mentions `expected`. */
export function takeList<T>(
  settings: Settings | null,
  key: string,
  expected: string,
  parse: (text: string) => T | null,
): readonly Placed<T>[] {
  return takeAll(settings, key).flatMap(({ value: text, source }) => {
    const value = parse(text);
    if (value !== null) return [{ value, source }];
    refuse(settings, { key, value: text, source }, expected);
    return [];
  });
}

/** Reports a value that networkd rejects. */
export function refuse(settings: Settings | null, entry: Omit<UnitEntry, "pieces">, expected: string): void {
  settings?.refused.add(entry.key);
  settings?.issues.push(say.wrongValue(entry.source, expected, entry.key, entry.value));
}

/** The last value that `parse` accepts: networkd keeps it if an invalid one follows. */
export function takeParsed<T>(
  settings: Settings | null,
  key: string,
  expected: string,
  parse: (text: string) => T | null,
): Placed<T> | null {
  return takeList(settings, key, expected, parse).at(-1) ?? null;
}

/** Reads one of the given words. */
export function takeChoice<T extends string>(
  settings: Settings | null,
  key: string,
  words: readonly T[],
): Placed<T> | null {
  const expected = `one of ${quoted(words)}`;
  return takeParsed(settings, key, expected, (text) => words.find((word) => word === text) ?? null);
}

/** Reads a whole number of `min` to `max`. */
export function takeNumber(
  settings: Settings | null,
  key: string,
  min = 0,
  max = MAX_U32,
): Placed<number> | null {
  return takeParsed(settings, key, `a number from ${min} to ${max}`, (text) => {
    const value = parseUnsigned(text);
    return value !== null && value >= min && value <= max ? value : null;
  });
}

/** Reads a boolean. */
export function takeBoolean(settings: Settings | null, key: string): Placed<boolean> | null {
  return takeParsed(settings, key, "`yes` or `no`", readBoolean);
}

/** Reads `MTUBytes=`, which an empty assignment does not reset. */
export function takeMtu(settings: Settings | null): Placed<number> | null {
  const given = settings && { ...settings, entries: settings.entries.filter(({ value }) => value !== "") };
  const mtu = takeParsed(given, "MTUBytes", "a number of bytes", readSize);
  return mtu?.value === 0 ? null : mtu;
}

/** Reads a MAC address with colons, dashes or dots (`5254.0000.0001`); a leading zero may be omitted. */
export function readMac(text: string): Mac | null {
  if (/^[0-9a-f]{4}(?:\.[0-9a-f]{4}){2}$/i.test(text)) return parseMac(text.match(/\w\w/g)?.join(":") ?? "");
  return parseMac(text.replace(/\b\w\b/g, "0$&"));
}

/** Reads the `MACAddress=` assigned to a link; networkd clears the multicast bit (netif-util.c, net_verify_hardware_address). */
export function takeOwnMac(settings: Settings | null): Placed<Mac> | null {
  return takeParsed(settings, "MACAddress", "a MAC address", (text) => {
    const mac = readMac(text);
    if (mac === null || /^(?:00:){5}00$|^(?:ff:){5}ff$/.test(mac)) return null;
    return parseMac(`${mac[0]}${(Number.parseInt(mac.charAt(1), 16) & ~1).toString(16)}${mac.slice(2)}`);
  });
}

/** The settings without the keys that the host's systemd is known not to have yet; those are reported. */
export function withoutLaterKeys(
  settings: Settings | null,
  since: ReadonlyMap<string, number>,
): Settings | null {
  if (settings === null) return null;
  const entries = settings.entries.filter(({ key, source }) => {
    const release = since.get(key);
    if (release === undefined || hasRelease(settings.host, release) !== false) return true;
    settings.issues.push(say.laterKey(source, key, release));
    return false;
  });
  return { ...settings, entries };
}

/** The keys of a section other than those that are read. */
export interface OtherKeys {
  readonly harmless: ReadonlySet<string>;
  /** Keys that are not modelled, unless they are switched off. */
  readonly unmodelled?: ReadonlySet<string>;
}

/** Finishes reading a section: keys that are unmodelled or unknown to networkd become issues. */
export function closeSettings(settings: Settings | null, known: OtherKeys): void {
  if (settings === null) return;
  for (const { key, value, source } of settings.entries) {
    if (settings.asked.has(key) || known.harmless.has(key)) continue;
    if (known.unmodelled?.has(key) !== true)
      settings.issues.push(say.unknownKey(source, settings.section, key));
    else if (value !== "" && readBoolean(value) !== false)
      settings.issues.push(say.unmodelledKey(source, settings.section, key));
  }
}
