import { entryOf, type YamlEntry, type YamlMap, type YamlTree } from "#formats/yaml/index.js";
import type { Issue } from "#model/index.js";
import {
  canonicalKey,
  itemsOf,
  type KeySpellings,
  parseSwitch,
  rewriteEntries,
  scalarAt,
  textOf,
} from "./spellings.js";

/** Other words for the two lists of `dns`. They also work as keys of an entry. */
export const DNS_KEYS = {
  servers: /^(?:(?:ipv4)?dns4?|(?:dns)?nameservers?|dnsservers?|(?:dns)?resolvers?)$/,
  search: /^(?:(?:ipv4)?dns4?)?(?:search(?:es|domains?)?|domains?)$/,
} as const;

const INNER_KEYS: KeySpellings = {
  ...DNS_KEYS,
  servers: new RegExp(`${DNS_KEYS.servers.source}|^(?:server|address(?:es)?)$`),
};

/** Joins the keys of an entry that concern DNS into one `dns`, with a list of words for each of its keys. */
export function joinDns(entry: YamlMap, issues: Issue[]): YamlMap {
  const own = entry.entries.filter(
    ({ key }) => key !== "servers" && canonicalKey(key, DNS_KEYS) !== undefined,
  );
  const [first] = own;
  if (first === undefined) return entry;
  const entries = own.flatMap((each) => (each.value.kind === "map" ? each.value.entries : each));
  const value = rewriteEntries({ kind: "map", entries, source: first.value.source }, issues, (each) => {
    const items = itemsOf(each.value).flatMap(
      (item) =>
        textOf(item)
          .match(/[^\s,;]+/g)
          ?.map((word) => scalarAt(item, word)) ?? item,
    );
    return [
      {
        ...each,
        key: canonicalKey(each.key, INNER_KEYS) ?? each.key,
        value: { kind: "list", items, source: each.value.source },
      },
    ];
  });
  return {
    ...entry,
    entries: [...entry.entries.filter((each) => !own.includes(each)), { ...first, key: "dns", value }],
  };
}

/** Accepts `KEY=VALUE`, Ansible's `name` and `value`, lists of these, and booleans. Each value stays text, so no digit is lost. */
export function normalizeSysctls(node: YamlTree, issues: Issue[]): YamlTree {
  const items = itemsOf(node).map(sysctlsIn);
  if (items.some(({ length }) => length === 0)) return node;
  return rewriteEntries({ kind: "map", entries: items.flat(), source: node.source }, issues, (each) => {
    const text = textOf(each.value);
    // This one takes the words `on` and `off`.
    const isOn = each.key.endsWith("printk_devkmsg") ? null : parseSwitch(text);
    if (/^(?:|~|null)$/.test(text)) return [each];
    return [
      {
        ...each,
        value: { ...scalarAt(each.value, isOn === null ? text : String(Number(isOn))), isQuoted: true },
      },
    ];
  });
}

function sysctlsIn(item: YamlTree): readonly YamlEntry[] {
  const { source } = item;
  if (item.kind !== "map") {
    const [, key, value = ""] = /^([^=\s]+)\s*=(.*)$/.exec(textOf(item)) ?? [];
    return key === undefined ? [] : [{ key, source, value: scalarAt(item, value.trim()) }];
  }
  const [name, value] = [entryOf(item, "name"), entryOf(item, "value")];
  return name && value && item.entries.length === 2
    ? [{ key: textOf(name.value), source, value: value.value }]
    : item.entries;
}

/** Accepts booleans, and the methods of NetworkManager and ifupdown; null for anything else. */
export function parseDhcp(text: string): boolean | null {
  if (/^(?:auto|dhcp|ipv4)$/i.test(text)) return true;
  return /^(?:manual|static)$/i.test(text) ? false : parseSwitch(text);
}
