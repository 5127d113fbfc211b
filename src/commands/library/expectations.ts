import { inspect } from "node:util";
import { nearestNames } from "#model/index.js";
import { quoted } from "#model/text/index.js";

/** Says what is wrong with the value at a place of an argument, as `request.source.kind`; null where nothing is. */
export type Expectation = (value: unknown, place: string) => string | null;

/** A value of one of these types, as `typeof` names them. */
export function ofType(...types: readonly string[]): Expectation {
  return (value, place) =>
    value !== null && types.includes(typeof value)
      ? null
      : misfit(`of type ${types.join(" or ")}`, value, place);
}

/** One of these words. */
export function oneOf(...words: readonly string[]): Expectation {
  const wanted = `one of ${quoted(words)}`;
  return (value, place) => (words.some((word) => word === value) ? null : misfit(wanted, value, place));
}

/** Such a value, or none. */
export function optional(expected: Expectation): Expectation {
  return (value, place) => (value === undefined ? null : expected(value, place));
}

/** Such a value, or null. */
export function nullable(expected: Expectation): Expectation {
  return (value, place) => (value === null ? null : expected(value, place));
}

/** An array of such values. */
export function listOf(expected: Expectation): Expectation {
  return (value, place) =>
    Array.isArray(value)
      ? first(value.map((item, index) => expected(item, `${place}[${index}]`)))
      : misfit("an array", value, place);
}

/**
 * An object with these keys. Programs have always been free to pass others, so only one that resembles a missing key is a slip, and one of
 * `options`: who sets what the command line takes believes that it has an effect.
 */
export function withKeys<T>(
  expected: Readonly<Record<keyof T & string, Expectation>>,
  options: readonly string[] = [],
): Expectation {
  const keys = Object.keys(expected);
  return (value, place) => {
    if (typeof value !== "object" || value === null) return misfit("an object", value, place);
    const missing = keys.filter((key) => !(key in value));
    const slips = Object.keys(value)
      .filter((key) => !keys.includes(key))
      .map((key) => describeSlip(key, missing, place));
    const values = Object.entries<Expectation>(expected).map(([key, each]) =>
      each(Reflect.get(value, key), `${place}.${key}`),
    );
    const idle = options
      .filter((key) => !keys.includes(key) && (Reflect.get(value, key) ?? null) !== null)
      .map((key) => `Expected no key \`${key}\` in \`${place}\`, found one: it would have no effect.`);
    return first([...slips, ...values, ...idle]);
  };
}

/** An object whose `kind` says what else is expected of it. */
export function byKind(kinds: Readonly<Record<string, Expectation>>): Expectation {
  const kind = withKeys({ kind: oneOf(...Object.keys(kinds)) });
  return (value, place) =>
    kind(value, place) ?? kinds[Reflect.get(Object(value), "kind")]?.(value, place) ?? null;
}

/** `nearestNames` also takes a part for the whole, as `id` for `overridesChecks`; and it misses two swapped letters of three. */
function describeSlip(key: string, missing: readonly string[], place: string): string | null {
  const alike = missing.filter((name) => Math.abs(name.length - key.length) <= 2);
  const letters = (name: string): string => [...name].sort().join("");
  const meant = alike.find((name) => letters(name) === letters(key)) ?? nearestNames(key, alike)[0];
  return meant === undefined ? null : `Expected the key \`${meant}\` in \`${place}\`, found \`${key}\`.`;
}

function misfit(wanted: string, value: unknown, place: string): string {
  const shown = inspect(value, { depth: -1, maxStringLength: 60, breakLength: Infinity });
  return `Expected \`${place}\` to be ${wanted}, found ${value === undefined ? "nothing" : `\`${shown}\``}.`;
}

function first(problems: readonly (string | null)[]): string | null {
  return problems.find((problem) => problem !== null) ?? null;
}
