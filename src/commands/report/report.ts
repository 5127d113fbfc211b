import { type Failure, ok, type Result } from "#model/index.js";
import { buildPage, redactPage, renderHtml, renderMarkdown } from "#output/report-page/index.js";
import { findMisfits } from "./find-misfits.js";
import { type ReportSubjects, readSubjects } from "./read-subjects.js";

/** What to report on, and how. */
export interface ReportRequest extends ReportSubjects {
  /** Whether names, addresses and paths are replaced. */
  readonly redacts?: boolean;
  /** Further words to replace then, such as names of people. */
  readonly hides?: readonly string[];
}

/** The same report in both formats. */
export interface Report {
  readonly markdown: string;
  /** One file that needs no other. */
  readonly html: string;
  /** Where the files that were named do not fit the plan, with what to do. They are not redacted. */
  readonly warnings: readonly string[];
}

/** Makes the report from files alone: it reaches no host, and the same files give the same bytes. */
export function report(request: ReportRequest): Result<Report, Failure> {
  const subjects = readSubjects(request);
  if (!subjects.ok) return subjects;
  const whole = buildPage({ ...subjects.value, hidesTexts: request.redacts === true });
  const page = request.redacts === true ? redactPage(whole, subjects.value, request.hides ?? []) : whole;
  return ok({
    markdown: renderMarkdown(page),
    html: renderHtml(page),
    warnings: findMisfits(subjects.value),
  });
}
