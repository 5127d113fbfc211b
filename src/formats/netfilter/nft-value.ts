import {
  CONNECTION_STATE,
  CONNECTION_STATUS,
  ETHER_TYPE,
  type FilterPattern,
  type FilterValue,
  PACKET_TYPE,
  TCP_FLAG,
} from "#model/filter/index.js";
import { IPV4, IPV6, parseMac } from "#model/ip/index.js";
import { exactly } from "./build.js";
import { fieldsOf, listOf, textOf, unwrap } from "./nft-json.js";
import {
  named,
  parseAddressBits,
  parseAddressRange,
  parseIcmp,
  parseNumber,
  parsePort,
  parseProtocol,
} from "./values.js";

/** How to parse the values that an expression is compared with. */
export type ValueType = keyof typeof WORDS;

const WORDS = {
  number: parseNumber,
  IPv4: (word: string) => parseAddressBits(word, IPV4),
  IPv6: (word: string) => parseAddressBits(word, IPV6),
  port: parsePort,
  mac: parseMac,
  // Any other name is a protocol that is not simulated.
  protocol: (word: string) => parseProtocol(word) ?? 255,
  // Link index 0 means no link.
  name: (word: string) => (word === "0" ? "" : word),
  "icmp-type": (word: string) => parseIcmp(word, IPV4)?.type ?? null,
  "icmp-code": (word: string) => parseIcmp(word, IPV4)?.code ?? null,
  "icmpv6-type": (word: string) => parseIcmp(word, IPV6)?.type ?? null,
  "icmpv6-code": (word: string) => parseIcmp(word, IPV6)?.code ?? null,
  "tcp-flags": (word: string) => named(TCP_FLAG, word),
  state: (word: string) => named(CONNECTION_STATE, word),
  status: (word: string) => named(CONNECTION_STATUS, word),
  direction: (word: string) => named({ original: 0, reply: 1 }, word),
  family: (word: string) => named({ ipv4: 2, ipv6: 10 }, word),
  "ether-type": (word: string) =>
    named({ ...ETHER_TYPE, vlan: 0x8100, "8021q": 0x8100, "8021ad": 0x88a8 }, word),
  "packet-type": (word: string) => named(PACKET_TYPE, word),
} as const;

/** One value; a list of flags is their sum. null if it is not understood. */
export function parseValue(value: unknown, type: ValueType): FilterValue | null {
  if (typeof value === "string") return WORDS[type](value);
  if (typeof value === "number") return type === "name" ? WORDS.name(String(value)) : value;
  const flags = Array.isArray(value) ? value : fieldsOf(value)["|"];
  if (!Array.isArray(flags)) return null;
  const parts = flags.map((flag) => parseValue(flag, type));
  return parts.every((part) => typeof part === "number")
    ? parts.reduce((sum, part) => (sum | part) >>> 0, 0)
    : null;
}

/** The parts of a concatenation, or the single value; an element's other properties are omitted. */
export function partsOf(element: unknown): readonly unknown[] {
  const [name, body] = unwrap(element);
  if (name === "elem") return partsOf(fieldsOf(body)["val"]);
  return name === "concat" ? listOf(body) : [element];
}

/** The key of one element, a pattern for each type. */
export function parseKey(element: unknown, types: readonly ValueType[]): readonly FilterPattern[] | null {
  const parts = partsOf(element);
  const key = types.map((type, index) => parsePattern(element === "*" ? element : parts[index], type));
  return key.every((pattern) => pattern !== null) ? key : null;
}

/** A value, a prefix, a range, or a name that ends in `*`. */
export function parsePattern(value: unknown, type: ValueType): FilterPattern | null {
  const [name, body] = unwrap(value);
  if (name === "prefix")
    return parseAddressRange(
      `${textOf(fieldsOf(body)["addr"])}/${textOf(fieldsOf(body)["len"])}`,
      type === "IPv6" ? IPV6 : IPV4,
    );
  if (name === "range") {
    const [from = "", to = ""] = listOf(body).map((end) => parseValue(end, type) ?? "");
    return typeof from !== "string" && typeof to !== "string" ? { from, to } : null;
  }
  if (typeof value === "string" && value.endsWith("*")) {
    if (type === "IPv6") return parseAddressRange("::/0", IPV6);
    return type === "name" || type === "mac"
      ? { name: value.slice(0, -1), isPrefix: true }
      : { from: 0, to: 0xffffffff };
  }
  const one = parseValue(value, type);
  return one === null ? null : exactly(one);
}
