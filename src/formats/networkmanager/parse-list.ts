import type { SectionEntry } from "#formats/editing/index.js";
import { MAX_U32, parseIpOf } from "#formats/reading/index.js";
import { type Family, IPV4, type Ip } from "#model/ip/index.js";
import { say } from "./messages.js";
import type { Setting } from "./settings.js";

/** An address or route: `ADDRESS/LENGTH,GATEWAY,METRIC`. */
export interface ListItem {
  readonly entry: SectionEntry;
  readonly ip: Ip;
  readonly length: number;
  readonly gateway: Ip | null;
  readonly metric: number | null;
}

/** The lists in an IP setting. */
export type ListName = "address" | "route";

const KEYS = {
  address: /^address(es)?(0|[1-9]\d{0,8})?$/,
  route: /^route(s)?(0|[1-9]\d{0,8})?$/,
  "routing-rule": /^routing-rule()(0|[1-9]\d{0,8})?$/,
} as const;

/** The number in a list item's key, or -1 if it has none; null for any other key. */
export function indexOfKey(key: string, list: keyof typeof KEYS): number | null {
  const found = KEYS[list].exec(key);
  return found === null ? null : Number(found[2] ?? -1);
}

/** The entries of a list in the order of their numbers, not of their lines; nm-keyfile.c, _build_list_create. */
export function entriesOfList({ entries }: Setting, list: keyof typeof KEYS): readonly SectionEntry[] {
  const numbered = [...entries.values()].flatMap((entry) => {
    const index = indexOfKey(entry.key, list);
    return index === null ? [] : [{ entry, index }];
  });
  return numbered
    .sort((a, b) => a.index - b.index || a.entry.key.length - b.entry.key.length)
    .map(({ entry }) => entry);
}

/** The fields of an item, with the separators at odd indices: slash, comma and semicolon are equivalent. */
export function splitItem(value: string): readonly string[] {
  return value.split(/([/;,])/, 12);
}

/** Reads a list; an item that is wrong is reported and left out. nm-keyfile.c, read_one_ip_address_or_route. */
export function parseList(setting: Setting, list: ListName, family: Family): readonly ListItem[] {
  return entriesOfList(setting, list).flatMap((entry) => {
    if (entry.value === "") return [];
    const item = parseItem(entry, list, family);
    if (item === null) {
      const form = list === "route" ? "`NETWORK/LENGTH,GATEWAY,METRIC`" : "`ADDRESS/LENGTH,GATEWAY`";
      setting.issues.push(say.ignoredValue(entry.source, form, entry.key, entry.value));
      return [];
    }
    if (item.length <= family.bits) return [item];
    const length = family === IPV4 ? 24 : { address: 64, route: 128 }[list];
    setting.issues.push(say.defaultLength(entry.source, entry.value, length));
    return [{ ...item, length }];
  });
}

function parseItem(entry: SectionEntry, list: ListName, family: Family): ListItem | null {
  const [address = "", ...fields] = splitItem(entry.value).filter((_, index) => index % 2 === 0);
  if (fields.at(-1) === "") fields.pop();
  const hasLength = /^\d*$/.test(fields[0] ?? "none");
  const [length = "", via = "", metric = null] = hasLength ? fields : ["", ...fields];
  const ip = parseIpOf(family, address);
  const isTooLong = fields.length > (list === "route" ? 2 : 1) + Number(hasLength);
  if (ip === null || isTooLong || !/^[\da-f:.%]*$/i.test(via)) return null;
  if (metric !== null && !(/^\d+$/.test(metric) && Number(metric) <= MAX_U32)) return null;
  const gateway = via === "" ? null : parseIpOf(family, via);
  if (via !== "" && gateway === null && list === "route") return null;
  const bits = length === "" ? Number.POSITIVE_INFINITY : Number(length);
  return { entry, ip, length: bits, gateway, metric: metric === null ? null : Number(metric) };
}
