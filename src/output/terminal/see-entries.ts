import { packagePath } from "#disk/index.js";
import type { Topic } from "#model/index.js";
import type { CommandContext } from "./context.js";
import type { FormatOptions } from "./format-options.js";

const PAGE = packagePath("docs/troubleshooting.md");

/** Names the entries that explain a result. Uses standard error, so that the result contains no local path. Only for text output. */
export function seeEntries(
  topics: Iterable<Topic>,
  { json, format = "text" }: FormatOptions,
  context: Pick<CommandContext, "note">,
): void {
  const text = renderEntries(topics);
  if (text !== "" && json !== true && format === "text") context.note(text);
}

/** One line for each topic, however often it is given. */
export function renderEntries(topics: Iterable<Topic>): string {
  return [...new Set(topics)].map((topic) => `  See:   ${PAGE}#${topic}\n`).join("");
}
