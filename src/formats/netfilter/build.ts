import type {
  FilterExpression,
  FilterPattern,
  FilterValue,
  PacketField,
  Statement,
  Test,
} from "#model/filter/index.js";

export const ALWAYS: Test = { kind: "all", tests: [] };
export const NEVER: Test = { kind: "any", tests: [] };

/** Reads a field of the packet. */
export function field(name: PacketField): FilterExpression {
  return { kind: "field", field: name };
}

/** A value that is the same for each packet. */
export function constant(value: FilterValue): FilterExpression {
  return { kind: "constant", value };
}

/** Arithmetic on 32 bits, or on the 128 of an IPv6 address. */
export function bits(
  left: FilterExpression,
  operator: "&" | "|" | "^" | "<<" | ">>",
  right: FilterExpression | number,
): FilterExpression {
  return { kind: "bits", operator, left, right: typeof right === "number" ? constant(right >>> 0) : right };
}

/** A pattern that matches exactly one value. */
export function exactly(value: FilterValue): FilterPattern {
  return typeof value !== "string" ? { from: value, to: value } : { name: value, isPrefix: false };
}

/** Whether the key matches one of the patterns; null if any of them could not be read. */
export function among(
  key: FilterExpression,
  patterns: readonly (FilterPattern | null)[],
  isNegated = false,
): Test | null {
  const elements = patterns.flatMap((pattern) => (pattern === null ? [] : [{ key: [pattern], value: true }]));
  return elements.length === patterns.length ? { kind: "in", key, elements, isNegated } : null;
}

/** Whether the key has this value. */
export function equals(key: FilterExpression, value: FilterValue, isNegated = false): Test {
  return { kind: "in", key, elements: [{ key: [exactly(value)], value: true }], isNegated };
}

/** Whether one of these bits is set. */
export function hasBits(key: FilterExpression, mask: number, isNegated = false): Test {
  return equals(bits(key, "&", mask), 0, !isNegated);
}

/** The test, or its opposite. */
export function negate(test: Test, isNegated: boolean): Test {
  return isNegated ? { kind: "not", test } : test;
}

/** Each of them holds. */
export function all(...tests: readonly Test[]): Test {
  return { kind: "all", tests };
}

/** One of them holds. */
export function any(...tests: readonly Test[]): Test {
  return { kind: "any", tests };
}

/** A test whose result is unknown. */
export function unknownTest(what: string): Test {
  return equals({ kind: "unknown", what }, 1);
}

/** Records that the packet modifies the sets identified by these bits. */
export function writesSets(mask: number): Statement {
  return { kind: "set", field: "written-sets", value: bits(field("written-sets"), "|", mask) };
}

/** Whether one end of an IPv6 packet is in ff00::/8. */
export function isMulticast(end: "source" | "destination"): Test {
  const key = [{ from: 0xffn << 120n, to: (1n << 128n) - 1n }];
  return { kind: "in", key: field(end), elements: [{ key, value: true }], isNegated: false };
}
