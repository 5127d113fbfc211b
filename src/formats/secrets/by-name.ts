import { MANNERS } from "./in-directives.js";
import { evaluateName, isPlain, isSecretSetting, NAME_HINT } from "./names.js";
import { matchAt, SECRET_MARK, type Span } from "./spans.js";

/** A value with its text; `next` is the index after its closing quote. */
interface Value {
  readonly span: Span;
  readonly text: string;
  readonly isQuoted: boolean;
  readonly next: number;
}

const SIGN = /(?:\\?["'])?[ \t]{0,40}(?:=>?|:)[ \t]*(?:\\\r?\n[ \t]*)?/y;
const BLANK = /["']?[ \t]+/y;
const BEFORE_VALUE = /[\w-]{1,20}[ \t]{1,40}(?:\d{1,3}[ \t]{1,40})?(?=\S)/y;
/** The value of a flag may be the next line of a command, or the next item of a list. */
const AFTER_FLAG = /=|\\?["'][\s,\\]+(?:- +)?|[ \t]*\r?\n[ \t]*- +|,[ \t]*|(?:[ \t]|\\\r?\n){1,200}/y;
const QUOTED = /"[^"\\]*(?:\\[\s\S][^"\\]*){0,9999}"?|'[^']*'?|\\"[^"]*"?/y;
/** A word ends where the next setting of a list or a query begins. */
const BARE = /(?:(?![,;&](?:[\w.-]{1,40}=|-))[^\s"'\\]|\\\r?\n[ \t]*(?![\s'"-])|\\[^\s"n]){1,9999}/y;
const REST_OF_LINE = /[^\r\n]*(?:(?<=\\)\r?\n[^\r\n]*){0,999}/y;

/** In prose, only these words are treated as the name of the following value. */
const SAYS_SECRET = /^(?:passw(?:or)?d|pass(?:phrase)?|pw|secret|token|psk|(?:api-?|auth-?)?key|auth_pass)$/i;
const PROSE = /^[A-Za-z][a-z]*[.:!?]*$/;

/** Finds values whose name marks them as secret, anywhere in a text: `--token X`, `joinKey=X`, `"password": "X"`, `-t X` of k3s. */
export function findByName(text: string): readonly Span[] {
  if (!NAME_HINT.test(text) && !text.includes("-t")) return [];
  const [found, names] = [[] as Span[], /[\w.-]+/g];
  for (let match = names.exec(text); match !== null; match = names.exec(text)) {
    const value = findValue(text, match[0], match.index);
    if (value === null) continue;
    found.push(value.span);
    names.lastIndex = value.next;
  }
  return found;
}

function findValue(text: string, name: string, start: number): Value | null {
  if (name.includes(SECRET_MARK) || (name !== "-t" && evaluateName(name) === "plain")) return null;
  // keepalived calls a kind of authentication `PASS`.
  if (text.endsWith("auth_type ", start)) return null;
  const end = start + name.length;
  if (name.startsWith("-")) return findValueOfFlag(text, name, end);
  const [sign, before] = [matchAt(SIGN, text, end), text[start - 1] ?? " "];
  const isAssigned = sign.includes("=");
  const gap = sign || (SAYS_SECRET.test(name) ? matchAt(BLANK, text, end) : "");
  if (gap === "" || !(isAssigned || /[\s"'{,(]/.test(before))) return null;
  const manner = isAssigned ? "" : readManner(text, end + gap.length);
  const value = readValue(text, end + gap.length + manner.length);
  return (isAssigned || !isSentence(value, manner)) && isSecretSetting(name, value.text) ? value : null;
}

/** No sentence goes on after `password md5`, but one may after `key chain`. */
function isSentence({ text, isQuoted }: Value, manner: string): boolean {
  return !isQuoted && ((PROSE.test(text) && !/\d/.test(manner)) || /^[-{[|>&*!#=]/.test(text));
}

/** The words between a name and its value, as in `password md5 X`; empty if there are none. */
function readManner(text: string, start: number): string {
  const words = matchAt(BEFORE_VALUE, text, start);
  return MANNERS.has(words.split(/[ \t]/, 1)[0]?.toLowerCase() ?? "") ? words : "";
}

/** `-t` is the token of k3s, and the table, type or time of other programs. */
function findValueOfFlag(text: string, name: string, end: number): Value | null {
  const gap = matchAt(AFTER_FLAG, text, end);
  const value = readValue(text, end + gap.length);
  if (gap === "" || (gap !== "=" && /^-(?:-[a-z]|[a-zA-Z]$)/.test(value.text))) return null;
  if (name !== "-t") return isSecretSetting(name, value.text) ? value : null;
  return isPlain(value.text) || /^(?:.{1,3}|filter|mangle|security|broute)$/.test(value.text) ? null : value;
}

function readValue(text: string, start: number): Value {
  const quoted = matchAt(QUOTED, text, start);
  if (quoted === "") return valueAt(text, start, withoutClosers(matchAt(BARE, text, start)).length);
  const quote = quoted.startsWith("\\") ? '\\"' : quoted.charAt(0);
  const isClosed = quoted.length > quote.length && quoted.endsWith(quote);
  const [from, next] = [start + quote.length, start + (isClosed ? quoted.length : quoted.search(/$/m))];
  return { ...valueAt(text, from, next - from - (isClosed ? quote.length : 0)), isQuoted: true, next };
}

/** The bracket or comma that ends a list is no part of its last word. */
function withoutClosers(word: string): string {
  let end = word.length;
  while (end > 0 && ",;]}".includes(word.charAt(end - 1))) end -= 1;
  return word.startsWith("${") ? word : word.slice(0, end);
}

function valueAt(text: string, start: number, length: number): Value {
  const next = start + length;
  return { span: [start, next], text: text.slice(start, next), isQuoted: false, next };
}

const SETTING =
  /^[\s\ufffe]*((?:option|list)[ \t]+|export[ \t]+)?["']?(\w[\w.-]*)["']?(?:[ \t]*[=:][ \t]*|[ \t]+)/;

/** Finds the secret of a line that is one setting: `wpa-psk X Y`, `PrivateKey = X`, `option key 'X'`. The value is the rest of the line. */
export function findInSetting(line: string): readonly Span[] {
  const [head = "", keyword, name = ""] = SETTING.exec(line) ?? [];
  if (name === SECRET_MARK || evaluateName(name) === "plain") return [];
  const first = readValue(line, head.length);
  const rest = matchAt(REST_OF_LINE, line, head.length).trimEnd();
  // Proxmox VE names addresses like this: `keyserver 10.0.0.5 # remark`.
  if (first.text.includes(".") && isPlain(first.text) && /[ \t]#/.test(rest)) return [];
  const isOfWords = first.isQuoted || keyword !== undefined;
  // In UCI a key of digits is the password of a wireless network.
  const asked = keyword !== undefined && name === "key" ? "psk" : name;
  if (!isSecretSetting(asked, isOfWords ? first.text : rest)) return [];
  return isOfWords
    ? [first.span, ...findWords(line, first.next)]
    : [[head.length, head.length + rest.length]];
}

/** The words up to a comment. Quotes and blanks stay, and so does a syntax error among them. */
function findWords(line: string, start: number): readonly Span[] {
  const [rest = ""] = line.slice(start).split(/\s#|[;,]\s*$/, 1);
  return [...rest.matchAll(/[^\s'"\\]+/g)].map(({ 0: word, index }) => [
    start + index,
    start + index + word.length,
  ]);
}
