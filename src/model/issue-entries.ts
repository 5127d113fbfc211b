import type { Issue, Severity, Source } from "./issue.js";

/** The words of an issue. It names a severity only if that depends on its values. */
type Text = Pick<Issue, "message" | "hint" | "concerns" | "lease" | "about"> & {
  readonly severity?: Severity;
};

/** Makes the entries of a message catalogue for issues of one severity. */
export interface IssueEntries {
  /** An entry that takes the source, and then the values of its text. */
  <Values extends unknown[]>(
    code: string,
    text: (...values: Values) => Text,
  ): (source: Source | null, ...values: Values) => Issue;
  /** An entry that takes only the values, and finds the source in them. */
  located<Values extends unknown[]>(
    code: string,
    text: (...values: Values) => Text & Pick<Issue, "source">,
  ): (...values: Values) => Issue;
}

/**
 * Makes catalogue entries for issues with the codes `area/...`. Values that are strings go through `clean` first.
 *
 * @example
 * const { error } = issuesOf("uci");
 * const say = { badName: error("bad-name", (name: string) => ({ message: `Found ${name}.`, hint: "Rename it." })) };
 * say.badName(source, "a b");
 */
export function issuesOf(
  area: string,
  clean = (value: string): string => value,
): Readonly<Record<Severity, IssueEntries>> {
  const cleaned = <Values extends unknown[]>(values: Values): Values =>
    values.map((value) => (typeof value === "string" ? clean(value) : value)) as Values;

  function entriesOf(severity: Severity): IssueEntries {
    function build(code: string, source: Source | null, { message, ...rest }: Text): Issue {
      return { code: `${area}/${code}`, severity, message, source, ...rest };
    }
    const entry: IssueEntries =
      (code, text) =>
      (source, ...values) =>
        build(code, source, text(...cleaned(values)));
    entry.located =
      (code, text) =>
      (...values) =>
        build(code, null, text(...cleaned(values)));
    return entry;
  }
  return { error: entriesOf("error"), warning: entriesOf("warning"), unmodelled: entriesOf("unmodelled") };
}
