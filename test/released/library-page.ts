/** The exports that a release's `docs/library.md` names, sorted. */
export interface NamedExports {
  readonly functions: readonly string[];
  readonly types: readonly string[];
}

/** A function is shown as a call, or is in a list of names that starts an item or follows "declarations for". A type is capitalised. */
export function namedExports(page: string): NamedExports {
  const prose = page.replace(/^```.*?^```/gms, "");
  const lists = prose.match(/^- `\w+`(?:(?:,| and) `\w+`)+|declarations for [^.]*/gm) ?? [];
  const listed = lists.flatMap((list) => list.replace(/\([^)]*\)/g, "").match(/(?<=`)\w+(?=`)/g) ?? []);
  const called = prose.match(/(?<=`)\w+(?=\()/g) ?? [];
  const types = prose.match(/(?<=`)[A-Z][a-z]\w+(?=`)/g) ?? [];
  return { functions: [...new Set([...called, ...listed])].sort(), types: [...new Set(types)].sort() };
}
