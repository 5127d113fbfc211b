import { isPattern, matchesGlob } from "#formats/reading/index.js";
import { type Placed, splitWords, wordsOf } from "#formats/systemd/index.js";
import type { Mac } from "#model/ip/index.js";
import type { MatchPattern, UnitMatch } from "./document.js";
import { NO_KEYS } from "./known-keys.js";
import { say } from "./messages.js";
import {
  closeSettings,
  joinedSettings,
  type OpenFile,
  readMac,
  refuse,
  type Settings,
  takeAll,
  takeText,
} from "./settings.js";

const OF_WIRELESS = ["WLANInterfaceType", "SSID", "BSSID"];
const OF_HOST = [
  "Virtualization",
  "KernelCommandLine",
  "KernelVersion",
  "Version",
  "Credential",
  "Architecture",
  "Firmware",
];

/**
 * Reads `[Match]` (net-condition.c); null if the file is for another host.
 *
 * @param nameKey `Name`, or `OriginalName` in a `.link` file.
 */
export function parseMatch(file: OpenFile, nameKey: string): UnitMatch | null {
  const settings = joinedSettings(file, "Match");
  const host = takeText(settings, "Host");
  const isThisHost = host === null ? true : fitsHost(host.value, file.host?.id);
  if (isThisHost === false) return null;
  const texts = (keys: readonly string[]): readonly Placed<string>[] =>
    keys.flatMap((key) => {
      const text = takeText(settings, key);
      return text === null ? [] : [{ value: `${key}=${text.value}`, source: text.source }];
    });
  const names = takeNames(settings, nameKey);
  const isGlob = ({ value, isInverted }: MatchPattern): boolean =>
    isInverted || isPattern(value) || /["']/.test(value);
  const match: UnitMatch = {
    names,
    exactNames: new Set(names.flatMap((name) => (isGlob(name) ? [] : name.value))),
    globs: names.filter(isGlob),
    drivers: takePatterns(settings, "Driver"),
    types: takePatterns(settings, "Type"),
    kinds: takePatterns(settings, "Kind"),
    macs: takeMacs(settings, "MACAddress"),
    permanentMacs: takeMacs(settings, "PermanentMACAddress"),
    others: texts(["Path", "Property", ...OF_WIRELESS, ...OF_HOST, ...(isThisHost === null ? ["Host"] : [])]),
    isForWireless: texts(OF_WIRELESS).some(({ value }) => !value.includes("=!")),
    isForHardware: texts(["Path"]).some(({ value }) => !value.includes("=!")),
    source: settings?.source ?? file.source,
  };
  closeSettings(settings, NO_KEYS);
  return match;
}

/** Like `parseMatch`, for a file that systemd ignores if nothing in `[Match]` is valid (networkd-network.c, network_verify). */
export function parseRequiredMatch(file: OpenFile, nameKey: string): UnitMatch | null {
  const match = parseMatch(file, nameKey);
  if (match === null) return null;
  const { names, drivers, types, kinds, macs, permanentMacs, others } = match;
  const hasHost = takeText(joinedSettings(file, "Match"), "Host") !== null;
  if (hasHost || [names, drivers, types, kinds, macs, permanentMacs, others].some(({ length }) => length > 0))
    return match;
  if (!file.hasGaps) file.issues.push(say.noMatch(match.source, nameKey));
  return null;
}

/**
 * The name in the fleet file is used as the host name. The result is unknown for a machine ID, or a name that differs only in its
 * domain.
 */
function fitsHost(text: string, id: string | undefined): boolean | null {
  const pattern = text.replace(/^!/, "").toLowerCase();
  if (id === undefined || /^[0-9a-f]{32}$/.test(pattern.replaceAll("-", ""))) return null;
  const name = id.toLowerCase();
  if (matchesGlob(pattern, name)) return !text.startsWith("!");
  const short = (full: string): string => full.split(".")[0] ?? "";
  return matchesGlob(short(pattern), short(name)) ? null : text.startsWith("!");
}

/** A `!` inverts the words on its own line. */
function takePatterns(settings: Settings | null, key: string): readonly MatchPattern[] {
  return takeAll(settings, key).flatMap((entry) =>
    patternsOf(splitWords(entry).map(({ text, source }) => ({ value: text, source }))),
  );
}

function patternsOf(words: readonly Placed<string>[]): readonly MatchPattern[] {
  const isLineInverted = words[0]?.value.startsWith("!") === true;
  return words
    .map(({ value, source }) => ({
      value: value.replace(/^!/, ""),
      source,
      isInverted: isLineInverted || value.startsWith("!"),
    }))
    .filter(({ value }) => value !== "");
}

/** Names keep their quotes, and an apparent comment is read as more names; neither matches any link. */
function takeNames(settings: Settings | null, key: string): readonly MatchPattern[] {
  return takeAll(settings, key).flatMap((entry) => {
    const words = wordsOf(entry);
    const remark = words.findIndex(({ value }, index) => index > 0 && /^[#;]/.test(value));
    return patternsOf(remark === -1 ? words : words.slice(0, remark)).filter(({ value, source }) => {
      const isName = /^[!-~]+$/.test(value) && !/["'/:%]/.test(value.replace(/\[:\w+:\]/g, ""));
      if (!isName) refuse(settings, { key, value, source }, "interface names without quotes");
      // A quoted name is valid, so the file does not match on the other keys alone.
      return isName || /["']/.test(value);
    });
  });
}

function takeMacs(settings: Settings | null, key: string): readonly Placed<Mac>[] {
  return takeAll(settings, key)
    .flatMap(wordsOf)
    .flatMap(({ value: text, source }) => {
      const value = readMac(text);
      if (value === null) refuse(settings, { key, value: text, source }, "a MAC address");
      return value === null ? [] : [{ value, source }];
    });
}
