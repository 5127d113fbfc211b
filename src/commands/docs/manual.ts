import { readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { packagePath } from "#disk/index.js";
import { err, type Failure, failure, nearestNames, ok, type Result, TOPICS } from "#model/index.js";
import { quoted } from "#model/text/index.js";

/** A page of the manual, or one of its sections. */
export interface ManualExcerpt {
  /** The path below `docs`, without `.md`. */
  readonly page: string;
  /** Its headings, paragraphs, lists, tables and fenced blocks, as Markdown. */
  readonly blocks: readonly string[];
}

/** A fenced block, which may contain blank lines, or the lines up to the next blank one. */
const BLOCK = /^(`{3,}).*\n(?:.*\n)*?\1$|^.+(?:\n.+)*/gm;

/** Reads an entry on troubleshooting, or a page. The directory of a page may be left out. */
export function readManual(topic = "README", section?: string): Result<ManualExcerpt, Failure> {
  if (TOPICS.some((each) => each === topic)) return readManual("troubleshooting", topic);
  const pages = listPages();
  const page =
    pages.find((each) => each === topic || each === `${topic}/README`) ??
    pages.find((each) => basename(each) === topic);
  if (page === undefined) {
    const names = [...pages.map((each) => basename(each)), ...TOPICS];
    const near = names.find((name) => name.startsWith(topic)) ?? nearestNames(topic, names)[0];
    const hint = `${near === undefined ? "" : `Did you mean \`${near}\`? `}\`pointsman docs\` prints the contents. For options, run \`pointsman COMMAND --help\`.`;
    return err(failure("usage", `The manual has no topic \`${topic}\`.`, { hint }));
  }
  const blocks = readFileSync(packagePath(`docs/${page}.md`), "utf8").match(BLOCK) ?? [];
  return section === undefined ? ok({ page, blocks }) : cutSection({ page, blocks }, section);
}

/** The names of all pages, sorted. */
export function listPages(): readonly string[] {
  return readdirSync(packagePath("docs"), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".md"))
    .map((path) => path.slice(0, -".md".length))
    .sort();
}

/** A section includes those below it. */
function cutSection({ page, blocks }: ManualExcerpt, section: string): Result<ManualExcerpt, Failure> {
  const headings = blocks.flatMap((block, at) => {
    const [, marks, title = ""] = /^(#+) (.*)/.exec(block) ?? [];
    return marks === undefined ? [] : { at, level: marks.length, anchor: anchorOf(title) };
  });
  const start = headings.find(({ anchor }) => anchor === section.toLowerCase());
  if (start === undefined) {
    const hint = `Use one of ${quoted(headings.map(({ anchor }) => anchor))}.`;
    return err(failure("usage", `The page \`${page}\` has no section \`${section}\`.`, { hint }));
  }
  const end = headings.find(({ at, level }) => at > start.at && level <= start.level);
  return ok({ page, blocks: blocks.slice(start.at, end?.at) });
}

/** Its `<a id>`, or else the anchor that GitHub derives. */
function anchorOf(title: string): string {
  const words = title.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, "");
  return /<a id="([^"]+)">/.exec(title)?.[1] ?? words.replaceAll(" ", "-");
}
