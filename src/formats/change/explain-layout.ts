import { plainValue, showKeys } from "#formats/document/index.js";
import { entryOf, type YamlEntry, type YamlTree } from "#formats/yaml/index.js";
import type { Issue } from "#model/index.js";
import { INTERFACE, plainEntries } from "./hints.js";
import { say } from "./messages.js";
import { itemsOf } from "./spellings.js";

/** Explains a file that lacks `changes` because it is a bare entry, a list of them, or another tool's config. */
export function explainLayout(
  tree: YamlTree,
  entryKey: (key: string) => string | undefined,
): readonly Issue[] {
  if (tree.kind === "scalar" || (tree.kind === "map" && entryOf(tree, "changes") !== null)) return [];
  const entries =
    tree.kind === "map" ? tree.entries.filter(({ key }) => !/^(?:version|routers|\$schema)$/.test(key)) : [];
  const nested = entries.find(isNested);
  if (tree.kind === "map" && nested === undefined && !entries.some(({ key }) => entryKey(key))) return [];
  const own = nested === undefined ? plainEntries(entries) : flatten(nested.value);
  const changes =
    tree.kind === "list"
      ? plainValue(tree)
      : [{ ...(Object.keys(own).some((key) => entryKey(key) === "hosts") ? {} : { hosts: "HOST" }), ...own }];
  return [say.noChanges(tree.source, showKeys({ version: 1, changes }))];
}

/** Whether settings are nested by interface or address family, as in netplan and nmstate. */
export function isNested({ key, value }: YamlEntry): boolean {
  const isKnown = /^(?:network|ethernets|interfaces|link|ipv[46]|set)$/.test(key) || INTERFACE.test(key);
  const inner = Object.keys(flatten(value));
  // Addresses alone have a better hint.
  return isKnown && inner.some((each) => key !== "ipv6" || !each.startsWith("address"));
}

/** Offers the settings of such a block as keys of the entry. `key` is the user's spelling. */
export function explainNested({ source, value }: YamlEntry, key: string): Issue {
  return say.nested(
    source,
    key,
    showKeys({ ...(INTERFACE.test(key) ? { link: key } : {}), ...flatten(value) }),
  );
}

/** The settings of the first interface in a netplan or nmstate block, as keys of an entry. */
function flatten(node: YamlTree): Readonly<Record<string, unknown>> {
  const [first] = itemsOf(node);
  if (first?.kind !== "map") return {};
  const entries = first.entries.filter(({ key }) => !/^(?:version|renderer|type|state|enabled)$/.test(key));
  const [inner] = entries;
  if (inner?.value.kind === "map" && !/^(?:routes|addresses|nameservers|ipv[46])$/.test(inner.key))
    return { ...(inner.key === "ethernets" ? {} : { link: inner.key }), ...flatten(inner.value) };
  return plainEntries(entries.map((each) => (each.key === "name" ? { ...each, key: "link" } : each)));
}
