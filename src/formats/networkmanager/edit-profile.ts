import {
  addEntries,
  addSection,
  type EditedKeys,
  type Proposal,
  type Section,
  type SectionEntry,
} from "#formats/editing/index.js";
import { cached, type LinkName, memoized } from "#model/index.js";
import { type Ip, isIPv6 } from "#model/ip/index.js";
import type { Keyfile } from "./keyfile.js";
import { indexOfKey, type ListName, splitItem } from "./parse-list.js";
import type { Profile } from "./profile.js";
import type { Profiles } from "./read.js";
import { groupsOf } from "./settings.js";

/** The profile that a boot activates on a link. */
export function profileOf({ activations }: Profiles, link: LinkName): Profile | null {
  return activations.find((one) => one.link === link)?.profile ?? null;
}

/** The file of that profile. */
export function fileOf(profiles: Profiles, link: LinkName): Keyfile | null {
  const path = profileOf(profiles, link)?.source.file;
  return profiles.files.find((file) => file.path === path) ?? null;
}

/** The last group of that name in the profile of a link. */
export function groupOf(profiles: Profiles, link: LinkName, name: string): Section | null {
  const file = fileOf(profiles, link);
  return file === null ? null : (groupsOf(file, name).at(-1) ?? null);
}

/** Adds keys to a group, after the given entries or at its end; a missing group is appended to the file. */
export function addKeys(
  profiles: Profiles,
  { link, name }: { readonly link: LinkName; readonly name: string },
  keys: EditedKeys,
  behind: readonly SectionEntry[] = [],
): Proposal {
  const group = groupOf(profiles, link, name);
  if (group !== null) return addEntries(group, keys, behind);
  const last = fileOf(profiles, link)?.groups.at(-1);
  return last === undefined ? [] : addSection(last, `[${name}]`, keys);
}

/** The entries of a list in `[ipv4]` or `[ipv6]` with their options, and the key for the item after `pending` others. */
export function listIn(
  group: Section | null,
  list: ListName,
  pending = 0,
): { readonly entries: readonly SectionEntry[]; readonly nextKey: string } {
  const { entries, last } = cached(listsOf(group?.entries ?? []), list, () => readList(group, list));
  return { entries, nextKey: `${list}${last + pending + 1}` };
}

interface List {
  readonly entries: readonly SectionEntry[];
  /** The highest number in their keys. */
  readonly last: number;
}

const listsOf = memoized((_entries: readonly SectionEntry[]) => new Map<ListName, List>());

function readList(group: Section | null, list: ListName): List {
  const indexOf = ({ key }: SectionEntry): number | null => indexOfKey(key.replace(/_options$/, ""), list);
  const entries = group?.entries.filter((entry) => indexOf(entry) !== null) ?? [];
  return { entries, last: entries.reduce((most, entry) => Math.max(most, indexOf(entry) ?? 0), 0) };
}

/** Splits an address value into the address itself and the trailing gateway with its separator. */
export function splitAddress({ value }: SectionEntry): { readonly own: string; readonly rest: string } {
  const parts = splitItem(value);
  const end = /^\d+$/.test(parts[2] ?? "") ? 3 : 1;
  return { own: parts.slice(0, end).join(""), rest: parts.slice(end).join("") };
}

/** The group that has the settings of an address's family. */
export function groupFor(ip: Ip): "ipv4" | "ipv6" {
  return isIPv6(ip) ? "ipv6" : "ipv4";
}
