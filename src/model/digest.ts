import { createHash } from "node:crypto";
import { isSameList } from "./lists.js";

/** The SHA-256 of a text in UTF-8. */
export function sha256Of(text: string, encoding: "hex" | "base64" = "hex"): string {
  return createHash("sha256").update(text).digest(encoding);
}

/** Characters that are hashed at once. */
const CHUNK = 16_384;

/** `sha256Of(canonicalJson(value))`, without holding the whole text: that of a plan can have hundreds of megabytes. */
export function sha256OfJson(value: unknown): string {
  const hash = createHash("sha256");
  let pending = "";
  writeJson(value, (piece) => {
    pending += piece;
    if (pending.length < CHUNK) return;
    hash.update(pending);
    pending = "";
  });
  return hash.update(pending).digest("hex");
}

/**
 * JSON with sorted keys and no whitespace: equal values have equal text, so its digest identifies the value. Keys whose value is
 * `undefined` are omitted, as by `JSON.stringify` (ECMA-262, SerializeJSONObject).
 *
 * @throws TypeError for values that JSON cannot represent (functions, symbols, non-finite numbers).
 * @example canonicalJson({ b: 1, a: [true, null] }) // {"a":[true,null],"b":1}
 */
export function canonicalJson(value: unknown): string {
  const pieces: string[] = [];
  writeJson(value, (piece) => pieces.push(piece));
  return pieces.join("");
}

function writeJson(value: unknown, write: (piece: string) => void): void {
  const shapes = new Map<string | undefined, Shape>();
  const visit = (lead: string, item: unknown): void => {
    if (item === null || typeof item !== "object") write(lead + renderScalar(item));
    else if (Array.isArray(item)) {
      write(`${lead}[`);
      for (let index = 0; index < item.length; index++) visit(index > 0 ? "," : "", item[index]);
      write("]");
    } else visitObject(lead, item);
  };
  const visitObject = (lead: string, item: object): void => {
    let text = `${lead}{`;
    let comma = "";
    for (const field of shapeOf(Object.keys(item), shapes).fields) {
      const own: unknown = Reflect.get(item, field.key);
      if (own === undefined) continue;
      if (own !== field.value) {
        field.value = own;
        field.text = renderShort(field.name, own);
      }
      if (field.text !== null) text += comma + field.text;
      else {
        visit(text + comma + field.name, own);
        text = "";
      }
      comma = ",";
    }
    write(`${text}}`);
  };
  visit("", value);
}

/** An object's keys as it has them, and sorted with the text that precedes each value. */
interface Shape {
  readonly keys: readonly string[];
  readonly fields: readonly Field[];
}

/** The lines of a matrix repeat most values, so a key keeps its last value and their text. */
interface Field {
  readonly key: string;
  readonly name: string;
  value: unknown;
  text: string | null;
}

/** Most objects have the keys of the last one that began with the same key. */
function shapeOf(keys: readonly string[], shapes: Map<string | undefined, Shape>): Shape {
  const known = shapes.get(keys[0]);
  if (known !== undefined && isSameList(known.keys, keys)) return known;
  const fields = keys
    .toSorted()
    .map((key) => ({ key, name: `${renderScalar(key)}:`, value: undefined, text: null }));
  const shape = { keys, fields };
  shapes.set(keys[0], shape);
  return shape;
}

/** A key with a scalar or a few strings; null for other values. */
function renderShort(name: string, value: unknown): string | null {
  if (value === null || typeof value !== "object") return name + renderScalar(value);
  const isShort = Array.isArray(value) && value.length < 8 && value.every((each) => typeof each === "string");
  return isShort ? name + JSON.stringify(value) : null;
}

/** Anything but the printable ASCII that JSON writes as it is. */
const MAY_BE_ESCAPED = /[^ !#-[\]-~]/;

function renderScalar(value: unknown): string {
  if (typeof value === "string" && !MAY_BE_ESCAPED.test(value)) return `"${value}"`;
  if (typeof value === "number" && !Number.isFinite(value)) throw new TypeError(`JSON has no ${value}`);
  const text = JSON.stringify(value);
  if (text === undefined) throw new TypeError(`JSON has no ${typeof value}`);
  return text;
}

/** FNV-1a, 32 bits; http://www.isthe.com/chongo/tech/comp/fnv/ */
export function fnv1a(text: string): number {
  let sum = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) sum = Math.imul(sum ^ text.charCodeAt(index), 0x01000193);
  return sum >>> 0;
}
