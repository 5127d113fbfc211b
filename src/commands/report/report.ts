import type { MaskedTree } from "#formats/secrets/index.js";
import { attempt, type Failure, hasDigest, ok, type Result } from "#model/index.js";
import {
  buildPage,
  redactPage,
  renderHtml,
  renderMarkdown,
  type Subjects,
} from "#output/report-page/index.js";
import { describeStaleFiles } from "#output/results/index.js";
import type { ChangedFile } from "#plan/file/index.js";
import { say } from "./messages.js";
import { type ReportSubjects, readSubjects } from "./read-subjects.js";

/** What to report on, and how. */
export interface ReportRequest extends ReportSubjects {
  /** Whether names, addresses and paths are replaced. */
  readonly redacts?: boolean;
  /** Additional words to redact, such as people's names. */
  readonly hides?: readonly string[];
  /** Leaves out the details of a run, which Markdown cannot fold. */
  readonly isBrief?: boolean;
}

/** The same report in both formats. */
export interface Report {
  readonly markdown: string;
  /** A self-contained file. */
  readonly html: string;
  /** Mismatches between the named files and the plan, with advice. They are not redacted. */
  readonly warnings: readonly string[];
}

/** Builds the report from files alone. It contacts no host, and the same files produce the same bytes. */
export function report(request: ReportRequest): Result<Report, Failure> {
  const subjects = readSubjects(request);
  if (!subjects.ok) return subjects;
  const whole = buildPage({ ...subjects.value, hidesTexts: request.redacts === true }, request.isBrief);
  const page = request.redacts === true ? redactPage(whole, subjects.value, request.hides ?? []) : whole;
  return ok({
    markdown: renderMarkdown(page),
    html: renderHtml(page),
    warnings: findMisfits(subjects.value),
  });
}

/** What a plan report lacks, or takes from the wrong files, because the checkout or config directory does not match the plan. */
function findMisfits({ plan: read, checkout, network }: Subjects): readonly string[] {
  if (read === null || checkout === undefined) return [];
  const { plan } = read;
  if (!checkout.ok) return [say.noCheckout(checkout.error, plan)];
  const lacking = checkout.value.flatMap(({ file, before, after }) =>
    before === null || after === null ? [file] : [],
  );
  if (lacking.length > 0) return [say.noDiffs(pathsOf(lacking), plan)];
  const stale = describeStaleFiles(checkout.value);
  if (stale !== null) return [stale];
  const tree = network?.tree ?? null;
  const others = tree === null ? [] : plan.files.filter((file) => hasOtherText(tree, file));
  return others.length === 0 ? [] : [say.otherTree(pathsOf(others), plan)];
}

function pathsOf(files: readonly ChangedFile[]): readonly string[] {
  return [...new Set(files.map(({ path }) => path))];
}

/** A plan has no digest for a file on a side where no host reads it, so any text may match that side. */
function hasOtherText(tree: MaskedTree, { path, before, after }: ChangedFile): boolean {
  if (before === null || after === null) return false;
  const text = attempt(() => ok(tree.readOriginal(path)));
  return !text.ok || ![before, after].some((digest) => hasDigest(text.value, digest));
}
