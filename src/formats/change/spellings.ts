import { plainValue, showKeys } from "#formats/document/index.js";
import type { YamlEntry, YamlMap, YamlScalar, YamlTree } from "#formats/yaml/index.js";
import type { Issue } from "#model/index.js";
import { parseNetmask } from "#model/ip/index.js";
import { say } from "./messages.js";

/** The accepted spellings of each canonical key, as patterns for `fold`ed keys. */
export type KeySpellings = Readonly<Record<string, RegExp>>;

/** Spellings that entries and routes share. */
export const SPELLINGS = {
  gateway: /^(?:(?:default|ipv4)?(?:gw|gateway)4?|defaultroute|via|nexthop(?:address)?)$/,
  link: /^(?:links?|interfaces?|dev|devices?|iface|ifname|nics?|nexthopinterface)$/,
  prefix: /^(?:prefix(?:len|length)?|(?:net|subnet)?mask|cidr)$/,
} as const;

/** A key in lower case without separators, so that `on-link` and `onLink` are the same. */
export function fold(key: string): string {
  return key.toLowerCase().replace(/[-_. ]/g, "");
}

/** The canonical key for a spelling, or undefined if it is unknown. */
export function canonicalKey(key: string, spellings: KeySpellings): string | undefined {
  return Object.keys(spellings).find((name) => fold(name) === fold(key) || spellings[name]?.test(fold(key)));
}

/** Rewrites each entry of a mapping. Entries that end up with the same key must have the same value. */
export function rewriteEntries(
  map: YamlMap,
  issues: Issue[],
  rewrite: (entry: YamlEntry) => readonly YamlEntry[],
): YamlMap {
  const seen = new Map<string, { readonly written: string; readonly entry: YamlEntry }>();
  for (const written of map.entries) {
    for (const entry of rewrite(written)) {
      const first = seen.get(entry.key);
      if (first === undefined) seen.set(entry.key, { written: written.key, entry });
      else issues.push(...findConflict([first.written, written.key], first.entry, entry));
    }
  }
  return { ...map, entries: [...seen.values()].map(({ entry }) => entry) };
}

function findConflict(keys: readonly string[], first: YamlEntry, second: YamlEntry): readonly Issue[] {
  const values = [first, second].map(({ key, value }) => ({ [key]: plainValue(value) }));
  const isSame = JSON.stringify(values[0]) === JSON.stringify(values[1]);
  return isSame ? [] : [say.conflict(second.source, keys, values.map(showKeys))];
}

/** A new scalar at the position of the node that it replaces. */
export function scalarAt({ source }: YamlTree, text: string): YamlScalar {
  return { kind: "scalar", text, isQuoted: false, source };
}

/** The text of a scalar; empty for anything else. */
export function textOf(node: YamlTree | undefined): string {
  return node?.kind === "scalar" ? node.text : "";
}

/** The items of a list; any other node counts as a list of one. */
export function itemsOf(node: YamlTree): readonly YamlTree[] {
  return node.kind === "list" ? node.items : [node];
}

/** The item of a one-item list; any other node is unchanged. */
export function single(node: YamlTree): YamlTree {
  const [first = node, second] = itemsOf(node);
  return second === undefined ? first : node;
}

/** The prefix length in `16`, `/16` or `255.255.0.0`, or null. */
export function parseLength(text: string): number | null {
  return /^\/?\d{1,3}$/.test(text) ? Number(text.replace("/", "")) : parseNetmask(text);
}

/** A boolean as netplan and Ansible write it, or null. */
export function parseSwitch(text: string): boolean | null {
  if (/^(?:true|yes|on)$/i.test(text)) return true;
  return /^(?:false|no|off)$/i.test(text) ? false : null;
}
