import { expandJson } from "./ip-json.js";

/** Pasted text, from one file or from the standard input. */
export interface PastedText {
  readonly file: string;
  readonly text: string;
  /** Whose output it is until a prompt says otherwise. */
  readonly host: string | null;
}

/** What one command printed on one host, or one thing that a person told. */
export interface Piece {
  readonly host: string;
  /** What stood behind the prompt; empty where there was none. */
  readonly command: string;
  readonly isTold: boolean;
  /** Its prompt says that it is for comparison, as `node-1 (good)$` does. */
  readonly isGood: boolean;
  readonly lines: readonly Line[];
}

/** One line of a piece, without blanks around it. */
export interface Line {
  readonly file: string;
  readonly number: number;
  readonly text: string;
  readonly piece: Piece;
}

/** The host of output that has no prompt with a name. */
export const UNNAMED = "this host";

/** So much of a line is read: patterns may take the square of it. */
const MAX_COLUMNS = 1000;

/** Colours and titles of a terminal, as `script` and `ip -c` leave them, and all other control characters but the tab. */
const ESCAPES = /(?!\t)\p{Cc}(?:\[[\d;?]*[A-Za-z]|\]\P{Cc}*)?|\ufeff/gu;
const PROGRAM =
  /^(?:sudo|ip|ifconfig|route|arp(?:ing)?|bridge|ping6?|trace(?:route|path)|tcpdump|journalctl|dmesg|kubectl|sysctl|cat|ip6?tables\S*|nft|ethtool|conntrack|nmcli|networkctl|systemctl|ufw|firewall-cmd|netstat|ssh)(?: [^,:]*)?$/;
