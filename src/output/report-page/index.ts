/**
 * A human-readable report on a fleet, a plan, a run, a diagnosis or a watch, as Markdown and as one HTML file.
 *
 * For: reading what other commands have stored, building one document of bounded size from it, redacting it, and rendering its two
 * formats.
 * Not for: opening files, contacting hosts, or re-evaluating a plan or an outage.
 * Law: a page says only what its subjects say; the same subjects produce the same bytes; user text stays text.
 *
 * Folders:
 * - `subjects`: reads what other commands have stored, and the operator's notes.
 * - `flows`: the flows of a state or phase, their matrix, and the path of one flow.
 * - `sections`: the content of each section.
 * - `document`: the format-independent page.
 * - `redact`: placeholders for names, addresses and paths.
 * - `render`: Markdown, and HTML with its template and drawings.
 */

export { buildPage } from "./build-page.js";
export { buildReviewPage, type ReviewedPart } from "./build-review-page.js";
export { buildWatchPage } from "./build-watch-page.js";
export { redactPage } from "./redact/redact-page.js";
export { renderHtml } from "./render/html.js";
export { renderMarkdown } from "./render/markdown.js";
export { parseDiagnosis } from "./subjects/parse-diagnosis.js";
export { parseGateReadings } from "./subjects/parse-gates.js";
export { parseNotes } from "./subjects/parse-notes.js";
export { parseTime } from "./subjects/parse-time.js";
export { cutWatch, parseWatch } from "./subjects/parse-watch.js";
export type { Subjects, ToldRun } from "./subjects/subjects.js";
