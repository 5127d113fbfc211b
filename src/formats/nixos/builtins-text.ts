import { singleQuote } from "#model/text/index.js";
import { builtin, call, costing, type FunctionTable, withTexts } from "./functions.js";
import type { Session } from "./session.js";
import { concatenate, toText, wholeText } from "./text.js";
import {
  boolean,
  type Entry,
  entryOf,
  forced,
  integer,
  listOf,
  text,
  type UnknownValue,
  unknown,
  type Value,
} from "./value.js";

/** String functions of `builtins` and `lib.strings`. Regular expressions are not evaluated: they might not terminate. */
export function textFunctions(session: Session): FunctionTable {
  return { ...joining(session), ...testing(), ...cutting(session), ...converting(session) };
}

function joining(session: Session): FunctionTable {
  const joined = (separator: Value, parts: readonly Value[]): Value => {
    const withSeparators = parts.flatMap((part, index) => (index === 0 ? [part] : [separator, part]));
    return costing(session, parts.length, () =>
      concatenate(withSeparators.map(textOrUnknown), session.budget),
    );
  };
  const mapped = (callee: Value, items: readonly Entry[]): Value[] => items.map((item) => call(callee, item));
  const line = (item: Entry): Value => concatenate([textOrUnknown(forced(item)), text("\n")], session.budget);
  return {
    concatStringsSep: builtin(["value", "items"], (separator, items) => joined(separator, items.map(forced))),
    concatStrings: builtin(["items"], (items) => joined(text(""), items.map(forced))),
    concatMapStrings: builtin(["value", "items"], (callee, items) => joined(text(""), mapped(callee, items))),
    concatMapStringsSep: builtin(["value", "value", "items"], (separator, callee, items) =>
      joined(separator, mapped(callee, items)),
    ),
    concatLines: builtin(["items"], (items) => joined(text(""), items.map(line))),
    concatImapStringsSep: builtin(["value", "value", "items"], (separator, callee, items) => {
      const parts = items.map((item, index) => call(callee, entryOf(integer(index + 1)), item));
      return joined(separator, parts);
    }),
    optionalString: builtin(["boolean", "lazy"], (is, value) => (is ? forced(value) : text(""))),
  };
}

function textOrUnknown(value: Value): Value {
  return value.kind === "string" || value.kind === "unknown"
    ? value
    : unknown("it concatenates a string with a non-string value");
}

function testing(): FunctionTable {
  return {
    hasPrefix: builtin(["text", "text"], (part, whole) => boolean(whole.startsWith(part))),
    hasSuffix: builtin(["text", "text"], (part, whole) => boolean(whole.endsWith(part))),
    hasInfix: builtin(["text", "text"], (part, whole) => boolean(whole.includes(part))),
    stringLength: builtin(["text"], (whole) => integer(new TextEncoder().encode(whole).length)),
  };
}

function cutting(session: Session): FunctionTable {
  return {
    splitString: builtin(["text", "text"], (by, whole) =>
      by === ""
        ? unknown("it splits a string on an empty separator")
        : costing(session, whole.length >>> 4, () => listOf(whole.split(by).map((part) => text(part)))),
    ),
    removePrefix: builtin(["text", "text"], (part, whole) =>
      text(whole.startsWith(part) ? whole.slice(part.length) : whole),
    ),
    removeSuffix: builtin(["text", "text"], (part, whole) =>
      text(part !== "" && whole.endsWith(part) ? whole.slice(0, -part.length) : whole),
    ),
    substring: builtin(["integer", "integer", "text"], substring),
    replaceStrings: builtin(["items", "items", "text"], (...given) => replaced(session, ...given)),
    stringToCharacters: builtin(["text"], (whole) =>
      costing(session, whole.length, () => listOf([...whole].map((part) => text(part)))),
    ),
    trim: builtin(["text"], (whole) => text(whole.replace(/^[ \t\n\r]+/, "").trimEnd())),
  };
}

function substring(start: number, count: number, whole: string): Value {
  if (start < 0) return unknown("a substring starts at a negative position");
  return text(whole.slice(start, count < 0 ? undefined : start + count));
}

function replaced(session: Session, wanted: readonly Entry[], given: readonly Entry[], whole: string): Value {
  const from = wanted.map((entry) => wholeText(forced(entry)));
  const to = given.map((entry) => wholeText(forced(entry)));
  const unsure = [...from, ...to].find((part): part is UnknownValue => typeof part !== "string");
  if (unsure !== undefined) return unsure;
  if (from.includes("")) return unknown("it replaces an empty string");
  return costing(session, (whole.length * (from.length + 1)) >>> 4, () => {
    const parts: string[] = [];
    for (let index = 0; index < whole.length;) {
      const found = from.findIndex((part) => typeof part === "string" && whole.startsWith(part, index));
      const match = from[found];
      parts.push(typeof match === "string" ? String(to[found] ?? "") : whole.charAt(index));
      index += typeof match === "string" ? match.length : 1;
    }
    return text(parts.join(""));
  });
}

function converting(session: Session): FunctionTable {
  const written = (value: Value): Value => toText(value, session.budget);
  const shellWords = (values: readonly Value[]): Value =>
    withTexts(values.map(written), (...parts) => text(parts.map(shellQuoted).join(" ")));
  return {
    toString: builtin(["value"], written),
    toUpper: builtin(["text"], (whole) => text(whole.replaceAll(/[a-z]/g, (letter) => letter.toUpperCase()))),
    toLower: builtin(["text"], (whole) => text(whole.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase()))),
    boolToString: builtin(["boolean"], (is) => text(String(is))),
    toInt: builtin(["text"], (whole) =>
      /^\s*-?[1-9]\d{0,14}\s*$|^\s*0\s*$/.test(whole)
        ? integer(Number(whole))
        : unknown(`\`${whole.slice(0, 40)}\` is not an integer`),
    ),
    escapeShellArg: builtin(["value"], (value) => shellWords([value])),
    escapeShellArgs: builtin(["items"], (items) => shellWords(items.map(forced))),
  };
}

function shellQuoted(whole: string): string {
  return /^[\w,._+:@%/-]+$/.test(whole) ? whole : singleQuote(whole);
}
