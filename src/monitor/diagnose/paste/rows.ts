/** A line of a paste, with its line number. */
export interface PastedRow {
  readonly number: number;
  readonly text: string;
  /** What a log has put before the text. */
  readonly prefix?: string | undefined;
  /** The host or the pod that the prefix names. */
  readonly host?: string | undefined;
}

/** The lines that one command printed. */
export interface PastedBlock {
  /** The host, possibly with a remark in parentheses. Undefined if the paste does not name it. */
  readonly label: string | undefined;
  readonly command: string;
  readonly rows: PastedRow[];
}

/** So much of a line is read: patterns may take the square of it. */
export const MAX_COLUMNS = 1000;

/** A journal line. Captures the host and the program. The times are those of `journalctl -o short-*`. */
export const SYSLOG =
  /^(?:[A-Z][a-z]{2} +\d+ [\d:.]{8,}|\d{4}-\d\d-\d\dT\S+|[A-Z][a-z]{2} [\d-]{10} [\d:]{8} \S+|\[ *\d+\.\d+\]|\d{10}\.\d+) ([\w.-]+) (kernel|[\w.-]+(?=\[))(?:\[\d+\])?:(?: |$)/;
/** A message of a chat, with its minute and its writer. Logs have seconds, and their levels capitals. */
export const CHAT = /^\[\d\d?:\d\d(?: ?[AP]M)?\] (?![A-Z]+:)[\p{L}@][\p{L}\d .@_-]{0,39}: /u;

/** Terminal colours and titles, as `script` and `ip -c` leave them, and all other control characters except the tab. */
const ESCAPES = /(?!\t)\p{Cc}(?:\[[\d;?]*[A-Za-z]|\]\P{Cc}*|\(B|\\)?|\ufeff/gu;
/** Colour codes whose escape character was spelled out or lost in copying. */
const COLOURS =
  /(?:\^\[|\\e|\\033|\\x1b|\\u001b|[␛\ufffd])\[[\d;]*[mK]|\[(?:00?|(?:\d\d?;)+\d{1,3}|[39]\d)m(?![\]]|s\])/g;

/** Removes colours, repeated spaces, and the quotation marks and code fences of a thread. */
export function clean(raw: string): string {
  return withoutColours(raw)
    .replace(/\s+/g, " ")
    .replace(/^ ?(?:> ?)*(?:```.*)?/, "")
    .trim();
}

/** Keeps the columns that a terminal shows. */
export function withoutColours(raw: string): string {
  return raw.replace(ESCAPES, "").replace(COLOURS, "");
}
