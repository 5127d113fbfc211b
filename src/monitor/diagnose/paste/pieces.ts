import { splitBlocks } from "./blocks.js";
import { expandJson } from "./ip-json.js";
import { CHAT, MAX_COLUMNS, type PastedBlock, SYSLOG } from "./rows.js";

/** Pasted text, from one file or from the standard input. */
export interface PastedText {
  readonly file: string;
  readonly text: string;
  /** The host that the output belongs to until a prompt names another. */
  readonly host: string | null;
}

/** The output of one command on one host, or one statement by the operator. */
export interface Piece {
  readonly host: string;
  /** The text after the prompt; empty if there was no prompt. */
  readonly command: string;
  readonly isTold: boolean;
  /** Its prompt says that it is for comparison, as `node-1 (good)$` does. */
  readonly isGood: boolean;
  readonly lines: readonly Line[];
}

/** One line of a piece, trimmed. */
export interface Line {
  readonly file: string;
  readonly number: number;
  /** What rules read. Of a log's prefix, it has only the name of a daemon. */
  readonly text: string;
  /** With the whole prefix, for quoting. */
  readonly printed: string;
  /** The program that the journal names as its writer. */
  readonly program: string | null;
  readonly piece: Piece;
}

/** The host of output that has no prompt with a name. */
export const UNNAMED = "this host";

/** Commands that print no journal: such lines below them were pasted without a prompt. */
const NO_LOG =
  /^(?:ip|ifconfig|route|arp(?:ing)?|bridge|ping6?|traceroute|ss|netstat|sysctl|ip6?tables|nft)\b[^;&]*$/;
const TOLD = /^# +(?:([^,:]{1,80}), .*: |told: )/;
const FILE = /\bcat\b|^\/|\.(?:conf|ya?ml|network|nix|service)\b/;
const GOOD =
  /(?<!not[ -]|non-)\b(?:good|works|working|healthy|before(?! (?:the )?(?:fix|workaround))|expected)\b/i;

type Open = Piece & { readonly lines: Line[] };

/**
 * Splits a text at its prompts, and masks its secrets. Text after `#` is a statement by the operator, except inside a displayed file. A journal line belongs
 * to the host that it names, unless that may be an alias of the host that printed it.
 */
export function parsePieces({ file, text, host }: PastedText): readonly Piece[] {
  return splitBlocks(text, host ?? undefined)
    .flatMap((block) => parseBlock(file, block))
    .filter(({ command, lines }) => command !== "" || lines.length > 0);
}

function parseBlock(file: string, { label = UNNAMED, command: typed, rows }: PastedBlock): readonly Piece[] {
  const pieces: Open[] = [];
  const open = (name: string, command: string, isTold = false): Open => {
    const piece = { host: nameOf(name), command, isTold, isGood: GOOD.test(name), lines: [] };
    pieces.push(piece);
    return piece;
  };
  let current = open(label, typed.replace(/^sudo /, ""));
  let trustsJournal = current.host === UNNAMED || NO_LOG.test(current.command);
  const tell = (line: string): Open =>
    open(CHAT.test(line) ? UNNAMED : (TOLD.exec(line)?.[1] ?? label), "", true);
  const followJournal = (logged = "localhost"): void => {
    if (isSameHost(logged, current.host)) trustsJournal = true;
    else if ((trustsJournal || logged.startsWith("pod/")) && logged !== "localhost")
      current = open(logged, NO_LOG.test(current.command) ? "" : current.command);
  };
  for (const { number, text } of expandJson(rows.map((row) => row.text))) {
    const line = text.slice(0, MAX_COLUMNS);
    if (isLeftOut(line, current)) continue;
    const row = rows[number - 1];
    const [head = "", logged = row?.host, program = null] = SYSLOG.exec(line) ?? [];
    followJournal(logged);
    const piece = isTelling(line) ? tell(line) : current;
    piece.lines.push({
      file,
      number: row?.number ?? number,
      text: program === null ? line : `${program}: ${line.slice(head.length)}`,
      printed: `${row?.prefix ?? ""}${line}`,
      program,
      piece,
    });
  }
  return pieces;
}

/** Whether a line may be the operator's prose: a statement, or a short note under a prompt that is not a log. */
export function isInWords(line: Line): boolean {
  const { isTold, lines, command } = line.piece;
  return isTold || (lines.length <= 3 && !/journalctl|dmesg|sysctl/.test(command) && !isLogLine(line));
}

/** The forms of logrus, klog, zap and CoreDNS. */
const LOG_LINE =
  /\blevel"?[=:]"?[a-z]|\b[IWEF]\d{4} [\d:.]{8}|\b(?:INFO|WARN|ERRO|FATA)\[|\[(?:INFO|WARNING|ERROR)\]/;

/** Whether a program has logged a line, even if it was pasted alone. */
export function isLogLine({ program, text }: Line): boolean {
  return program !== null || LOG_LINE.test(text);
}

/** Whether a line is the operator's prose with no prompt above it, and so belongs to no host. */
export function isUnowned({ text, piece: { host, command, isTold } }: Line): boolean {
  return host === UNNAMED && (isTold || (command === "" && /^(?:[a-z',]+ ){5}/i.test(text)));
}

/** Whether a piece is a host's complete, unfiltered listing of one kind, such as `route`. A remark may follow the command. */
export function isWhole(
  { command, lines }: Pick<Piece, "command" | "lines">,
  kind: keyof typeof WHOLE,
): boolean {
  return WHOLE[kind].test(command.replace(/ \(.*\)$/, "")) && !lines.some(({ text }) => LEFT_OUT.test(text));
}

/** How people mark where they have shortened output. */
const LEFT_OUT = /^[[(<]? ?(?:\.{3,}|…|snip\w*|truncated) ?[\])>]?$/i;

const WHOLE = {
  address: /^(?:ip (?:-[^6 ]+ )*a\w*(?: (?:s\w*|list))?|ifconfig(?: -a)?)$/,
  route:
    /^(?:ip (?:-[^6 ]+ )*r(?:o\w*)?(?: (?:s\w*|l\w*)(?: table (?:all|main))?)?|route(?: -n)?|netstat -[rn]+)$/,
  neighbour: /^ip (?:-[^6 ]+ )*n(?:ei\w*)?(?: (?:s\w*|l\w*))?$/,
  sysctl: /^sysctl (?:-a|net)$/,
  rule: /^ip (?:-[^6 ]+ )*ru\w*(?: (?:s\w*|l\w*))?$/,
};

function isTelling(line: string): boolean {
  return line.startsWith("#") || CHAT.test(line);
}

/** With or without a domain. */
function isSameHost(one: string, other: string): boolean {
  return one === other || one.startsWith(`${other}.`) || other.startsWith(`${one}.`);
}

/** Without a remark in brackets. */
function nameOf(label: string): string {
  return label.replace(/ *\(.*\)$/, "").trim() || UNNAMED;
}

function isLeftOut(line: string, { command }: Piece): boolean {
  return line === "" || (line.startsWith("#") && !TOLD.test(line) && FILE.test(command));
}
