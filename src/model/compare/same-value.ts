/** A fact's source and protocol, and the limit of a NIC. They do not affect packets. */
const ORIGIN: ReadonlySet<string> = new Set(["source", "protocol", "maxMtu"]);

const NONE: ReadonlySet<string> = new Set();

/**
 * The names of the fields in which two facts differ, without their origin. It goes by the fields that the values have, so a field that is
 * added to the model counts until a caller ignores it. A missing field equals an undefined one.
 */
export function differingFields(
  a: object,
  b: object,
  ignored: ReadonlySet<string> = NONE,
): readonly string[] {
  const names = Object.keys(a);
  for (const name in b) if (!Object.hasOwn(a, name)) names.push(name);
  return names.filter(
    (name) => !isSameValue(fieldOf(a, name), fieldOf(b, name)) && !ORIGIN.has(name) && !ignored.has(name),
  );
}

/** Whether `differingFields` is empty. It allocates nothing: a host may have 250,000 routes. */
export function hasSameFields<T extends object>(a: T, b: T, ignored: ReadonlySet<string> = NONE): boolean {
  if (a === b) return true;
  for (const name in a) {
    const one = a[name];
    const other = b[name];
    if (one !== other && !ORIGIN.has(name) && !ignored.has(name) && !isSameValue(one, other)) return false;
  }
  for (const name in b) {
    const isMissing = a[name] === undefined && b[name] !== undefined;
    if (isMissing && !ORIGIN.has(name) && !ignored.has(name)) return false;
  }
  return true;
}

/** Whether two values are equal at every depth; lists in the same order, maps and objects in any. */
export function isSameValue(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a))
    return Array.isArray(b) && a.length === b.length && a.every((item, index) => isSameValue(item, b[index]));
  if (a instanceof Map)
    return (
      b instanceof Map && a.size === b.size && [...a].every(([key, value]) => isSameValue(value, b.get(key)))
    );
  return isSameRecord(a, b);
}

/** Only a fact has an origin. Below it, `protocol` is a value like any other, such as that of a VLAN. */
function isSameRecord<T extends object>(a: T, b: T): boolean {
  for (const name in a) if (!isSameValue(a[name], b[name])) return false;
  for (const name in b) if (a[name] === undefined && b[name] !== undefined) return false;
  return true;
}

/** Whether two values are equal at every depth, apart from where they are written. Lists, maps and sets have the same order. */
export function isSameButSource(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a))
    return Array.isArray(b) && a.length === b.length && a.every((item, at) => isSameButSource(item, b[at]));
  if (a instanceof Map || a instanceof Set)
    return (b instanceof Map || b instanceof Set) && isSameButSource([...a], [...b]);
  return hasSameButSource(a, b);
}

function hasSameButSource<T extends object>(a: T, b: T): boolean {
  for (const name in a)
    if (a[name] !== b[name] && name !== "source" && !isSameButSource(a[name], b[name])) return false;
  for (const name in b) if (!(name in a) && name !== "source" && b[name] !== undefined) return false;
  return true;
}

function fieldOf(value: object, name: string): unknown {
  return Reflect.get(value, name);
}
