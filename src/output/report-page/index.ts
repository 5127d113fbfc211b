/**
 * A report for people on a fleet, a plan, a run, a diagnosis or a watch, as Markdown and as one HTML file.
 *
 * For: reading what other verbs have stored, one document of bounded size made of it, its redaction, and its two formats.
 * Not for: opening files, reaching hosts, or judging a plan or an outage anew.
 * Law: a page says only what its subjects say; the same subjects give the same bytes; text of users stays text.
 *
 * Folders:
 * - `subjects`: reads what other verbs have stored, and a person's notes.
 * - `flows`: the flows of a state or phase, their matrix, and the way of one.
 * - `sections`: what each section says.
 * - `document`: the page before it has a format.
 * - `redact`: stand-ins for names, addresses and paths.
 * - `render`: Markdown, and HTML with its template and drawings.
 */

export { buildPage } from "./build-page.js";
export { redactPage } from "./redact/redact-page.js";
export { renderHtml } from "./render/html.js";
export { renderMarkdown } from "./render/markdown.js";
export { parseDiagnosis } from "./subjects/parse-diagnosis.js";
export { parseGateReadings } from "./subjects/parse-gates.js";
export { parseNotes } from "./subjects/parse-notes.js";
export { parseTime } from "./subjects/parse-time.js";
export { cutWatch, parseWatch } from "./subjects/parse-watch.js";
export type { Subjects, ToldRun } from "./subjects/subjects.js";
