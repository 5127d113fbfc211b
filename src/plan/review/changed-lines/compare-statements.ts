import type { FileStatement } from "#formats/reading/index.js";
import { type Group, groupBy, grouped } from "#model/index.js";

/** A statement that the other side lacks, or has at a different position among those with the same key. */
export interface ChangedStatement<S extends FileStatement> {
  readonly side: "before" | "after";
  readonly statement: S;
  /** All statements of its block. */
  readonly block: readonly S[];
  /** The values that the other side has in its place. */
  readonly others: readonly string[];
}

/** Above this many changed blocks of one scope, they are paired in their order. */
const MAX_MATCHED = 50;

/** Compares two lists of statements. The order of blocks and keys is ignored; the order of one key's values matters. */
export function compareStatements<S extends FileStatement>(
  before: readonly S[],
  after: readonly S[],
): readonly ChangedStatement<S>[] {
  const [old, young] = [groupBy(before, ({ scope }) => scope), groupBy(after, ({ scope }) => scope)];
  return [...new Set([...young.keys(), ...old.keys()])]
    .filter((scope) => !areAlike(old.get(scope), young.get(scope)))
    .flatMap((scope) => pairBlocks(blocksOf(old.get(scope)), blocksOf(young.get(scope))))
    .flatMap(([was, is]) => compareBlocks(was, is));
}

/** The same lines in the same blocks. Blocks are numbered through their file, so one more shifts all that follow. */
function areAlike(before: readonly FileStatement[] = [], after: readonly FileStatement[] = []): boolean {
  const shift = (after[0]?.block ?? 0) - (before[0]?.block ?? 0);
  const isAlike = (was: FileStatement, is?: FileStatement): boolean =>
    was.key === is?.key &&
    was.value === is.value &&
    was.source.file === is.source.file &&
    was.block + shift === is.block &&
    (was.block === 0) === (is.block === 0);
  return before.length === after.length && before.every((was, at) => isAlike(was, after[at]));
}

/** Block 0 is one block in all files. */
function blocksOf<S extends FileStatement>(statements: readonly S[] = []): readonly Group<S>[] {
  return grouped(statements, ({ block, source }) => (block === 0 ? "" : `${source.file} ${block}`));
}

function lineOf({ key, value }: FileStatement): string {
  return `${key}=${value}`;
}

/** Skips blocks that are equal on both sides. Pairs each remaining block with the most similar one, if any. */
function pairBlocks<S extends FileStatement>(
  before: readonly Group<S>[],
  after: readonly Group<S>[],
): readonly (readonly [readonly S[], readonly S[]])[] {
  const textOf = (block: readonly S[]): string => block.map(lineOf).join("\n");
  const gone = new Set<readonly S[]>(subtract(before, after, textOf));
  const pairs = subtract(after, before, textOf).map((block) => {
    const [first = []] = gone;
    const was = gone.size > MAX_MATCHED ? first : findLikest(block, [...gone]);
    gone.delete(was);
    return [was, block] as const;
  });
  return [...pairs, ...[...gone].map((block) => [block, []] as const)];
}

function findLikest<S extends FileStatement>(
  block: readonly S[],
  candidates: readonly (readonly S[])[],
): readonly S[] {
  const lines = new Set(block.map(lineOf));
  const shared = candidates.map((other) => other.filter((each) => lines.has(lineOf(each))).length);
  return candidates[shared.indexOf(Math.max(...shared))] ?? [];
}

function compareBlocks<S extends FileStatement>(
  before: readonly S[],
  after: readonly S[],
): readonly ChangedStatement<S>[] {
  const [old, young] = [groupBy(before, ({ key }) => key), groupBy(after, ({ key }) => key)];
  return [...new Set([...young.keys(), ...old.keys()])].flatMap((key) => {
    if (areAlike(old.get(key), young.get(key))) return [];
    const [gone, added] = compareValues(old.get(key) ?? [], young.get(key) ?? []);
    const [was, is] = [gone.map(({ value }) => value), added.map(({ value }) => value)];
    return [
      ...added.map((statement) => ({ side: "after", statement, block: after, others: was }) as const),
      ...gone.map((statement) => ({ side: "before", statement, block: before, others: is }) as const),
    ];
  });
}

/** The removed and added values. A value that swaps places with another counts as both. */
function compareValues<S extends FileStatement>(
  before: readonly S[],
  after: readonly S[],
): readonly [gone: readonly S[], added: readonly S[]] {
  const [gone, added] = [
    new Set(subtract(before, after, spellingOf)),
    new Set(subtract(after, before, spellingOf)),
  ];
  const kept = after.filter((each) => !added.has(each));
  for (const [index, was] of before.filter((each) => !gone.has(each)).entries()) {
    const is = kept[index];
    if (is === undefined || spellingOf(is) === spellingOf(was)) continue;
    gone.add(was);
    added.add(is);
  }
  return [[...gone], [...added]];
}

/** Maps synonyms to one spelling. */
const SPELLINGS: ReadonlyMap<string, string> = new Map([
  ...["true", "yes", "on"].map((word) => [word, "1"] as const),
  ...["false", "no", "off"].map((word) => [word, "0"] as const),
  ["0.0.0.0/0", "default"],
]);

function spellingOf({ value }: FileStatement): string {
  return SPELLINGS.get(value.toLowerCase()) ?? value;
}

/** Multiset difference: each of the others removes one equal item from the list. */
function subtract<T>(items: readonly T[], others: readonly T[], textOf: (item: T) => string): readonly T[] {
  const counts = new Map([...groupBy(others, textOf)].map(([text, group]) => [text, group.length]));
  return items.filter((item) => {
    const text = textOf(item);
    const left = counts.get(text) ?? 0;
    counts.set(text, left - 1);
    return left <= 0;
  });
}
