import { isMap, isScalar, isSeq } from "yaml";
import { applySplices, mapAt, openYaml, pairOf, type YamlFile } from "#formats/editing/index.js";
import type { TreeComment } from "./described.js";
import { mergeComments } from "./merge-comments.js";
import { type Removal, removeEntries } from "./remove-entries.js";

/** The keys of a host that `init` writes. */
const FOUND_KEYS = ["role", "os", "ssh", "configuration", "macs", "drivers", "versions", "sysctls", "device"];

/**
 * Removes a host from the text of a fleet file: its entry, its ports, its place in a cluster, and a segment or cluster that had only it.
 * Of the comments, only those that `init` wrote go with it. Invariants are the operator's, and stay.
 */
export function removeHost(text: string, name: string, written: readonly TreeComment[]): string {
  const file = openYaml("pointsman.yaml", text);
  if (file === null) return text;
  const comments = mergeComments(file, written, { tree: {}, comments: [] }, [["hosts", name]]);
  return removeEntries(applySplices(text, comments) ?? text, [
    ...findKey(file, "hosts", name),
    ...keysOf(file, ["segments"]).flatMap((segment) => findPorts(file, segment, name)),
    ...keysOf(file, ["clusters"]).flatMap((cluster) => findMembers(file, cluster, name)),
  ]);
}

/** Whether the operator has added settings to a host's entry, such as `console`. */
export function hasOwnSettings(text: string, name: string): boolean {
  const file = openYaml("pointsman.yaml", text);
  return file !== null && keysOf(file, ["hosts", name]).some((key) => !FOUND_KEYS.includes(key));
}

function keysOf(file: YamlFile, path: readonly string[]): readonly string[] {
  return mapAt(file, path)?.items.map(({ key }) => String(key)) ?? [];
}

function findKey(file: YamlFile, section: string, key: string): readonly Removal[] {
  const index = keysOf(file, [section]).indexOf(key);
  return index === -1 ? [] : [{ path: [section], index }];
}

function findPorts(file: YamlFile, segment: string, name: string): readonly Removal[] {
  const path = ["segments", segment, "ports"];
  const own = findItems(file, path, name);
  return own.length > 0 && own.length === itemsAt(file, path).length
    ? findKey(file, "segments", segment)
    : own;
}

function findMembers(file: YamlFile, cluster: string, name: string): readonly Removal[] {
  const paths = ["servers", "agents"].map((role) => ["clusters", cluster, role]);
  const own = paths.flatMap((path) => findItems(file, path, name));
  return own.length > 0 && own.length === paths.flatMap((path) => itemsAt(file, path)).length
    ? findKey(file, "clusters", cluster)
    : own;
}

function findItems(file: YamlFile, path: readonly string[], name: string): readonly Removal[] {
  return itemsAt(file, path).flatMap((item, index) => {
    const host = isMap(item) ? item.get("host", true) : item;
    return isScalar(host) && host.value === name ? [{ path, index }] : [];
  });
}

function itemsAt(file: YamlFile, path: readonly string[]): readonly unknown[] {
  const list = pairOf(mapAt(file, path.slice(0, -1)), path.at(-1) ?? "")?.value;
  return isSeq(list) ? list.items : [];
}
