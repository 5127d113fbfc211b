import type { LoginFailure } from "./host-session.js";
import { formatSource, type Issue } from "./issue.js";
import type { KeyEntry, Topic } from "./topic.js";

/**
 * Why a command could not do its work. `usage`: something named on the command line is missing or of the wrong kind; `unreadable`: it
 * exists but cannot be read as what it should be; `refused`: it was read, and a check or proof rejects it; `altered`: a plan file is
 * damaged, or no longer matches what it was made for; `locked`: another run has the fleet.
 */
export type FailureKind = "usage" | "unreadable" | "refused" | "altered" | "locked" | "unknown";

/** One clear message for the operator, in parts. */
export interface Failure {
  readonly kind: FailureKind;
  /** What was expected and what was found. */
  readonly message: string;
  /** `file:line:column`, a path, or null where the message has it all. */
  readonly where: string | null;
  /** What to do next. */
  readonly hint: string;
  /** Further problems of the same input, one line each. */
  readonly more: readonly string[];
  /** Its entry in docs/troubleshooting.md; missing if the hint is enough. */
  readonly topic?: Topic;
  /** The entry of the key that is wrong, which says more than `topic`. */
  readonly entry?: KeyEntry;
  /** The failed logins that led to it. */
  readonly logins?: readonly LoginFailure[];
  /** All that stands in the way, if `--accept` can waive every part of it. */
  readonly waivable?: readonly WaivableStop[];
}

/** A harm that the operator may accept, with the names that `--accept` takes for it. */
export interface WaivableStop {
  readonly names: readonly string[];
  readonly why: string;
}

/** Input that broke while it was read; thrown through the pure readers, which know no I/O, and caught by `attempt`. */
export class InputError extends Error {
  readonly code = "input";
  readonly canRetry = true;
  readonly failure: Failure;

  constructor(failure: Failure, cause?: unknown) {
    super(failure.message, { cause });
    this.name = "InputError";
    this.failure = failure;
  }
}

/** A failure; most have no place of their own, and no further problems. */
export function failure(
  kind: FailureKind,
  message: string,
  rest: Partial<Failure> & { readonly hint: string },
): Failure {
  return { kind, message, where: null, more: [], ...rest };
}

/** Makes the entry of a message catalogue for a failure. */
export function fails<Values extends unknown[]>(
  kind: FailureKind,
  text: (...values: Values) => Partial<Omit<Failure, "kind">> & Pick<Failure, "message" | "hint">,
): (...values: Values) => Failure {
  return (...values) => {
    const { message, ...rest } = text(...values);
    return failure(kind, message, rest);
  };
}

/** Turns one or more issues into a failure; the first is reported in full. */
export function failureOfIssues(issues: readonly Issue[], root: string): Failure {
  const [first, ...rest] = issues;
  if (first === undefined) throw new RangeError("a failure needs an issue");
  const more = firstProblems(rest.map((issue) => shorten(`${placeOf(issue, root)}: ${issue.message}`)));
  return failure("unreadable", first.message, {
    where: placeOf(first, root),
    hint: first.hint,
    more,
    topic: "a-file-has-a-mistake",
    ...(first.entry && { entry: first.entry }),
  });
}

/** As many further problems as a failure shows, and how many are left. */
export function firstProblems(lines: readonly string[]): readonly string[] {
  const left = lines.length - MAX_MORE;
  return left > 0 ? [...lines.slice(0, MAX_MORE), `and ${left} more`] : lines;
}

const MAX_MORE = 4;

/** The maximum length of each further problem; the first is reported in full. */
const MAX_LINE = 160;

/** `root/file:line:column` of an issue, or the root alone. */
function placeOf(issue: Issue, root: string): string {
  if (issue.source === null) return root;
  const place = formatSource(issue.source);
  return root === "" || root === "." ? place : `${root.replace(/\/+$/, "")}/${place}`;
}

function shorten(line: string): string {
  return line.length <= MAX_LINE ? line : `${line.slice(0, MAX_LINE - 1)}…`;
}
