/** An option in a page of help. */
export interface HelpOption {
  /** `<` if it needs a value, `[` if it may have one, and empty if it has none. */
  readonly value: string;
  readonly choices: readonly string[];
}

/** Each spelling of each option in a page of help. */
export function optionsOf(help: string): ReadonlyMap<string, HelpOption> {
  const groups = [...help.matchAll(/^\S.*:\n( {2}-.*\n(?: .*\n?)*)/gm)].map((group) => group[1]);
  const entries = groups.join("").split(/\n(?= {2}-)/);
  return new Map(
    entries.flatMap((entry) => {
      const [, names, value = ""] = /^ {2}((?:-\w, )?--[\w-]+)(?: ([<[]))?/.exec(entry) ?? [];
      const listed = /choices: ((?:"[^"]*",? ?)*)/.exec(entry.replace(/\s+/g, " "))?.[1] ?? "";
      const choices = [...listed.matchAll(/"([^"]*)"/g)].map((choice) => choice[1] ?? "");
      return (names?.split(", ") ?? []).map((name) => [name, { value, choices }] as const);
    }),
  );
}

/** The paths of `was` that `now` lacks, or has with another type. A list may have become empty, and a value null. */
export function lostPaths(was: unknown, now: unknown): readonly string[] {
  const paths = pathsOf(now);
  const isLost = (path: string, kinds: ReadonlySet<string>): boolean => {
    const found = paths.get(path);
    // What is missing is named only at its top.
    if (found === undefined)
      return !path.endsWith("[]") && paths.get(path.replace(/\.[^.]*$/, ""))?.has("object") === true;
    return ![...found].some((kind) => kind === "null" || kinds.has(kind) || kinds.has("null"));
  };
  return [...pathsOf(was)].filter(([path, kinds]) => isLost(path, kinds)).map(([path]) => path);
}

/** Each path of a document, with the kinds of value there. The items of a list share one path. */
function pathsOf(
  value: unknown,
  path = "",
  found = new Map<string, Set<string>>(),
): Map<string, Set<string>> {
  found.set(path, (found.get(path) ?? new Set<string>()).add(kindOf(value)));
  if (Array.isArray(value)) for (const item of value) pathsOf(item, `${path}[]`, found);
  else for (const [key, child] of Object.entries(fieldsOf(value))) pathsOf(child, `${path}.${key}`, found);
  return found;
}

function kindOf(value: unknown): string {
  if (value === null) return "null";
  return Array.isArray(value) ? "list" : typeof value;
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null ? { ...value } : {};
}

/** The value at the end of a list of keys. */
export function valueAt(document: unknown, keys: readonly string[]): unknown {
  return keys.reduce((value, key) => fieldsOf(value)[key], document);
}

const MAX_DEPTH = 6;

/** Each key and each enumerated value of a JSON Schema, but for the schema's own version. */
export function keysOfSchema(root: unknown): ReadonlySet<string> {
  const found = new Set<string>();
  const walk = (schema: unknown, path: string, depth: number, seen: readonly unknown[]): void => {
    if (schema === undefined || depth > MAX_DEPTH || seen.includes(schema)) return;
    const node = fieldsOf(schema);
    const listAt = (key: string): readonly unknown[] => (key in node ? [node[key]].flat() : []);
    const next = [...seen, schema];
    for (const link of listAt("$ref")) walk(valueAt(root, `${link}`.split("/").slice(1)), path, depth, next);
    for (const value of ["enum", "const"].flatMap(listAt)) found.add(`${path}=${value}`);
    for (const one of ["anyOf", "oneOf", "allOf"].flatMap(listAt)) walk(one, path, depth, next);
    for (const item of listAt("items")) walk(item, `${path}[]`, depth, next);
    walk(node["additionalProperties"], `${path}.*`, depth + 1, next);
    for (const [key, child] of Object.entries(fieldsOf(node["properties"]))) {
      found.add(`${path}.${key}`);
      walk(child, `${path}.${key}`, depth + 1, next);
    }
  };
  walk(root, "", 0, []);
  return new Set([...found].filter((key) => !key.startsWith(".schemaVersion=")));
}
