import { z } from "zod";
import type { YamlTree } from "#formats/yaml/index.js";
import type { Issue, Result } from "#model/index.js";
import { quotedAnd } from "#model/text/index.js";
import { correctValue, findIpv6Example, looksLikeIpv6, schemasAt } from "./advice.js";
import { inlineYaml, showKeys } from "./inline-yaml.js";
import { keySourceAt, nodeAt, type PathStep, plainScalar, sourceAt } from "./located-value.js";
import type { DocumentMessages } from "./messages.js";

type SchemaIssue = z.core.$ZodIssue;

/** What messages call a document. */
export interface DocumentKind {
  readonly say: DocumentMessages;
  /** `the fleet file`. */
  readonly name: string;
  /** Its reference in the manual, as `pointsman docs` names it. */
  readonly page: string;
  /** The key whose entry on that page covers a path; null if the path has no known key. */
  readonly entryAt: (path: readonly PathStep[]) => string | null;
  /** A valid value for each key, as YAML. Hints show the one nearest to the mistake. */
  readonly examples: Readonly<Record<string, string>>;
  /** Rewrites alternative spellings before the schema is checked. */
  readonly normalize?: (tree: YamlTree) => Result<YamlTree, readonly Issue[]>;
  /** Where a scalar is text even without quotes. */
  readonly isTextAt?: (path: readonly PathStep[]) => boolean;
}

/** A validated value with its source locations. */
interface CheckedValue extends DocumentKind {
  readonly tree: YamlTree;
  /** The whole value that was checked. */
  readonly value: unknown;
  readonly schema: z.core.$ZodType;
}

interface Place extends CheckedValue {
  /** The path of the union whose member raised the issue; paths of issues inside it are relative to this. */
  readonly base: readonly PathStep[];
}

/** Converts schema errors into issues with a location in the file. */
export function schemaIssues(checked: CheckedValue, found: readonly SchemaIssue[]): readonly Issue[] {
  return found.flatMap((issue) => toIssues({ ...checked, base: [] }, issue));
}

function toIssues(place: Place, issue: SchemaIssue): readonly Issue[] {
  const path = [...place.base, ...issue.path.map(toStep)];
  const source = sourceAt(place.tree, path);
  const value = valueAt(place.value, path);
  if (isMissing(place, path)) return [missingKey(place, path)];
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys.map((key) =>
        place.say.unknownKey(keySourceAt(place.tree, [...path, key]), key, knownKeys(place.schema, path)),
      );
    case "invalid_type":
      return [wrongType(place, path, issue.expected)];
    case "invalid_value":
      return [place.say.wrongChoice(source, issue.values.map(String), value)];
    case "too_small":
      return [wrongValue(place, path, atLeast(issue))];
    case "too_big":
      return [wrongValue(place, path, `at most ${issue.maximum}`)];
    case "invalid_key":
      return [
        place.say.wrongKey(
          keySourceAt(place.tree, path),
          issue.issues[0]?.message ?? "a name",
          String(path.at(-1)),
          exampleAt(place, path.slice(0, -1)),
        ),
      ];
    case "invalid_union":
      return unionIssues({ ...place, base: path }, issue.errors);
    default:
      return [wrongValue(place, path, issue.message)];
  }
}

function wrongType(place: Place, path: readonly PathStep[], expected: string): Issue {
  const value = valueAt(place.value, path);
  const name = TYPE_NAMES[expected] ?? expected;
  const isMeant =
    typeof value === "string" && typeof plainScalar(value) === expected.replace("int", "number");
  return isMeant
    ? place.say.inQuotes(sourceAt(place.tree, path), name, value)
    : wrongValue(place, path, name);
}

