import { countBelow, type Source } from "#model/index.js";

/** Turns offsets of one file into lines and columns, both from 1; columns count UTF-16 units. */
export interface Positions {
  readonly file: string;
  readonly sourceAt: (offset: number) => Source;
}

/** Reads the line starts once; each look-up is a binary search. */
export function buildPositions(file: string, text: string): Positions {
  const starts = [0];
  for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) starts.push(at + 1);
  return { file, sourceAt: (offset) => locate(file, starts, offset) };
}

function locate(file: string, starts: readonly number[], offset: number): Source {
  const line = countBelow(starts, (start) => start, offset + 1);
  return { file, line, column: offset - (starts[line - 1] ?? 0) + 1 };
}
