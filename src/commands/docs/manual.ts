import { readdirSync, readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";
import { err, type Failure, failure, nearestNames, ok, type Result } from "#model/index.js";
import { quoted } from "#model/text/index.js";

/** A page of the manual, or one of its sections. */
export interface ManualExcerpt {
  /** Its file in `docs`, without `.md`. */
  readonly page: string;
  /** Its headings, paragraphs, lists, tables and fenced blocks, as Markdown. */
  readonly blocks: readonly string[];
}

/** A fenced block, which may contain blank lines, or the lines up to the next blank one. */
const BLOCK = /^(`{3,}).*\n(?:.*\n)*?\1$|^.+(?:\n.+)*/gm;

/** Reads the page of that name, or else each section of any page that has it as its anchor. `section` then picks a part of those. */
export function readManual(topic = "README", section?: string): Result<readonly ManualExcerpt[], Failure> {
  const found = listPages().includes(topic)
    ? [readPage(topic)]
    : cutSections(listPages().map(readPage), topic);
  if (found.length === 0) {
    const names = listTopics();
    const near = names.find((name) => name.startsWith(topic)) ?? nearestNames(topic, names)[0];
    const hint = `${near === undefined ? "" : `Did you mean \`${near}\`? `}\`pointsman docs\` prints the contents. For options, run \`pointsman COMMAND --help\`.`;
    return err(failure("usage", `The manual has no topic \`${topic}\`.`, { hint }));
  }
  const parts = section === undefined ? found : cutSections(found, section);
  if (parts.length > 0) return ok(parts);
  const hint = `Use one of ${quoted(listAnchors(found))}.`;
  return err(failure("usage", `The topic \`${topic}\` has no section \`${section}\`.`, { hint }));
}

/** The names of all pages, sorted. */
export function listPages(): readonly string[] {
  return readdirSync(packagePath("docs"))
    .filter((path) => path.endsWith(".md"))
    .map((path) => path.slice(0, -".md".length))
    .sort();
}

/** All names that `readManual` finds: first those of the pages, then those of their sections. */
export function listTopics(): readonly string[] {
  return [...new Set([...listPages(), ...listAnchors(listPages().map(readPage))])];
}

function readPage(page: string): ManualExcerpt {
  return { page, blocks: readFileSync(packagePath(`docs/${page}.md`), "utf8").match(BLOCK) ?? [] };
}

/** The first section with that anchor in each excerpt. A section includes those below it. */
function cutSections(excerpts: readonly ManualExcerpt[], section: string): readonly ManualExcerpt[] {
  return excerpts.flatMap(({ page, blocks }) => {
    const headings = listHeadings(blocks);
    const start = headings.find(({ anchor }) => anchor === section.toLowerCase());
    if (start === undefined) return [];
    const end = headings.find(({ at, level }) => at > start.at && level <= start.level);
    return { page, blocks: blocks.slice(start.at, end?.at) };
  });
}

/** The title of a page is left out, because the page has its own name. */
function listAnchors(excerpts: readonly ManualExcerpt[]): readonly string[] {
  return excerpts.flatMap(({ blocks }) =>
    listHeadings(blocks).flatMap(({ level, anchor }) => (level > 1 ? anchor : [])),
  );
}

function listHeadings(blocks: readonly string[]): readonly { at: number; level: number; anchor: string }[] {
  return blocks.flatMap((block, at) => {
    const [, marks, title = ""] = /^(#+) (.*)/.exec(block) ?? [];
    return marks === undefined ? [] : { at, level: marks.length, anchor: anchorOf(title) };
  });
}

/** Its `<a id>`, or else the anchor that GitHub derives. */
function anchorOf(title: string): string {
  const words = title.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, "");
  return /<a id="([^"]+)">/.exec(title)?.[1] ?? words.replaceAll(" ", "-");
}
