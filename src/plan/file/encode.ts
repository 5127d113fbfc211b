import { formatIPv4, formatPrefix, ipv4 } from "#model/ip/index.js";

const ADDRESS_KEYS = new Set([
  "ip",
  "gateway",
  "preferredSource",
  "peer",
  "broadcast",
  "local",
  "remote",
  "etcdPeer",
  "nodeIp",
  "oldIp",
  "newIp",
]);

/** A JSON value. */
export type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json };

/** Writes model values as JSON that a person can read: addresses and prefixes as text, places in files left out. */
export function encodeModel(value: unknown, key = ""): Json {
  if (typeof value === "number") return ADDRESS_KEYS.has(key) ? formatIPv4(ipv4(value)) : value;
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  // The routes of a snapshot are as `ip` prints them already, and may be 250,000.
  if (Array.isArray(value))
    return key.endsWith("/route.json") ? value : value.map((item) => encodeModel(item));
  if (typeof value !== "object") throw new TypeError(`a ${typeof value} has no place in a plan file`);
  if (isPrefix(value)) return formatPrefix(value);
  const copy: Record<string, unknown> = "source" in value ? withoutSource(value) : { ...value };
  for (const name of Object.keys(copy)) copy[name] = encodeModel(copy[name], name);
  return copy as Json;
}

function withoutSource({ source: _, ...rest }: { readonly source: unknown }): Record<string, unknown> {
  return rest;
}

function isPrefix(value: object): value is Parameters<typeof formatPrefix>[0] {
  return "address" in value && "length" in value && Object.keys(value).length === 2;
}

/** Elements of a list that are written as one piece. */
const PIECE = 1000;

/** Writes JSON with sorted keys and no space, piece by piece: equal values have equal text. */
export function writeCanonicalJson(value: Json, write: (piece: string) => void): void {
  if (Array.isArray(value)) {
    write("[");
    for (let at = 0; at < value.length; at += PIECE) {
      const items = value.slice(at, at + PIECE).map(canonicalJson);
      write(`${at === 0 ? "" : ","}${items.join(",")}`);
    }
    write("]");
  } else if (value === null || typeof value !== "object") write(JSON.stringify(value));
  else {
    const fields = value as { readonly [key: string]: Json };
    write("{");
    for (const [place, key] of Object.keys(fields).sort().entries()) {
      write(`${place === 0 ? "" : ","}${JSON.stringify(key)}:`);
      writeCanonicalJson(fields[key] ?? null, write);
    }
    write("}");
  }
}

function canonicalJson(value: Json): string {
  if (Array.isArray(value)) return `[${value.map((item: Json) => canonicalJson(item)).join(",")}]`;
  if (value === null || typeof value !== "object") return JSON.stringify(value);
  const fields = value as { readonly [key: string]: Json };
  const keys = Object.keys(fields).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${canonicalJson(fields[key] ?? null)}`).join(",")}}`;
}
