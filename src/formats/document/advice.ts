import { z } from "zod";
import { formatPrefix, parseIpCidr, prefix } from "#model/ip/index.js";
import type { PathStep } from "./located-value.js";

/** The schemas that a value at this path may fit: several for a union, none for an unknown key. */
export function schemasAt(schema: z.core.$ZodType, path: readonly PathStep[]): readonly z.core.$ZodType[] {
  if (schema instanceof z.ZodOptional) return schemasAt(schema.unwrap(), path);
  if (schema instanceof z.ZodUnion) return schema.options.flatMap((option) => schemasAt(option, path));
  const [step, ...rest] = path;
  if (step === undefined) return [schema];
  if (schema instanceof z.ZodObject)
    return Object.hasOwn(schema.shape, step) ? schemasAt(schema.shape[step], rest) : [];
  if (schema instanceof z.ZodRecord) return schemasAt(schema.valueType, rest);
  return schema instanceof z.ZodArray ? schemasAt(schema.element, rest) : [];
}

/** The rejected value in a form that one of the schemas accepts, or undefined if no small correction is enough. */
export function correctValue(value: unknown, schemas: readonly z.core.$ZodType[]): unknown {
  // zod's own messages throw on a value with a key `constructor`.
  return candidatesFor(value).find((candidate) =>
    schemas.some((schema) => z.safeParse(schema, candidate, { error: ({ code }) => code }).success),
  );
}

function candidatesFor(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value.length === 1 ? value : [];
  if (typeof value === "number") return [String(value)];
  if (typeof value !== "string") return [[value]];
  const cidr = parseIpCidr(value);
  const addresses =
    cidr === null ? [] : [formatPrefix(prefix(cidr.address, cidr.length)), value.split("/")[0]];
  return [...addresses, [value], value.split(/[\s,]+/)];
}

/** Whether a value was meant as an IPv6 address or network, however wrong it is. */
export function looksLikeIpv6(value: unknown): value is string {
  return typeof value === "string" && /^[\da-f]{0,5}:\w*:/i.test(value);
}

/** An IPv6 example that one of the schemas accepts, as near to the form of the rejected text as possible. */
export function findIpv6Example(text: string, schemas: readonly z.core.$ZodType[]): string | undefined {
  const [network, cidr, address] = ["fd00:1::/64", "fd00:1::2/64", "fd00:1::2"] as const;
  const withLength = text.includes(":/") ? network : cidr;
  return [text.includes("/") ? withLength : address, cidr, network, address].find((example) =>
    schemas.some((schema) => z.safeParse(schema, example).success),
  );
}
