import type { Issue, Severity, Source } from "#model/index.js";
import { truncate } from "#model/text/index.js";

type Build = (
  severity: Severity,
  code: string,
  source: Source | null,
  text: readonly [message: string, hint: string],
) => Issue;

/** Builds the issues of one dialect, whose name stands before the slash of each code. */
export function issueBuilder(dialect: string): Build {
  return (severity, code, source, [message, hint]) => ({
    code: `${dialect}/${code}`,
    severity,
    message,
    source,
    hint,
  });
}

/** One row of a table of issues. */
export type IssueText = readonly [Severity, message: string, hint: string];

/** Builds issues by their code in a table; `values` take the places of `%s` in message and then hint, in order. */
export function issueTable<Code extends string>(
  dialect: string,
  texts: Readonly<Record<Code, IssueText>>,
): (code: Code, source: Source, ...values: readonly string[]) => Issue {
  return (code, source, ...values) => {
    const [severity, message, hint] = texts[code];
    const left = values.map((value) => truncate(value.replace(/[\p{Cc}\u2028\u2029]/gu, "\uFFFD")));
    const fill = (text: string): string => text.replaceAll("%s", () => left.shift() ?? "");
    return issueBuilder(dialect)(severity, code, source, [fill(message), fill(hint)]);
  };
}

/** Enough to correct the files; what has more is no configuration. */
export const MAX_ISSUES = 1000;

/** The first issues, and one that says so where there are more. */
export function cutIssues(
  issues: readonly Issue[],
  say: (code: "too-many", source: Source, most: string) => Issue,
): readonly Issue[] {
  const source = issues[MAX_ISSUES]?.source ?? null;
  if (source === null) return issues;
  return [...issues.slice(0, MAX_ISSUES), say("too-many", source, String(MAX_ISSUES))];
}

/** The first character of a file, where no better place is known. */
export function startOf(file: string): Source {
  return { file, line: 1, column: 1 };
}
