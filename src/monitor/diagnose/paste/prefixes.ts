import { isKnownCommand, parsePrompt, TOOL_OUTPUT } from "./prompts.js";
import { clean, MAX_COLUMNS, type PastedRow, SYSLOG } from "./rows.js";

const CLOCK = /\d\d:\d\d:\d\d(?:[.,]\d+)?(?: [AP]M)?(?:Z| ?[+-]\d\d:?\d\d| (?:UTC|GMT|CES?T))?/.source;
const DAY = /(?:[A-Z][a-z]{2} )?(?:\d{4}[-/]\d\d[-/]\d\d[T ]|[A-Z][a-z]{2} +\d\d? )/.source;
const TIME = `(?:${DAY})?${CLOCK}`;

/** What logs put before each line. */
const PREFIXES = [
  // Jenkins and `dmesg -T`; `dmesg` and `ping -D`.
  `\\[(?:${TIME}(?: (?:[A-Z]+ )?\\d{4})?| *\\d+\\.\\d+)\\]`,
  // `ts`, GitHub Actions and `--timestamps`. Container runtimes and GitLab add the stream.
  `${TIME}(?: std(?:out|err) [FP]| \\d\\d[OE]\\+?| [|-]|:)?`,
  // `kubectl logs --prefix`.
  /\[(?<pod>pod\/[\w.-]+)\/[\w.-]+\]/.source,
  // `docker compose logs`. Ansible's results look the same.
  /[a-z][\w.-]*[-_]\d+ +\|(?! [A-Z]+!?(?: \|| =>|:)| RUNNING | STOPPED )/.source,
];
const PREFIX = new RegExp(`^\\s*(?:${PREFIXES.join("|")})(?: |\\t|$)`);
/** The job and the step, as `gh run view --log` prints them. */
const JOB = /^[^\t]+\t[^\t]+\t(?=\d{4}-\d\d-\d\dT)/;
const MAX_NESTED = 4;

/**
 * Takes times and the names of pods out of each line's text. It does the same with the journal's prefix before the output of a script.
 * A daemon's messages keep theirs, which says who wrote them.
 */
export function splitPrefixes(rows: readonly PastedRow[]): readonly PastedRow[] {
  let split = rows.map((row) => splitPrefix({ ...row, text: row.text.replace(JOB, "") }));
  const pods = new Set(split.flatMap(({ host }) => host ?? []));
  // One pod's log belongs to the host whose prompt is above it.
  if (pods.size === 1) split = split.map((row) => ({ ...row, host: undefined }));
  return unwrapScripts(split);
}

/** Whether a text starts as a line of a log does. */
export function startsWithPrefix(text: string): boolean {
  return PREFIX.test(text) || SYSLOG.test(text);
}

/** Whether a text is blank but for a log's prefix or a line's number. */
export function isOnlyPrefix(text: string): boolean {
  return /^\s*(?:\d+\s*)?$/.test(splitPrefix({ number: 0, text }).text.replace(SYSLOG, ""));
}

function splitPrefix(row: PastedRow): PastedRow {
  let rest = row;
  for (let depth = 0; depth < MAX_NESTED; depth += 1) {
    const start = rest.text.slice(0, MAX_COLUMNS).trimStart();
    const found = SYSLOG.test(start) ? null : PREFIX.exec(rest.text.slice(0, MAX_COLUMNS));
    if (found === null) break;
    rest = moved(rest, found[0].length, found.groups?.["pod"] ?? rest.host);
  }
  return rest;
}

function moved({ number, text, prefix = "" }: PastedRow, length: number, host?: string): PastedRow {
  return { number, text: text.slice(length), prefix: `${prefix}${clean(text.slice(0, length))} `, host };
}

/** A program counts as a script if it logs a prompt, or a line that `ip` or a similar tool prints. */
function unwrapScripts(rows: readonly PastedRow[]): readonly PastedRow[] {
  const scripts = new Set<string>();
  const namingHosts = new Set<string>();
  const entries = rows.map((row) => {
    const text = row.text.trimStart();
    const [head = "", host, program = "kernel"] = SYSLOG.exec(text.slice(0, MAX_COLUMNS)) ?? [];
    if (program === "kernel") return { row, program };
    const message = clean(text.slice(head.length, MAX_COLUMNS));
    const prompt = parsePrompt(message, "");
    const isPrompt = prompt !== null && (isKnownCommand(prompt.command) || /^[\w.-]+\$ /.test(message));
    if (isPrompt || TOOL_OUTPUT.test(message) || message.startsWith("# ")) scripts.add(program);
    if (isPrompt && prompt.label !== undefined) namingHosts.add(program);
    return { row, program, host, length: row.text.length - text.length + head.length };
  });
  return entries.map(({ row, program, host, length = 0 }) =>
    scripts.has(program) ? splitPrefix(moved(row, length, namingHosts.has(program) ? undefined : host)) : row,
  );
}
