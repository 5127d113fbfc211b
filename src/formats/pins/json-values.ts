import type { YamlTree } from "#formats/yaml/index.js";
import { isSameValue } from "#model/index.js";

type Fields = Readonly<Record<string, unknown>>;

/** The JSON that kubectl sends for a YAML tree. It reads YAML 1.1, in which `yes` and `off` are booleans. */
export function toJson(tree: YamlTree | null): unknown {
  if (tree === null) return null;
  if (tree.kind === "list") return tree.items.map(toJson);
  // Helm's unquoted `{{ value }}` is valid YAML: a map whose key is a map.
  if (tree.kind === "map" && tree.entries.map(({ key }) => key).join() === "(map)") return "{{ ... }}";
  if (tree.kind === "map")
    return Object.fromEntries(tree.entries.map(({ key, value }) => [key, toJson(value)]));
  const { text, isQuoted } = tree;
  if (isQuoted) return text;
  if (/^(?:true|yes|on|false|no|off)$/i.test(text)) return /^(?:true|yes|on)$/i.test(text);
  if (/^(?:null|~|)$/.test(text)) return null;
  return /^-?\d{1,15}$/.test(text) ? Number(text) : text;
}

/** Whether a value is a JSON object. */
export function hasFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The value below some keys, or null. */
export function valueAt(value: unknown, ...keys: readonly string[]): unknown {
  return keys.reduce(
    (above, key) => (hasFields(above) && Object.hasOwn(above, key) ? above[key] : null),
    value,
  );
}

/** The object below some keys, or an empty one. */
export function fieldsAt(value: unknown, ...keys: readonly string[]): Fields {
  const found = valueAt(value, ...keys);
  return hasFields(found) ? found : {};
}

/** The list below some keys. A single value counts as a list of one. */
export function listAt(value: unknown, ...keys: readonly string[]): readonly unknown[] {
  return [valueAt(value, ...keys) ?? []].flat();
}

/** The value below some keys as text; empty if there is none. */
export function textAt(value: unknown, ...keys: readonly string[]): string {
  const found = valueAt(value, ...keys) ?? "";
  return typeof found === "string" ? found : JSON.stringify(found);
}

/** The merge patch from one object to another (RFC 7386); empty if they are equal. */
export function findMergePatch(from: Fields, to: Fields): Fields {
  return Object.fromEntries(
    Object.keys({ ...from, ...to }).flatMap((key) => {
      const [old, next] = [valueAt(from, key), valueAt(to, key)];
      if (isSameValue(old, next)) return [];
      return [[key, hasFields(old) && hasFields(next) ? findMergePatch(old, next) : next]];
    }),
  );
}

/** An object after a merge patch. */
export function applyMergePatch(target: Fields, patch: Fields): Fields {
  return Object.fromEntries(
    Object.entries({ ...target, ...patch }).flatMap(([key, value]) =>
      value === null ? [] : [[key, hasFields(value) ? applyMergePatch(fieldsAt(target, key), value) : value]],
    ),
  );
}