/** Reports against the member of a union that is closest to the value, or lists the types if it has none of them. */
function unionIssues(place: Place, members: readonly (readonly SchemaIssue[])[]): readonly Issue[] {
  const isOtherType = ({ code, path }: SchemaIssue): boolean =>
    path.length === 0 && (code === "invalid_type" || code === "invalid_value");
  const [best] = members.filter((issues) => !issues.some(isOtherType)).sort((a, b) => a.length - b.length);
  if (best !== undefined) return best.flatMap((issue) => toIssues(place, issue));
  const types = members
    .flat()
    .flatMap((one) => (one.code === "invalid_type" ? (TYPE_NAMES[one.expected] ?? []) : []));
  return [wrongValue(place, place.base, [...new Set(types)].join(" or "))];
}

function wrongValue(place: Place, path: readonly PathStep[], expected: string): Issue {
  const [key, value] = [path.at(-1), valueAt(place.value, path)];
  const schemas = schemasAt(place.schema, path);
  const corrected = correctValue(value, schemas);
  const ipv6 = corrected === undefined && looksLikeIpv6(value) ? findIpv6Example(value, schemas) : undefined;
  if (ipv6 !== undefined) return place.say.wrongIpv6(sourceAt(place.tree, path), expected, value, ipv6);
  const hint =
    corrected === undefined
      ? `Write it like ${exampleAt(place, path)}.`
      : `Write ${typeof key === "string" ? showKeys({ [key]: corrected }) : `\`${inlineYaml(corrected)}\``}.`;
  return place.say.wrongValue(sourceAt(place.tree, path), expected, value, hint);
}

function exampleAt({ examples, schema, tree }: Place, path: readonly PathStep[]): string {
  // In a short form such as `vlan: 20`, the inner key is not written, and has the position of its value.
  const isShort = (upTo: readonly PathStep[]): boolean => {
    const [outer, inner] = [nodeAt(tree, upTo.slice(0, -1)), nodeAt(tree, upTo)];
    return outer?.kind === "map" && outer.source === inner?.source;
  };
  const key = path.findLast(
    (step, index) => Object.hasOwn(examples, step) && !isShort(path.slice(0, index + 1)),
  );
  const keys = key === undefined ? requiredKeys(schema) : [key];
  return quotedAnd(keys.map((each) => `${each}: ${examples[each]}`));
}

function requiredKeys(schema: z.core.$ZodType): readonly string[] {
  const shape = schema instanceof z.ZodObject ? schema.shape : {};
  return Object.keys(shape).filter((key) => !(shape[key] instanceof z.ZodOptional));
}

function isMissing(place: Place, path: readonly PathStep[]): boolean {
  return path.length > 0 && nodeAt(place.tree, path) === null;
}

function missingKey(place: Place, path: readonly PathStep[]): Issue {
  const parent = path.slice(0, -1);
  const where = parent.length === 0 ? place.name : `\`${parent.join(".")}\``;
  return place.say.missingKey(
    keySourceAt(place.tree, parent),
    String(path.at(-1)),
    where,
    exampleAt(place, path),
  );
}

function toStep(step: PropertyKey): PathStep {
  return typeof step === "symbol" ? String(step) : step;
}

function valueAt(value: unknown, path: readonly PathStep[]): unknown {
  let found = value;
  for (const step of path) {
    if (typeof found !== "object" || found === null) return undefined;
    found = Reflect.get(found, step);
  }
  return found;
}

/** The types of zod in our words. */
const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: "a string",
  record: "a mapping",
  object: "a mapping",
  array: "a list",
  int: "a whole number",
  number: "a whole number",
  boolean: "`true` or `false`",
};

function atLeast(issue: z.core.$ZodIssueTooSmall): string {
  if (issue.origin === "array") return "a list with at least one entry";
  return issue.origin === "string" ? "a non-empty string" : `at least ${issue.minimum}`;
}

/** The keys that a mapping at this path may have. */
function knownKeys(schema: z.core.$ZodType, path: readonly PathStep[]): readonly string[] {
  return schemasAt(schema, path)
    .flatMap((each) => (each instanceof z.ZodObject ? Object.keys(each.shape) : []))
    .filter((key) => key !== "$schema");
}
