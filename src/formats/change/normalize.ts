import { entryOf, type YamlEntry, type YamlMap, type YamlTree } from "#formats/yaml/index.js";
import { err, type Issue, ok, type Result } from "#model/index.js";
import { parseIp, parseIpCidr } from "#model/ip/index.js";
import { explainEntry } from "./explain.js";
import { explainLayout } from "./explain-layout.js";
import { say } from "./messages.js";
import { normalizeLink } from "./normalize-links.js";
import { normalizeRoutes } from "./normalize-routes.js";
import { DNS_KEYS, joinDns, normalizeSysctls, parseDhcp } from "./normalize-settings.js";
import { ENTRY_KEYS } from "./schema.js";
import {
  canonicalKey,
  fold,
  itemsOf,
  type KeySpellings,
  parseLength,
  parseSwitch,
  rewriteEntries,
  SPELLINGS,
  scalarAt,
  single,
  textOf,
} from "./spellings.js";

const KEYS: KeySpellings = {
  ...SPELLINGS,
  hosts: /^(?:host|nodes?|targets)$/,
  addresses: /^(?:address|addrs?|ips?|ip[46]|ip6?addr|ipaddress|ipv[46]address(?:es)?)$/,
  routes: /^(?:static|ipv4)?routes?4?$/,
  gateway6: /^(?:(?:default)?(?:gw|gateway)6|ipv?6(?:gw|gateway))$/,
  files: /^(?:file|copy)$/,
  dns: DNS_KEYS.servers,
  sysctls: /^sysctl$/,
  dhcp: /^(?:dhcpv?4|usedhcp|(?:ipv4)?method4?|bootproto)$/,
  vlan: /^(?:vlanid|vid)$/,
  bond: /^(?:bonding|linkaggregation)$/,
  mtu: /^mtubytes$/,
  flannelBackend: /^backend$/,
};

const LIST_KEYS: KeySpellings = { add: /^present$/, remove: /^(?:del|delete|absent)$/ };

/**
 * Rewrites the spellings that netplan, nmstate, Ansible and `ip` users type into the canonical form. Every node keeps its position, and a
 * canonical file keeps its meaning. A form with several possible meanings is an issue that shows what to write.
 */
export function normalizeChange(tree: YamlTree): Result<YamlTree, readonly Issue[]> {
  const issues = [...explainLayout(tree, entryKey)];
  if (issues.length > 0) return err(issues);
  if (tree.kind !== "map") return ok(tree);
  const entries = tree.entries.map((entry): YamlEntry => {
    if (entry.key !== "changes" || entry.value.kind === "scalar") return entry;
    const items = itemsOf(entry.value).map((item) =>
      item.kind === "map" ? normalizeEntry(item, issues) : item,
    );
    return { ...entry, value: { kind: "list", items, source: entry.value.source } };
  });
  return issues.length > 0 ? err(issues) : ok({ ...tree, entries });
}

/** The canonical key of an entry for one of its spellings. */
export function entryKey(key: string): string | undefined {
  return ENTRY_KEYS.find((name) => fold(name) === fold(key)) ?? canonicalKey(key, KEYS);
}

function normalizeEntry(written: YamlMap, issues: Issue[]): YamlMap {
  const entry = rewriteEntries(joinDns(written, issues), issues, (each) => {
    const key = entryKey(each.key) ?? each.key;
    return [{ ...each, key, value: normalizeValue(key, each.value, issues) }];
  });
  issues.push(...explainEntry(entry, written));
  if (entryOf(entry, "routes") === null) return entry;
  return rewriteEntries(entry, issues, (each) =>
    each.key === "routes" ? normalizeRoutes(each, entry, issues) : [each],
  );
}

function normalizeValue(key: string, value: YamlTree, issues: Issue[]): YamlTree {
  const one = single(value);
  const orSame = (parsed: number | boolean | null): YamlTree =>
    parsed === null ? one : scalarAt(one, String(parsed));
  switch (key) {
    case "hosts":
      return normalizeHosts(value);
    case "link":
      return value;
    case "files":
      return { kind: "list", items: itemsOf(value).map(asText), source: value.source };
    case "activate":
    case "undo":
    case "check":
      // YAML would drop the `!` that negates a command, and the brackets of a test.
      if (value.kind === "list" || (value.kind === "scalar" && value.hasTag))
        issues.push(say.unquotedCommand(value.source, key));
      return asText(value);
    case "vlan":
    case "bond":
    case "bridge":
      return normalizeLink(key, one, issues);
    case "prefix":
      return orSame(parseLength(textOf(one)));
    case "sysctls":
      return normalizeSysctls(value, issues);
    case "dhcp":
      return orSame(parseDhcp(textOf(one)));
    case "onlink":
      return orSame(parseSwitch(textOf(one)));
    case "renumber":
      return normalizeRenumber(one);
    case "addresses":
    case "routes":
      return normalizeLists(one, issues);
    default:
      return one;
  }
}

/** The mode `0600` is not a number, and the command `true` is not a boolean. */
function asText(node: YamlTree): YamlTree {
  if (node.kind === "map")
    return { ...node, entries: node.entries.map((each) => ({ ...each, value: asText(each.value) })) };
  return node.kind === "scalar" && !/^(?:|~|null)$/.test(node.text) ? { ...node, isQuoted: true } : node;
}

/** Accepts `n1, n2`, Ansible's `"*"`, and `{ role: node }`. */
function normalizeHosts(value: YamlTree): YamlTree {
  if (value.kind === "map") {
    const [only, second] = value.entries;
    const isSelector =
      only !== undefined && second === undefined && /^(?:role|cluster|segment)$/.test(only.key);
    return isSelector && only.value.kind === "scalar"
      ? scalarAt(value, `${only.key}=${only.value.text}`)
      : value;
  }
  const text = textOf(value);
  if (text === "*") return scalarAt(value, "all");
  // In `role=node,cluster=prod`, a Kubernetes user means "and", but a list means "or".
  if (!/[\s,]/.test(text) || text.includes("=")) return value;
  const items = (text.match(/[^\s,]+/g) ?? []).map((name) => scalarAt(value, name));
  return { kind: "list", items, source: value.source };
}

/** Accepts `OLD -> NEW` and `{ OLD: NEW }`. A host name is never an address. */
function normalizeRenumber(value: YamlTree): YamlTree {
  const ends =
    value.kind === "map"
      ? value.entries.flatMap((each) => [each.key, textOf(each.value)])
      : textOf(value)
          .split(/->| to /)
          .map((end) => end.trim());
  if (ends.length !== 2 || ends.some((end) => (parseIpCidr(end) ?? parseIp(end)) === null)) return value;
  const { source } = value;
  const entries = ends.map((end, index) => ({
    key: index === 0 ? "from" : "to",
    source,
    value: scalarAt(value, end),
  }));
  return { kind: "map", entries, source };
}

/** Accepts other words for `add` and `remove`, and a single item without brackets. */
function normalizeLists(value: YamlTree, issues: Issue[]): YamlTree {
  if (value.kind !== "map") return value;
  return rewriteEntries(value, issues, (each) => {
    const key = canonicalKey(each.key, LIST_KEYS);
    if (key === undefined) return [each];
    return [{ ...each, key, value: { kind: "list", items: itemsOf(each.value), source: each.value.source } }];
  });
}
