import { z } from "zod";

type SchemaNode = z.core.JSONSchema.JSONSchema;

const EITHER = new Intl.ListFormat("en-GB", { type: "disjunction" });

/** A key of a document. */
export interface SchemaKey {
  /** From the top. `[]` stands for any item of a list, and `*` for any name. */
  readonly path: readonly string[];
  readonly type: string;
  readonly isRequired: boolean;
  readonly fallback: string | undefined;
  readonly description: string | undefined;
}

/** Every key that a schema accepts, each before those below it. */
export function listKeys(schema: z.ZodType): readonly SchemaKey[] {
  return keysBelow(z.toJSONSchema(schema, { io: "input" }), []);
}

function keysBelow(node: SchemaNode, path: readonly string[]): readonly SchemaKey[] {
  const own = Object.entries(node.properties ?? {}).flatMap(([name, value]) => {
    const child = asNode(value);
    const key: SchemaKey = {
      path: [...path, name],
      type: typeOf(child),
      isRequired: node.required?.includes(name) === true,
      fallback: textAt(child, "fallback"),
      description: child.description,
    };
    return [key, ...keysBelow(child, key.path)];
  });
  return [
    ...own,
    ...(node.anyOf ?? []).flatMap((option) => keysBelow(option, path)),
    ...(node.items === undefined ? [] : keysBelow(asNode(node.items), [...path, "[]"])),
    ...(node.propertyNames === undefined ? [] : keysBelow(asNode(node.additionalProperties), [...path, "*"])),
  ];
}

function typeOf(node: SchemaNode): string {
  const form = textAt(node, "form");
  if (form !== undefined) return form;
  if (node.anyOf !== undefined) return EITHER.format(node.anyOf.map(typeOf));
  const choices = node.enum ?? (node.const === undefined ? [] : [node.const]);
  if (choices.length > 0) return EITHER.format(choices.map((choice) => `\`${choice}\``));
  switch (node.type) {
    case "integer":
      return node.maximum === Number.MAX_SAFE_INTEGER ? "integer" : `${node.minimum} to ${node.maximum}`;
    case "array":
      return `list of ${typeOf(asNode(node.items))}`;
    case "object":
      return node.propertyNames === undefined
        ? "mapping"
        : `mapping from ${typeOf(asNode(node.propertyNames))} to ${typeOf(asNode(node.additionalProperties))}`;
    default:
      return node.type === "boolean" ? "boolean" : "text";
  }
}

function asNode(value: unknown): SchemaNode {
  return typeof value === "object" && value !== null ? { ...value } : {};
}

function textAt(node: SchemaNode, keyword: string): string | undefined {
  const value = node[keyword];
  return typeof value === "string" ? value : undefined;
}

/** The values of a document at a key's path. */
export function valuesAt(value: unknown, [step, ...rest]: readonly string[]): readonly unknown[] {
  if (step === undefined) return value === undefined ? [] : [value];
  if (typeof value !== "object" || value === null) return [];
  const children = step === "[]" || step === "*" ? Object.values(value) : [Reflect.get(value, step)];
  return children.flatMap((child) => valuesAt(child, rest));
}
