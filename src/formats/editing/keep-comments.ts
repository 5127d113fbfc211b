import { diffArrays } from "diff";

/** A line that has an effect, and the comments and blank lines above it. Those at the end of a file are above an empty line. */
interface Setting {
  readonly above: readonly string[];
  readonly line: string;
}

/** The three texts of a file that a run writes. */
export interface FileVersions {
  /** What the plan was made from. */
  readonly copy: string;
  /** What the host has now. */
  readonly own: string;
  readonly planned: string;
}

/**
 * The planned text, with the comments that someone has added on the host and without those that were removed there. Returns null if
 * the host's file differs from the copy in more than blank lines and lines that are only a comment.
 */
export function keepComments(path: string, texts: FileVersions): string | null {
  const copy = splitSettings(path, texts.copy);
  const own = splitSettings(path, texts.own);
  const planned = splitSettings(path, texts.planned);
  if (copy.length !== own.length || copy.some(({ line }, index) => line !== own[index]?.line)) return null;
  const origins = findOrigins(copy, planned);
  if (origins === null) return null;
  const lines: string[] = [];
  let next = 0;
  for (const [index, { above, line }] of planned.entries()) {
    // The comments above a line that the plan removes go to the line that takes its place.
    const end = origins[index] ?? next;
    const comments = (settings: readonly Setting[]) => settings.slice(next, end).flatMap((one) => one.above);
    lines.push(...mergeComments(comments(copy), comments(own), above), line);
    next = end;
  }
  return lines.map((line, index) => (index < lines.length - 2 ? withLineEnd(line) : line)).join("");
}

/** Comparing two texts is quadratic in the number of changed lines. */
const MOST_CHANGED_LINES = 4000;

/** For each planned setting, how many settings of the copy it and those before it stand for. */
function findOrigins(copy: readonly Setting[], planned: readonly Setting[]): readonly number[] | null {
  const changes = diffArrays([...copy], [...planned], {
    comparator: (one, other) => one.line === other.line,
    maxEditLength: MOST_CHANGED_LINES,
  });
  if (changes === undefined) return null;
  const origins: number[] = [];
  let passed = 0;
  for (const { added, removed, count } of changes) {
    for (let index = 0; index < count; index += 1) {
      if (!added) passed += 1;
      if (!removed) origins.push(passed);
    }
  }
  return origins;
}

function mergeComments(
  copy: readonly string[],
  own: readonly string[],
  planned: readonly string[],
): readonly string[] {
  if (planned.join("") === copy.join("")) return own;
  const [had, has, plans] = [new Set(copy), new Set(own), new Set(planned)];
  const added = own.filter((line) => !had.has(line) && !plans.has(line));
  return [...planned.filter((line) => has.has(line) || !had.has(line)), ...added];
}

function splitSettings(path: string, text: string): readonly Setting[] {
  const settings: Setting[] = [];
  let above: string[] = [];
  let isContinued = false;
  for (const line of text.match(/[^\n]*\n|[^\n]+/g) ?? []) {
    if (!isContinued && isComment(path, line)) above.push(line);
    else {
      settings.push({ above, line });
      above = [];
    }
    isContinued = line.trimEnd().endsWith("\\");
  }
  return [...settings, { above, line: "" }];
}

/** Some lines only look like a comment, and in some formats a backslash takes the next line into one. */
function isComment(path: string, line: string): boolean {
  const text = line.trim();
  if (text.endsWith("\\") || /^#(!|cloud-config|include)/.test(text)) return false;
  return text === "" || text.startsWith("#") || (text.startsWith(";") && /\/(systemd\/|sysctl\.)/.test(path));
}

function withLineEnd(line: string): string {
  return line.endsWith("\n") ? line : `${line}\n`;
}
