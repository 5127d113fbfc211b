import { isWord, trackOpen } from "./binding-code.js";
import { tokenize } from "./lexer.js";
import type { Token } from "./tokens.js";

/** A mention of a name, other than its definition. */
interface Use {
  readonly name: string;
  /** Whether a fixed attribute is selected from it, or tested for. */
  readonly isSelected: boolean;
  /** The binding that takes the value as it is, or inside a string. */
  readonly copy: { readonly name: string; readonly isLet: boolean } | null;
}

/**
 * Returns the names of the attributes to which the files copy an option, as in `Gateway = cfg.router;`. Null if they may
 * use it in any other way: in a call or condition, or as part of a set. Names are matched without their scopes, which errs towards null.
 */
export function buildCopyFinder(
  texts: ReadonlyMap<string, string>,
): (path: readonly string[]) => readonly string[] | null {
  let files: readonly (readonly Use[])[] | undefined;
  return (path) => {
    files ??= [...texts.values()].map((text) => listUses(tokenize(text)));
    const ofSets = files.flatMap((uses) => follow(uses, path.slice(0, -1)));
    const copies = files.flatMap((uses) => follow(uses, path.slice(-1)));
    if (ofSets.length > 0 || copies.includes(null)) return null;
    return copies.filter((name) => name !== null);
  };
}

/** Where the values of these names end up, through any `let`: in an attribute, or elsewhere (null). */
function follow(uses: readonly Use[], first: readonly string[]): readonly (string | null)[] {
  const names = new Set(first);
  const ends: (string | null)[] = [];
  for (const name of names)
    for (const { copy } of uses.filter((use) => use.name === name && !use.isSelected)) {
      if (copy?.isLet) names.add(copy.name);
      else ends.push(copy?.name ?? null);
    }
  return ends;
}

function listUses(tokens: readonly Token[]): readonly Use[] {
  const copies = findCopies(tokens);
  return tokens.flatMap(({ kind, text }, at) => {
    const isName = kind === "identifier" || (kind === "string-text" && isWord(tokens[at - 2], "."));
    if (!isName || isWord(tokens[at + 1], "=")) return [];
    const isSelected = isWord(tokens[at + 1], ".", "?") && tokens[at + 2]?.kind === "identifier";
    return { name: text, isSelected, copy: copies.get(at) ?? null };
  });
}

/** The bindings that only copy a value, by the index of each token of that value. */
function findCopies(tokens: readonly Token[]): ReadonlyMap<number, Use["copy"]> {
  const open: Token[] = [];
  const copies = new Map<number, Use["copy"]>();
  for (const [at, token] of tokens.entries()) {
    trackOpen(open, token);
    if (!isWord(token, "=")) continue;
    const copy = { name: tokens[at - 1]?.text ?? "", isLet: isWord(open.at(-1), "let") };
    if (copy.isLet && !isWord(tokens[at - 2], "let", ";")) continue;
    const length = copyLength(tokens.slice(at + 1, at + LONGEST_COPY));
    for (let offset = 1; offset <= length; offset++) copies.set(at + offset, copy);
  }
  return copies;
}

const LONGEST_COPY = 40;

/** One letter for each token: `a.b`, `a.b or { }` or `"${a.b}/24"`, alone or in a list. */
const COPY = /^\[?(?:n(?:\.n)*(?:o\{\})?|s(?:s|<n(?:\.n)*>)*)\]?(?=;)/;

function copyLength(tokens: readonly Token[]): number {
  return COPY.exec(tokens.map(letterOf).join(""))?.[0].length ?? 0;
}

function letterOf({ kind, text }: Token): string {
  if (kind.startsWith("string")) return "s";
  if (kind.startsWith("interpolation")) return kind === "interpolation-open" ? "<" : ">";
  if (text === "or") return "o";
  if (kind === "identifier") return "n";
  return /^[.;[\]{}]$/.test(text) ? text : "?";
}
