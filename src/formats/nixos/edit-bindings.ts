import {
  commentsAbove,
  indentOf,
  insertLines,
  lineOf,
  linesOf,
  type Proposal,
  type Rewrites,
  removeLines,
} from "#formats/editing/index.js";
import { isSameList } from "#model/index.js";
import type { OpenedModules } from "./edit-files.js";
import {
  insertItemInto,
  insertOption,
  removePiece,
  type ValueText,
  writeName,
  writeString,
} from "./edit-insert.js";
import { type OptionNames, replaceOption } from "./edit-options.js";
import type { NixBinding, NixSource } from "./edit-source.js";

/** A host's modules as a writer has left them so far. */
export type Modules = () => OpenedModules;

/** A value as it is written in Nix, or a set of such values. */
export type NixText = string | { readonly [name: string]: NixText };

/** A binding with its file. */
export interface BoundOption extends NixBinding {
  readonly source: NixSource;
}

/** The outermost bindings at or below an option, among those whose remaining names pass a test. */
export function bindingsOf(
  now: Modules,
  option: OptionNames,
  isWanted: (rest: NixBinding["path"]) => boolean = () => true,
): readonly BoundOption[] {
  return now().sources.flatMap((source) => {
    const all = source.bindings.filter(
      ({ path }) => option.every((name, at) => path[at] === name) && isWanted(path.slice(option.length)),
    );
    return all
      .filter((inner) => !all.some((outer) => encloses(outer, inner)))
      .map((one) => ({ ...one, source }));
  });
}

function encloses(outer: NixBinding, inner: NixBinding): boolean {
  return outer.start < inner.start && inner.semicolon < outer.semicolon;
}

/** Sets an option; null removes it. */
export function putOption(now: Modules, option: OptionNames, value: NixText | null): Proposal {
  if (value === null) return bindingsOf(now, option).flatMap((one) => dropBinding(one));
  const replaced = replaceOption(now().sources, option, writeValue(value)(null));
  return replaced.length > 0 ? replaced : insert(now, option, writeValue(value));
}

/** A new option goes beside its siblings, else into the first module with interfaces: other hosts may import the rest. */
function insert(now: Modules, option: OptionNames, value: ValueText): Proposal {
  const [kind, depth] =
    option[0] === "networking" ? [["networking", "interfaces"], 3] : [["systemd", "network"], 4];
  const [near] = [option.slice(0, depth), kind].flatMap((prefix) => bindingsOf(now, prefix));
  return (
    [near ? [near.source] : now().sources.slice(0, 1), now().sources].flatMap((some) =>
      insertOption(some, option, value),
    )[0] ?? []
  );
}

function writeValue(value: NixText): ValueText {
  return (indent) => {
    if (typeof value === "string") return value;
    const inner = indent === null ? null : `${indent}  `;
    const parts = Object.entries(value).map(
      ([name, each]) => `${writeName(name)} = ${writeValue(each)(inner)};`,
    );
    return inner === null
      ? `{ ${parts.join(" ")} }`
      : `{\n${parts.map((part) => `${inner}${part}\n`).join("")}${indent}}`;
  };
}

function dropBinding(binding: BoundOption): Proposal {
  const { source, start, semicolon: end } = binding;
  const [line, { above }] = [lineOf(source.text, start), commentsOf(binding)];
  return [
    ...(above.length > 0 ? removeLines(source, line - above.length, line - 1) : []),
    ...removePiece({ path: source.path, source, start, end, binding }),
  ];
}

/** The comments of a binding that has its lines to itself. */
function commentsOf({ source: { text }, start, semicolon }: BoundOption) {
  const before = text.slice(text.lastIndexOf("\n", start) + 1, start);
  const behind = before.trim() === "" ? /^[ \t]*(#.*)?\r?\n/.exec(text.slice(semicolon + 1)) : null;
  const line = lineOf(text, start);
  const above = behind === null ? [] : linesOf(text, commentsAbove(text, line), line - 1);
  return { indent: indentOf(before), above: above.map((each) => each.trim()), behind: behind?.[1] };
}

/** Adds a string to a list, or removes it. A computed list is an obstacle. */
export function* putItem(now: Modules, option: OptionNames, item: string, isListed: boolean): Rewrites {
  const [lists, written] = [bindingsOf(now, option), writeString(item)];
  const [first] = lists;
  if (first === undefined) return yield isListed ? putOption(now, option, `[ ${written} ]`) : [];
  const dropFrom = ({ source, valueStart, semicolon }: BoundOption): Proposal =>
    source.tokens
      .filter(({ at }) => valueStart < at && at < semicolon && source.text.startsWith(written, at))
      .flatMap(({ at: start }) =>
        removePiece({ path: source.path, source, start, end: start + written.length, binding: undefined }),
      );
  const splices = (isListed ? insertItemInto(first.source, first, written) : lists.flatMap(dropFrom)) ?? [];
  const source = { file: first.source.path, line: lineOf(first.source.text, first.start), column: 1 };
  yield splices.length > 0 ? splices : { found: `a computed value in \`${option.join(".")}\``, source };
}

/** The value of a binding as it is written. */
export function textOf({ source, valueStart, semicolon }: BoundOption): string {
  return source.text.slice(valueStart, semicolon);
}

/** Moves bindings with their comments into another set at the same depth. `rewrite` may change each value's text. */
export function* moveBindings(
  now: Modules,
  moved: readonly BoundOption[],
  to: OptionNames,
  rewrite = (text: string): string => text,
): Rewrites {
  yield moved.flatMap(dropBinding);
  const optionOf = ({ path }: BoundOption): OptionNames => [...to, ...path.slice(to.length).map(String)];
  for (const binding of moved) yield putOption(now, optionOf(binding), null);
  for (const binding of moved) {
    const [option, { indent, above, behind }] = [optionOf(binding), commentsOf(binding)];
    const text = rewrite(textOf(binding)).replaceAll("\r", "");
    // The value may use names that only its own file defines.
    const home = () => ({
      ...now(),
      sources: now().sources.filter(({ path }) => path === binding.source.path),
    });
    yield insert(home, option, (own) => text.replaceAll(`\n${indent}`, `\n${own ?? indent}`));
    const comments = [...above, ...(behind === undefined ? [] : [behind])];
    const placed =
      comments.length > 0 && bindingsOf(home, option).find(({ path }) => isSameList(path, option));
    if (placed)
      yield insertLines(
        placed.source,
        lineOf(placed.source.text, placed.start) - 1,
        comments.map((each) => commentsOf(placed).indent + each),
      );
  }
}
