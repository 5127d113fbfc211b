import { stringify } from "yaml";
import { isTreeList, isTreeMap, type Tree, type TreeComment, type TreeMap } from "./described.js";

/** Mappings that are easy to read on a single line. */
const IN_ONE_LINE = /^(?:fileOwners|macs|drivers|versions|sysctls|links|routes)$/;
const WIDTH = 110;

/** The position of an entry: its key path and indentation. */
export interface TreePlace {
  readonly path: readonly string[];
  readonly indent: string;
  readonly comments: readonly TreeComment[];
}

/** Writes the entries of a mapping as lines of YAML, each below its comment. */
export function renderMap(map: TreeMap, place: TreePlace): readonly string[] {
  return Object.entries(map).flatMap(([key, value]) =>
    renderEntry(value, { ...place, path: [...place.path, key] }),
  );
}

/** Writes one key with its value. */
function renderEntry(value: Tree, place: TreePlace): readonly string[] {
  const { path, indent, comments } = place;
  const name = path.at(-1) ?? "";
  const key = `${indent}${renderInline(name)}:`;
  const above = comments.filter((comment) => comment.path.join("\0") === path.join("\0"));
  const lines = above.flatMap(({ text }) => renderComment(text, indent));
  const deeper = `${indent}  `;
  if (isTreeMap(value) && Object.keys(value).length > 0 && !IN_ONE_LINE.test(name))
    return [...lines, key, ...renderMap(value, { ...place, indent: deeper })];
  if (isTreeList(value) && value.some(isTreeMap)) return [...lines, key, ...renderItems(value, deeper)];
  return [...lines, `${key} ${renderInline(value)}`];
}

/** Writes items of a list, each in one line. */
function renderItems(items: readonly Tree[], indent: string): readonly string[] {
  return items.map((item) => `${indent}- ${renderInline(item)}`);
}

/** Writes a value on one line. MAC addresses are quoted because older parsers read some as numbers. */
export function renderInline(value: Tree): string {
  if (isTreeList(value)) return `[${value.map(renderInline).join(", ")}]`;
  if (isTreeMap(value)) {
    const entries = Object.entries(value).map(([key, one]) => `${renderInline(key)}: ${renderInline(one)}`);
    return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
  }
  if (/^[0-9a-f]{2}(?::[0-9a-f]{2}){5}$/i.test(String(value))) return `"${value}"`;
  // Serialising a one-item list quotes anything that is special in flow style.
  return stringify([value], { collectionStyle: "flow", lineWidth: 0 }).trim().slice(1, -1).trim();
}

/** Text from a host is flattened to one line; long lines are wrapped between words. */
export function renderComment(text: string, indent: string): readonly string[] {
  return text.split("\n").flatMap((line) => {
    const lines = [""];
    for (const word of line.split(/[\s\p{Cc}]+/u)) {
      if ((lines.at(-1) ?? "").length + word.length + indent.length >= WIDTH) lines.push("");
      lines.push(`${lines.pop() ?? ""} ${word}`);
    }
    return lines.map((one) => `${indent}#${one}`);
  });
}
