import type { Source } from "#model/index.js";

/** One node of a YAML document. */
export type YamlTree = YamlScalar | YamlList | YamlMap;

/** A scalar as written, quotes and escapes resolved; an absent value is the empty text. */
export interface YamlScalar {
  readonly kind: "scalar";
  readonly text: string;
  /** Distinguishes `""` from an absent value, and `"10"` from `10`. */
  readonly isQuoted: boolean;
  /** A tag, such as `!` or `!vault`, precedes the text. */
  readonly hasTag?: true;
  readonly source: Source;
}

/** A sequence. */
export interface YamlList {
  readonly kind: "list";
  readonly items: readonly YamlTree[];
  readonly source: Source;
}

/** A mapping, in the order of the file; each key once. */
export interface YamlMap {
  readonly kind: "map";
  readonly entries: readonly YamlEntry[];
  /** Set if a key is duplicated: every entry, as written. */
  readonly written?: readonly YamlEntry[];
  readonly source: Source;
}

/** One key of a mapping with its value. */
export interface YamlEntry {
  readonly key: string;
  /** The location of the key. */
  readonly source: Source;
  readonly value: YamlTree;
}

/** What is wrong with the text. */
export interface YamlProblem {
  /**
   * `syntax`: the text is not YAML. `size`: it may be YAML, but is larger or deeper than any configuration. `duplicate`: a key appears
   * twice; the later one is kept.
   */
  readonly kind: "syntax" | "size" | "duplicate";
  /** What was expected and found, in sentence case. */
  readonly message: string;
  readonly source: Source;
}

/** The outcome of reading one text: a tree (null where there is none) and what is wrong. */
export interface YamlText {
  readonly tree: YamlTree | null;
  readonly problems: readonly YamlProblem[];
  /** Where a further document begins that is not empty; it was not read. */
  readonly nextDocument?: Source;
}

/** The entry of that key, or null. */
export function entryOf(map: YamlMap, key: string): YamlEntry | null {
  return map.entries.find((entry) => entry.key === key) ?? null;
}
