import type { Failure, Topic } from "#model/index.js";
import type { CommandContext } from "./context.js";
import type { FormatOptions } from "./format-options.js";
import { topicsOfFailure } from "./topics.js";

/** Names the commands that explain a result, on standard error. Only for text output. */
export function seeEntries(
  topics: Iterable<Topic>,
  { json, format = "text" }: FormatOptions,
  context: Pick<CommandContext, "note">,
): void {
  const text = renderEntries(topics);
  if (text !== "" && json !== true && format === "text") context.note(text);
}

/** The lines that lead from a failure to the manual. */
export function renderEntriesOfFailure(failure: Failure): string {
  if (failure.entry === undefined) return renderEntries(topicsOfFailure(failure));
  const { page, key } = failure.entry;
  return renderEntries([key === null ? page : `${page} ${key.replace("$", "")}`]);
}

/** One line for each topic, however often it is given. */
export function renderEntries(topics: Iterable<string>): string {
  return [...new Set(topics)].map((topic) => `  See:   \`pointsman docs ${topic}\`\n`).join("");
}
