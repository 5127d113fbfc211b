import { z } from "zod";
import { parseIPv4 } from "#model/ip/index.js";
import { EXPECTED_VALUES as EXPECTED } from "./messages.js";
import { parseNetwork } from "./network-text.js";

const OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])";
/** The pattern of an address. */
export const DOTTED_QUAD = `${OCTET}(\\.${OCTET}){3}`;
/** The pattern of the length of a prefix. */
const LENGTH = "(3[0-2]|[12]?[0-9])";

/** The pattern of an address of either family with a prefix length. */
export const CIDR = `(${DOTTED_QUAD}/${LENGTH}|[0-9A-Fa-f]*:[0-9A-Fa-f:.]+/[0-9]{1,3})`;

/** Patterns go into the JSON Schema for editors; the accompanying refinement does the validation. */
export function text(check: (value: string) => boolean, expected: string, pattern: string): z.ZodString {
  return z.string().refine(check, { error: expected }).meta({ pattern });
}

/** Gives a kind of value the name under which the manual lists it, such as `network`. */
export function called<Value extends z.ZodType>(form: string, value: Value): Value {
  return value.meta({ form });
}

/** A key that may be left out. `fallback` is what applies then, and completes `Defaults to ...`. */
export function optional<Value extends z.ZodType>(
  value: Value,
  description: string,
  fallback?: string,
): z.ZodOptional<Value> {
  return value.optional().meta({ description, ...(fallback !== undefined && { fallback }) });
}

/** The JSON Schema of a document in draft 7, which editors read best. Strict validators refuse keywords of our own. */
export function schemaForEditors(schema: z.ZodType): Readonly<Record<string, unknown>> {
  return z.toJSONSchema(schema, {
    io: "input",
    target: "draft-7",
    override: ({ jsonSchema: node }) => {
      if (node["fallback"] !== undefined) node.description += ` Defaults to ${node["fallback"]}.`;
      delete node["fallback"];
      delete node["form"];
    },
  });
}

/** dev_valid_name() in net/core/dev.c: 1 to 15 bytes without slash, colon or blanks. */
const LINK = /^(?!\.{1,2}$)[^\s/:]{1,15}$/;

/** The values that all our documents write alike. */
export const VALUES = {
  link: called(
    "interface",
    text((value) => LINK.test(value), EXPECTED.link, LINK.source),
  ),
  address: text((value) => parseIPv4(value) !== null, EXPECTED.address, `^${DOTTED_QUAD}$`),
  network: called(
    "network",
    text((value) => parseNetwork(value) !== null, EXPECTED.network, `^${CIDR}$`),
  ),
} as const;
