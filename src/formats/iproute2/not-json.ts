import type { Issue } from "#model/index.js";
import { sourceAt } from "./json-position.js";
import { say } from "./messages.js";

/** Longer than any message of a command. */
const LONGEST_LINE = 200;

/** Says why a text is no JSON from this offset on: it was cut off, it holds the words of a command, or it is damaged there. */
export function notJson(file: string, text: string, offset: number): Issue {
  if (offset >= text.trimEnd().length)
    return say.notJson(sourceAt(file, text, offset), "the end of the file");
  const start = offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1;
  const line = (text.slice(start, start + LONGEST_LINE).split("\n", 1)[0] ?? "").trim();
  if (/^(?:[^[\]{}",]|\[sudo\]).*\s|^`{3}/.test(line))
    return say.words(sourceAt(file, text, start), line, /^\s*[[{]["{\s\]]/m.test(text));
  const found = text.slice(offset, offset + 20).trim();
  const isClosed = /[\]}]$/.test(text.trimEnd());
  return isClosed
    ? say.damaged(sourceAt(file, text, offset), found)
    : say.notJson(sourceAt(file, text, offset), `\`${found}\``);
}
