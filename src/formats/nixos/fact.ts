import { formatSource, type Issue, type Source } from "#model/index.js";
import { definitionOf, openDefinition, winningDefinitions } from "./definitions.js";
import { mergeLeaf } from "./merge-leaf.js";
import { say } from "./messages.js";
import type { Session } from "./session.js";
import { sortedEntries } from "./set-parts.js";
import { describe, type Entry, forced, type StringValue, type Value } from "./value.js";

/** One value of the merged configuration with its option path and location; an unreadable value becomes an issue in `reader`. */
export interface NixFact {
  readonly reader: Reader;
  readonly path: readonly string[];
  readonly value: Value;
  readonly source: Source;
}

/** Where the issues of reading go. */
interface Reader {
  readonly session: Session;
  readonly issues: Issue[];
  /** The issues already reported, by code, message and location. */
  readonly told: Set<string>;
  /** One entry that is read as another value, or as not set, to see whether it matters. Options outside `below` may share it, and keep it. */
  readonly replaced?:
    | { readonly entry: Entry; readonly below: readonly string[]; readonly value: Value | null }
    | undefined;
}

/** The option path as an operator writes it. */
export function optionOf(fact: NixFact): string {
  return fact.path.map((name) => (/^[a-zA-Z0-9_'-]+$/.test(name) ? name : `"${name}"`)).join(".");
}

/** The fact for one entry of a set or list, or null if none of its definitions applies. */
export function factOf(parent: NixFact, name: string, entry: Entry): NixFact | null {
  const path = [...parent.path, name];
  const { replaced } = parent.reader;
  if (replaced?.entry === entry && replaced.below.every((part, at) => part === path[at]))
    return replaced.value && { ...parent, path, value: replaced.value };
  const opened = winningDefinitions(openDefinition(definitionOf(entry)));
  const [first] = opened;
  if (first === undefined) return null;
  const value = opened.length === 1 ? forced(first.entry) : mergeLeaf(path, opened, parent.reader.session);
  if (value.kind === "unknown" && value.isUndefined === true) return null;
  const source = first.entry.source ?? entry.source ?? parent.source;
  return { reader: parent.reader, path, value, source };
}

/** The child fact, or null if it is not set; reports unknown values. */
export function child(parent: NixFact | null, ...names: readonly string[]): NixFact | null {
  let fact = parent;
  for (const name of names) {
    if (fact === null || isUnknown(fact) || fact.value.kind !== "attributes") return null;
    const entry: Entry | undefined = fact.value.entries.get(name);
    fact = entry === undefined ? null : factOf(fact, name, entry);
  }
  return fact === null || fact.value.kind === "null" ? null : fact;
}

/** The facts of an attribute set by name, sorted; names that are not known are reported. */
export function children(parent: NixFact | null): readonly (readonly [string, NixFact])[] {
  if (parent === null || isUnknown(parent)) return [];
  if (parent.value.kind !== "attributes") {
    if (parent.value.kind !== "null") wrongType(parent, "an attribute set");
    return [];
  }
  const { entries, rest } = parent.value;
  const found = sortedEntries(entries).flatMap(([name, entry]) => {
    const fact = factOf(parent, name, entry);
    return fact === null || fact.value.kind === "null" ? [] : [[name, fact] as const];
  });
  if (rest !== null && parent.path.length > 0 && !isConfigurationNode(parent)) {
    const why = rest("");
    report(parent, say.unknown(why.source ?? parent.source, optionOf(parent), why.reason));
  }
  return found;
}

/** Sets of the merged configuration resolve names outside the files themselves; `unknownAt` returns what they skip. */
export function isConfigurationNode(fact: NixFact): boolean {
  return (
    fact.value.kind === "attributes" &&
    Object.getOwnPropertyDescriptor(fact.value, "entries")?.get !== undefined
  );
}

/** The items of a list; a further part that is not known is reported. */
export function items(fact: NixFact | null): readonly NixFact[] {
  if (fact === null || isUnknown(fact)) return [];
  if (fact.value.kind !== "list") {
    if (fact.value.kind !== "null") wrongType(fact, "a list");
    return [];
  }
  const { rest } = fact.value;
  if (rest !== null) report(fact, say.unknown(rest.source ?? fact.source, optionOf(fact), rest.reason));
  return fact.value.items.flatMap((item) => {
    const found = factOf({ ...fact, path: fact.path.slice(0, -1) }, fact.path.at(-1) ?? "", item);
    return found === null || found.value.kind === "null" ? [] : [found];
  });
}

/** The items of a list, or the value itself if it is not a list. */
export function oneOrMore(fact: NixFact | null): readonly NixFact[] {
  if (fact === null) return [];
  return fact.value.kind === "list" ? items(fact) : [fact];
}

/** Whether the value is unknown, which is reported. */
export function isUnknown(fact: NixFact): boolean {
  if (fact.value.kind !== "unknown") return false;
  const { reason, source } = fact.value;
  report(fact, say.unknown(isInside(source) ? source : fact.source, optionOf(fact), reason));
  return true;
}

function isInside(source: Source | null): source is Source {
  return source !== null && source.file !== "";
}

/** Reads a fully known string; a number is converted to one. */
export function readText(fact: NixFact | null): string | null {
  if (fact === null || isUnknown(fact)) return null;
  const { value } = fact;
  if (value.kind === "integer") return String(value.value);
  if (value.kind !== "string") return value.kind === "null" ? null : wrongType(fact, "a string");
  return wholeOrReport(fact, value);
}

function wholeOrReport(fact: NixFact, value: StringValue): string | null {
  const [hole] = value.holes;
  if (hole === undefined) return value.text;
  const lastLine = value.text
    .slice(0, hole.at)
    .split("\n")
    .findLast((line) => line.trim() !== "");
  const known = `${lastLine?.trimStart() ?? ""}...`;
  const issue = say.unknown(
    fact.source,
    optionOf(fact),
    `the text after \`${known}\` is unknown (${hole.unknown.reason})`,
  );
  report(fact, /^[23f][\da-f]{3}:[\da-f:]*\.\.\.$/i.test(known) ? { ...issue, isOfIpv6: true } : issue);
  return null;
}

/** An integer, also one written as text, as unit options of systemd take it. */
export function readInteger(fact: NixFact | null): number | null {
  if (fact === null || isUnknown(fact)) return null;
  const { value } = fact;
  if (value.kind === "integer") return value.value;
  if (value.kind === "null") return null;
  if (value.kind === "string" && value.holes.length > 0)
    return wholeOrReport(fact, value) === null ? null : null;
  if (value.kind === "string" && /^-?\d{1,15}$/.test(value.text)) return Number(value.text);
  return wrongType(fact, "an integer");
}

/** A boolean, also as systemd writes it. */
export function readBoolean(fact: NixFact | null): boolean | null {
  if (fact === null || isUnknown(fact)) return null;
  const { value } = fact;
  if (value.kind === "boolean") return value.value;
  if (value.kind === "null") return null;
  const word = value.kind === "string" ? value.text.toLowerCase() : "";
  if (["yes", "true", "on", "1"].includes(word)) return true;
  if (["no", "false", "off", "0"].includes(word)) return false;
  return wrongType(fact, "a boolean");
}

/** Reports a value of the wrong type for its option; returns null. */
export function wrongType(fact: NixFact, expected: string): null {
  report(fact, say.wrongType(fact.source, optionOf(fact), expected, describe(fact.value)));
  return null;
}

/** Reports an option whose effect is not modelled. */
export function reportUnmodelled(fact: NixFact, detail: string): void {
  report(fact, say.unmodelled(fact.source, optionOf(fact), detail));
}

/** Adds an issue once. */
export function report(fact: NixFact, issue: Issue): void {
  const { told, issues } = fact.reader;
  const key = keyOf(issue);
  if (!told.has(key)) issues.push(issue);
  told.add(key);
}

/** The key for deduplicating issues. The type check and a converter word the same mistake differently. */
export function keyOf({ code, source, message, about }: Issue): string {
  const what = code === "nixos/wrong-type" ? about?.[0] : message;
  return `${code} ${source === null ? "" : formatSource(source)} ${what}`;
}

/** The fact at the root of a configuration. */
export function rootFact(value: Value, reader: Reader, source: Source): NixFact {
  return { reader, path: [], value, source };
}

/** The same fact, for inspecting it without reporting issues. */
export function withoutReports(fact: NixFact): NixFact {
  return { ...fact, reader: { ...fact.reader, issues: [], told: new Set() } };
}