const LOGIN = /^\[?[\w.-]+@([\w.-]+)(?:[: ]\S*)?\]? ?[#$%](?: +(.*))?$/;
const ROOT_PROMPT = /^(?:([\w.-]+)(?::\S* ?)?|[/~]\S* )?# +(.*)$/;
const NAMED_PROMPT = /^([^\s#$][^$]{0,79})?\$ +(\S.*)$/;
/** The letters are those of the options that take a value: ssh(1). Options may stand behind the host too. */
const OPTIONS =
  /(?: -[46AaCfGgKkMNnqsTtVvXxYy]*(?:[BbcDEeFIiJLlmOoPpQRSWw] ?(?:[^ '"]|'[^']*'|"[^"]*")+)?| --)*/.source;
const SSH = new RegExp(
  `^(?:sudo )?ssh${OPTIONS} (?:ssh://)?(?:[^ @]+@)?(\\w[\\w.-]*)(?::\\d+)?${OPTIONS} ['"]?([^-].*?)['"]?$`,
);
const SYSLOG = /^(?:[A-Z][a-z]{2} +\d+ [\d:.]{8,}|\d{4}-\d\d-\d\dT\S+) ([\w.-]+) (?:kernel|[\w.-]+\[\d+\]): /;
/** Commands that print no journal: such lines below them were pasted without a prompt. */
const NO_LOG =
  /^(?:ip|ifconfig|route|arp(?:ing)?|bridge|ping6?|traceroute|ss|netstat|sysctl|ip6?tables|nft)\b[^;&]*$/;
const TOLD = /^# +(?:([^,:]{1,80}), .*: |told: )/;
/** A message of a chat, with its minute and its writer. Logs have seconds, and their levels capitals. */
const CHAT = /^\[\d\d?:\d\d(?: ?[AP]M)?\] (?![A-Z]+:)[\p{L}@][\p{L}\d .@_-]{0,39}: /u;
/** The flags of these commands are evidence themselves. */
const SETS_UP = /\b(?:kubeadm init|k3s (?:server|agent)|INSTALL_K3S_EXEC)\b/;
const FILE = /\bcat\b|^\/|\.(?:conf|ya?ml|network|nix|service)\b/;
const GOOD =
  /(?<!not[ -]|non-)\b(?:good|works|working|healthy|before(?! (?:the )?(?:fix|workaround))|expected)\b/i;

type Open = Piece & { readonly lines: Line[] };

/**
 * Splits a text at its prompts. A line behind `#` is what a person tells, except in a file that is shown. A line of the
 * journal belongs to the host that it names, unless that may be another name of the host that printed it.
 */
export function parsePieces({ file, text, host }: PastedText): readonly Piece[] {
  const pieces: Open[] = [];
  const open = (label: string, command: string, isTold = false): Open => {
    const piece = { host: nameOf(label), command, isTold, isGood: GOOD.test(label), lines: [] };
    pieces.push(piece);
    return piece;
  };
  let label = host ?? UNNAMED;
  let current = open(label, "");
  let trustsJournal = label === UNNAMED;
  const tell = (line: string): Open =>
    open(CHAT.test(line) ? UNNAMED : (TOLD.exec(line)?.[1] ?? label), "", true);
  /** Whether the line says more than where the next ones belong. */
  const follow = (line: string): boolean => {
    const prompt = parsePrompt(line);
    if (prompt === null) return !isLeftOut(line, current);
    label = prompt.label ?? label;
    current = open(prompt.target ?? label, prompt.command);
    trustsJournal = current.host === UNNAMED || NO_LOG.test(prompt.command);
    return SETS_UP.test(prompt.command);
  };
  for (const { number, text: raw } of expandJson(text.split(/\r\n?|\n/).map(clean))) {
    const line = raw.slice(0, MAX_COLUMNS);
    if (!follow(line)) continue;
    const logged = SYSLOG.exec(line)?.[1];
    if (logged !== undefined && isSameHost(logged, current.host)) trustsJournal = true;
    else if (logged !== undefined && trustsJournal && logged !== "localhost")
      current = open(logged, NO_LOG.test(current.command) ? "" : current.command);
    const piece = isTelling(line) ? tell(line) : current;
    piece.lines.push({ file, number, text: line, piece });
  }
  return pieces.filter(({ command, lines }) => command !== "" || lines.length > 0);
}

/** Whether a line may be in a person's words: told, or a short note under a prompt that is no log. */
export function isInWords({ text, piece }: Line): boolean {
  return (
    piece.isTold ||
    (piece.lines.length <= 3 && !/journalctl|dmesg|sysctl/.test(piece.command) && !SYSLOG.test(text))
  );
}

/** Whether a line is a person's sentence that stands below no prompt, and so is of no host. */
export function isOfNobody({ text, piece: { host, command, isTold } }: Line): boolean {
  return host === UNNAMED && (isTold || (command === "" && /^(?:[a-z',]+ ){5}/i.test(text)));
}

/** Whether a piece is all that a host has of a kind, such as `route`: nothing filters it. A remark may follow the command. */
export function isWhole({ command, lines }: Piece, kind: keyof typeof WHOLE): boolean {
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

/** Also without what a thread puts around output: marks of quotation and fences. */
function clean(raw: string): string {
  return raw
    .replace(ESCAPES, "")
    .replace(/\s+/g, " ")
    .replace(/^ ?(?:> ?)*(?:```.*)?/, "")
    .trim();
}

interface Prompt {
  readonly label: string | undefined;
  /** The host that `ssh` runs the command on. */
  readonly target: string | undefined;
  readonly command: string;
}

function parsePrompt(line: string): Prompt | null {
  if (SYSLOG.test(line) || CHAT.test(line)) return null;
  const root = ROOT_PROMPT.exec(line);
  const found = LOGIN.exec(line) ?? (PROGRAM.test(root?.[2] ?? "") ? root : NAMED_PROMPT.exec(line));
  if (found === null) return null;
  const [, label, command = ""] = found;
  const remote = SSH.exec(command);
  return { label, target: remote?.[1], command: (remote?.[2] ?? command).replace(/^sudo /, "") };
}
