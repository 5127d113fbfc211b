import {
  insertAt,
  lineAt,
  lineCount,
  mapAt,
  pairOf,
  type Splice,
  startOf,
  type YamlFile,
} from "#formats/editing/index.js";
import { isSameList } from "#model/index.js";
import type { DescribedFleet, TreeComment } from "./described.js";
import { renderComment } from "./render-tree.js";

/** Updates or removes unedited comments from earlier runs. Comments that the operator wrote or changed are kept. */
export function mergeComments(
  file: YamlFile,
  last: readonly TreeComment[],
  now: DescribedFleet,
  removed: readonly (readonly string[])[],
): readonly Splice[] {
  return last.flatMap((comment): readonly Splice[] => {
    const { path } = comment;
    const pair = pairOf(mapAt(file, path.slice(0, -1)), path.at(-1) ?? "");
    const start = startOf(pair?.key);
    if (start === -1 || !(isSaidNow(now, path) || removed.some((one) => isSameList(one, path)))) return [];
    const line = lineCount(file.text.slice(0, start + 1));
    const indent = file.text.slice(lineAt(file.text, line)?.start ?? start, start);
    const before = renderComment(comment.text, indent);
    const above = before.map((_, index) => lineAt(file.text, line - before.length + index));
    const stands = above.every((one, index) => one?.text === before[index]);
    const text = now.comments.find((one) => one.path.join("\0") === path.join("\0"))?.text;
    if (!stands || text === comment.text) return [];
    const after = text === undefined ? [] : renderComment(text, indent);
    const [first] = above;
    const end = above.at(-1)?.next;
    if (first === null || first === undefined || end === undefined) return [];
    const added = insertAt(file, first.start, after.map((one) => `${one}\n`).join(""));
    return added.map((splice) => ({ ...splice, end }));
  });
}

/** Nothing new is known of a host that did not answer. */
function isSaidNow({ tree }: DescribedFleet, path: readonly string[]): boolean {
  let value: unknown = tree;
  for (const key of path) {
    if (typeof value !== "object" || value === null || !(key in value)) return false;
    value = Reflect.get(value, key);
  }
  return true;
}
