type Span = readonly [start: number, end: number];

/** A piece of a word. A `$` or a backtick that starts nothing known is an expansion too. */
export interface WordPart {
  readonly kind: "bare" | "quoted" | "escape" | "expansion";
  /** As written, without its quotes. */
  readonly text: string;
  /** What sh makes of it. Expansions stay as written. */
  readonly value: string;
}

/** A word of the shell. */
export interface CommandWord {
  readonly span: Span;
  /** As written, without its quotes. */
  readonly text: string;
  readonly parts: readonly WordPart[];
}

/** An operator such as `2>`, with its file or delimiter. `2>&1` has none. */
export interface Redirection {
  readonly operator: string;
  word: CommandWord | null;
}

/** One simple command. It is empty if two operators follow each other. */
export interface Command {
  readonly words: CommandWord[];
  readonly redirections: Redirection[];
  /** The operator or line feed that ends it; empty at the end of the text. */
  after: string;
}

/** A sh(1) script split into its parts. */
interface Script {
  readonly commands: Command[];
  /** Quotes and variables. */
  readonly syntax: Span[];
  /** The insides of `$(...)` and of backticks. */
  readonly substitutions: Span[];
  readonly comments: Span[];
  readonly hereDocuments: Span[];
  readonly hereStrings: CommandWord[];
  /** The offset of the first quote that is not closed, or of a blank such as a no-break space, at which sh would not split. */
  faultAt: number | null;
}

interface Reading {
  readonly text: string;
  readonly script: Script;
  command: Command;
  /** The redirection that takes the next word. */
  open: Redirection | null;
  /** Of the here-documents that start on the next line. */
  readonly delimiters: string[];
}

const SPACE = /(?:[ \t\r]|\\\r?\n){1,999}/y;
const ODD_SPACE = /[^\S\n]/y;
const COMMENT = /#[^\r\n]*/y;
const OPERATOR = /\d?[<>]&[\d-]|<<<|<<-?|[\d&]?>{1,2}|<|&&|\|\||[\n;&|()]/y;
const SUBSTITUTION = /\$\([^()]*(?:\([^()]*\)[^()]*){0,99}\)|`[^`]*`/y;
const VARIABLE = /\$(?:\{[\w.]{1,200}\}|[A-Za-z_]\w*|[\d@*#?(])/y;
const BARE = /[^\s;&|<>()'"`$\\]+|\\(?:[^\r\n]|$)/y;
const IN_SINGLE_QUOTES = /[^']+/y;
const IN_DOUBLE_QUOTES = /[^"`$\\]+|\\[\s\S]?/y;
const LINE = /[^\n]*\n?/y;

/** Splits a text roughly as a shell would. It never fails: an open quote runs to the end. */
export function splitCommands(text: string): Script {
  const script: Script = {
    commands: [],
    syntax: [],
    substitutions: [],
    comments: [],
    hereDocuments: [],
    hereStrings: [],
    faultAt: null,
  };
  const reading: Reading = { text, script, command: startCommand(script), open: null, delimiters: [] };
  for (let at = 0; at < text.length;) at = readToken(reading, at);
  return script;
}

/** Whether a command has neither words nor redirections. */
export function isEmptyCommand({ words, redirections }: Command): boolean {
  return words.length + redirections.length === 0;
}

function startCommand({ commands }: Script): Command {
  const command = { words: [], redirections: [], after: "" };
  commands.push(command);
  return command;
}

function readToken(reading: Reading, at: number): number {
  const { text, script, command, open } = reading;
  const space = matchAt(SPACE, text, at);
  if (space !== "") return at + space.length;
  if (matchAt(ODD_SPACE, text, at) !== "") {
    script.faultAt ??= at;
    return at + 1;
  }
  const comment = matchAt(COMMENT, text, at);
  if (comment !== "") script.comments.push([at, at + comment.length]);
  if (comment !== "") return at + comment.length;
  const operator = matchAt(OPERATOR, text, at);
  if (operator !== "") return readOperator(reading, operator, at + operator.length);
  const word = readWord(text, at, script);
  if (open === null) command.words.push(word);
  else open.word = word;
  if (open?.operator === "<<<") script.hereStrings.push(word);
  else if (open?.operator.startsWith("<<")) reading.delimiters.push(word.text);
  reading.open = null;
  return word.span[1];
}

function readOperator(reading: Reading, operator: string, next: number): number {
  if (/[<>]/.test(operator)) {
    const redirection = { operator, word: null };
    reading.command.redirections.push(redirection);
    reading.open = /[<>]&/.test(operator) ? null : redirection;
    return next;
  }
  reading.command.after = operator;
  reading.command = startCommand(reading.script);
  reading.open = null;
  if (operator !== "\n") return next;
  return reading.delimiters.splice(0).reduce((at, each) => readHereDocument(reading, each, at), next);
}

function readHereDocument({ text, script }: Reading, delimiter: string, start: number): number {
  let end = start;
  for (let line = ""; end < text.length && (end === start || line.trim() !== delimiter); end += line.length)
    line = matchAt(LINE, text, end);
  script.hereDocuments.push([start, end]);
  return end;
}

function readWord(text: string, start: number, script: Script): CommandWord {
  const parts: WordPart[] = [];
  let [at, quote, quoteAt] = [start, "", start];
  while (at < text.length) {
    const character = text.charAt(at);
    if (quote === "" ? character === '"' || character === "'" : character === quote) {
      script.syntax.push([at, at + 1]);
      [quote, quoteAt] = [quote === "" ? character : "", at];
      at += 1;
      continue;
    }
    const part = readPart(text, at, quote, script);
    if (part.text === "") break;
    parts.push(part);
    at += part.text.length;
  }
  if (quote !== "") script.faultAt ??= quoteAt;
  if (at === start) script.faultAt ??= at;
  return { span: [start, Math.max(at, start + 1)], text: parts.map((part) => part.text).join(""), parts };
}

function readPart(text: string, at: number, quote: string, script: Script): WordPart {
  if (quote !== "'" && (text[at] === "$" || text[at] === "`")) return readExpansion(text, at, script);
  const part = matchAt(quote === "" ? BARE : quote === "'" ? IN_SINGLE_QUOTES : IN_DOUBLE_QUOTES, text, at);
  if (quote === "'" || !part.startsWith("\\"))
    return { kind: quote === "" ? "bare" : "quoted", text: part, value: part };
  // In double quotes, a backslash stays before an ordinary character.
  const isKept = quote !== "" && !/^\\[$`"\\\n]/.test(part);
  return { kind: "escape", text: part, value: isKept ? part : part.slice(1).replace("\n", "") };
}

function readExpansion(text: string, at: number, script: Script): WordPart {
  const substitution = matchAt(SUBSTITUTION, text, at);
  const expansion = substitution || matchAt(VARIABLE, text, at);
  const end = at + expansion.length;
  if (substitution !== "") script.substitutions.push([at + (text[at] === "$" ? 2 : 1), end - 1]);
  if (expansion !== "") script.syntax.push([at, end]);
  else if (text[at] === "`") script.faultAt ??= at;
  const part = expansion || text.charAt(at);
  return { kind: "expansion", text: part, value: part };
}

function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? "";
}
