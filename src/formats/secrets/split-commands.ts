import { matchAt, type Span } from "./spans.js";

/** A word of the shell. */
export interface CommandWord {
  readonly span: Span;
  /** Without its quotes. */
  readonly text: string;
}

/** One simple command. */
export interface Command {
  readonly words: CommandWord[];
  /** The file that its output goes to. */
  target: string;
  /** Whether the next command reads its output. */
  isPiped: boolean;
}

/** A sh(1) script split into its parts. */
export interface Script {
  readonly commands: Command[];
  /** Quotes and variables, which masking leaves so that the syntax stays the same. */
  readonly syntax: Span[];
  /** The insides of `$(...)` and of backticks. */
  readonly substitutions: Span[];
  readonly comments: Span[];
  readonly hereDocuments: Span[];
  readonly hereStrings: CommandWord[];
}

const SPACE = /(?:[^\S\n]|\\\r?\n){1,999}/y;
const COMMENT = /#[^\r\n]*/y;
const OPERATOR = /\d?[<>]&[\d-]|<<<|<<-?|[\d&]?>{1,2}|<|&&|\|\||[\n;&|()]/y;
const SUBSTITUTION = /\$\([^()]*(?:\([^()]*\)[^()]*){0,99}\)|`[^`]*`/y;
const VARIABLE = /\$(?:\{[\w.]{1,200}\}|[A-Za-z_]\w*|[\d@*#?(])/y;
const BARE = /[^\s;&|<>()'"`$\\]+|\\[^\r\n]|[$`]/y;
const IN_DOUBLE_QUOTES = /[^"`$\\]+|\\[\s\S]?|[$`]/y;

/** Splits a text roughly as a shell would. It never fails: an open quote runs to the end. */
export function splitCommands(text: string): Script {
  const script: Script = {
    commands: [],
    syntax: [],
    substitutions: [],
    comments: [],
    hereDocuments: [],
    hereStrings: [],
  };
  const reading: Reading = { text, script, command: startCommand(script), redirect: "", endOfDocument: null };
  for (let at = 0; at < text.length;) at = readToken(reading, at);
  return script;
}

interface Reading {
  readonly text: string;
  readonly script: Script;
  command: Command;
  /** The operator before the next word, if that is a file or a delimiter. */
  redirect: string;
  endOfDocument: string | null;
}

function startCommand({ commands }: Script): Command {
  const command = { words: [], target: "", isPiped: false };
  commands.push(command);
  return command;
}

function readToken(reading: Reading, at: number): number {
  const { text, script, command, redirect } = reading;
  const space = matchAt(SPACE, text, at);
  if (space !== "") return at + space.length;
  const comment = matchAt(COMMENT, text, at);
  if (comment !== "") script.comments.push([at, at + comment.length]);
  if (comment !== "") return at + comment.length;
  const operator = matchAt(OPERATOR, text, at);
  if (operator !== "") return readOperator(reading, operator, at + operator.length);
  const word = readWord(text, at, script);
  if (redirect === "<<<") script.hereStrings.push(word);
  else if (redirect.startsWith("<<")) reading.endOfDocument = word.text;
  else if (redirect === "") command.words.push(word);
  else if (/^1?>/.test(redirect)) command.target = word.text;
  reading.redirect = "";
  return word.span[1];
}

function readOperator(reading: Reading, operator: string, next: number): number {
  if (/[<>]/.test(operator)) {
    reading.redirect = /[<>]&/.test(operator) ? "" : operator;
    return next;
  }
  reading.command.isPiped = operator === "|";
  if (reading.command.words.length > 0) reading.command = startCommand(reading.script);
  reading.command.target = "";
  reading.redirect = "";
  return operator === "\n" ? readHereDocument(reading, next) : next;
}

function readHereDocument(reading: Reading, start: number): number {
  const { text, script, endOfDocument } = reading;
  if (endOfDocument === null) return start;
  let end = start;
  for (
    let line = "";
    end < text.length && (end === start || line.trim() !== endOfDocument);
    end += line.length
  )
    line = matchAt(/[^\n]*\n?/y, text, end);
  script.hereDocuments.push([start, end]);
  reading.endOfDocument = null;
  return end;
}

function readWord(text: string, start: number, script: Script): CommandWord {
  let [at, quote, bare] = [start, "", ""];
  while (at < text.length) {
    const character = text.charAt(at);
    const isQuote = quote === "" ? /["']/.test(character) : character === quote;
    const part = isQuote ? character : readPart(text, at, quote, script);
    if (part === "") break;
    if (isQuote) script.syntax.push([at, at + 1]);
    if (isQuote) quote = quote === "" ? character : "";
    else bare += part;
    at += part.length;
  }
  return { span: [start, Math.max(at, start + 1)], text: bare };
}

function readPart(text: string, at: number, quote: string, script: Script): string {
  if (quote === "'") return matchAt(/[^']+/y, text, at);
  const substitution = matchAt(SUBSTITUTION, text, at);
  const expansion = substitution || matchAt(VARIABLE, text, at);
  const end = at + expansion.length;
  if (substitution !== "") script.substitutions.push([at + (text[at] === "$" ? 2 : 1), end - 1]);
  if (expansion !== "") script.syntax.push([at, end]);
  return expansion || matchAt(quote === "" ? BARE : IN_DOUBLE_QUOTES, text, at);
}
