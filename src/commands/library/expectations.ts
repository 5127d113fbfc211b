import { inspect } from "node:util";
import { z } from "zod";
import { nearestNames } from "#model/index.js";
import { quoted } from "#model/text/index.js";

/**
 * An object with these keys. Programs may pass others too, with two exceptions: a key that resembles a missing one, and one of `options`,
 * which only has an effect on the command line.
 */
export function withKeys<T>(
  shape: Readonly<Record<keyof T & string, z.ZodType>>,
  options: readonly string[] = [],
): z.ZodObject {
  const keys = Object.keys(shape);
  return z.looseObject(shape).superRefine(
    (input: Readonly<Record<string, unknown>>, { issues }) => {
      const missing = keys.filter((key) => !(key in input));
      const others = Object.keys(input).filter((key) => !keys.includes(key));
      const typo = others.map((key) => ({ key, meant: findMeant(key, missing) })).find(({ meant }) => meant);
      const idle = options.find((key) => others.includes(key) && (input[key] ?? null) !== null);
      // A typo comes first, since it explains why a key is missing.
      if (typo !== undefined) issues.unshift({ code: "custom", input, params: typo });
      if (idle !== undefined) issues.push({ code: "custom", input, params: { key: idle } });
    },
    { when: ({ value }) => typeof value === "object" && value !== null },
  );
}

/** `nearestNames` also matches substrings, such as `to` for `directory`, and it misses two swapped letters in a three-letter key. */
function findMeant(key: string, missing: readonly string[]): string | undefined {
  const alike = missing.filter((name) => Math.abs(name.length - key.length) <= 2);
  const letters = (name: string): string => [...name].sort().join("");
  return alike.find((name) => letters(name) === letters(key)) ?? nearestNames(key, alike)[0];
}

/** The first thing that is wrong with an argument, or null. The `error` of a schema says what its value has to be. */
export function findProblem(argument: unknown, schema: z.ZodType, name: string): string | null {
  const issue = schema.safeParse(argument, { error: describeExpected }).error?.issues[0];
  if (issue === undefined) return null;
  const place = name + issue.path.map(renderAccess).join("");
  const { key, meant } = (issue.code === "custom" && issue.params) || {};
  if (meant !== undefined) return `Unknown key \`${key}\` in \`${place}\`. Did you mean \`${meant}\`?`;
  if (key !== undefined) return `Unknown key \`${key}\` in \`${place}\`.`;
  const value = issue.path.reduce((outer, step) => Reflect.get(Object(outer), step), argument);
  const shown = inspect(value, { depth: -1, maxStringLength: 60, breakLength: Infinity });
  return `Expected \`${place}\` to be ${issue.message}, found ${value === undefined ? "nothing" : `\`${shown}\``}.`;
}

/** One step of a path, as JavaScript writes it. */
function renderAccess(key: PropertyKey): string {
  if (typeof key !== "string") return `[${String(key)}]`;
  return /^[\w$]+$/.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`;
}

function describeExpected(issue: z.core.$ZodRawIssue): string {
  if (issue.code === "invalid_type")
    return `${["object", "array"].includes(issue.expected) ? "an" : "of type"} ${issue.expected}`;
  const words = [issue["values"] ?? issue["options"]].flat();
  return `one of ${quoted(words.map(String))}`;
}
