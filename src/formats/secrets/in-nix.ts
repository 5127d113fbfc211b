import { findInCommands, findInExec } from "./in-commands.js";
import { findInComment } from "./in-comments.js";
import { findInDirectives } from "./in-directives.js";
import { findInLines } from "./in-lines.js";
import { evaluateName, holdsSecrets, isSecretSetting, listsInterfaces } from "./names.js";
import { findWithin, matchAt, type Span, without } from "./spans.js";

/** Options of NixOS whose strings are lines of shell. */
const COMMAND_OPTION = /^(?:\w*Commands|script|(?:pre|post)(?:Start|Stop|Up|Down|Setup|Shutdown)|runHook)$/;

/** Finds the secrets in the value of a NixOS option, given the names that lead to it. */
export function findInOption(path: readonly string[], value: string): readonly Span[] {
  if (isSecretOption(path, value)) return [[0, value.length]];
  const name = path.at(-1) ?? "";
  if (/^Exec[A-Z]/.test(name)) return findInExec(value);
  // The file of a daemon such as FRR or snmpd, in its own grammar.
  if (path.at(-3) === "services" && /^(?:config|configText|extraConfig)$/.test(name))
    return [...findInLines(value), ...findInDirectives(value)];
  return COMMAND_OPTION.test(name) ? findInCommands(value) : findInLines(value);
}

/** In a list of words, the flag before a word is its name. */
export function nameAfter(before: unknown, value: string): string | null {
  if (typeof before !== "string" || value.startsWith("--")) return null;
  return before === "-t"
    ? "token"
    : /^--[\w-]+$/.test(before) && evaluateName(before) === "secret"
      ? before
      : null;
}

/** Names further up may be those of hosts or interfaces. sops-nix and agenix only say where secrets are. */
function isSecretOption(path: readonly string[], value: string): boolean {
  const name = path.at(path.at(-1) === "text" ? -2 : -1) ?? "";
  const isHeld = path.some((above, index) => {
    const parent = path[index - 1] ?? "";
    return holdsSecrets(above) && !/^(?:sops|age)$/.test(parent) && !listsInterfaces(parent);
  });
  const own = evaluateName(name);
  return isSecretSetting(name, value, isHeld && own === "plain" ? "secret" : own);
}

const CODE = /#[^\r\n]*|\/\*[\s\S]*?(?:\*\/|$)|''|[\w][\w'-]*|\$\{|[=!<>]=|\s+|[\s\S]/y;
const IN_STRING = {
  '"': /[^"\\$]+|\\[\s\S]|\$[${]|[\s\S]/y,
  "''": /[^'$]+|''(?:['$]|\\[\s\S])?|\$[${]|[\s\S]/y,
};
/** `token = name;`: what is bound to that name is a secret too. */
const REFERENCE = /(?<![\w'-])([\w'-]+)\s{0,9}=\s{0,9}([A-Za-z_][\w'-]*);/g;
/** The last names of a path are enough to classify it. */
const MAX_PATH = 8;

/** The inside of a pair of braces. */
interface Scope {
  readonly above: readonly string[];
  /** The option whose value is being read. */
  path: readonly string[];
  /** The names since the last one that was not preceded by a dot. */
  names: readonly string[];
  /** The string that this scope is an interpolation of. */
  readonly within: NixString | null;
}

interface NixString {
  readonly quote: keyof typeof IN_STRING;
  readonly start: number;
  /**
   * The value so far, with character positions preserved: an interpolation becomes a shell variable, and an escape is left-padded with
   * spaces.
   */
  value: string;
  readonly interpolations: Span[];
  readonly escapes: Span[];
}

interface Scan {
  readonly text: string;
  readonly found: (readonly Span[])[];
  readonly referenced: ReadonlySet<string>;
  readonly outer: Scope[];
  scope: Scope;
  string: NixString | null;
  /** The previous string, if only whitespace separates it from the next. */
  lastString: string | null;
}

/** Finds the secrets of a Nix expression, in its strings and comments. Interpolations stay, so the same code is evaluated. */
export function findInNix(text: string): readonly Span[] {
  const references = [...text.matchAll(REFERENCE)].filter(
    ({ 1: name = "" }) => evaluateName(name) === "secret",
  );
  const referenced = new Set(references.map(({ 2: name = "" }) => name));
  const scope = { above: [], path: [], names: [], within: null };
  const scan: Scan = { text, found: [], referenced, outer: [], scope, string: null, lastString: null };
  for (let at = 0; at < text.length;)
    at += (scan.string === null ? readCode(scan, at) : readString(scan, scan.string, at)).length;
  if (scan.string !== null) endString(scan, scan.string, text.length);
  return scan.found.flat();
}

function readCode(scan: Scan, at: number): string {
  const { text, scope } = scan;
  const token = matchAt(CODE, text, at);
  const end = at + token.length;
  if (!/^[\s#"]/.test(token)) scan.lastString = null;
  if (/^(?:#|\/\*)/.test(token)) scan.found.push(findWithin(text, [at, end], findInComment));
  else if (token === '"' || token === "''")
    scan.string = { quote: token, start: end, value: "", interpolations: [], escapes: [] };
  else if (token === "{" || token === "${") enter(scan, null);
  else if (token === "}") leave(scan, end);
  else if (token === "=") scope.path = [...scope.above, ...scope.names].slice(-MAX_PATH);
  else if (token === ";") scope.path = scope.above;
  else if (/^\w/.test(token)) addName(scan, token, at);
  return token;
}

function addName({ text, scope }: Scan, name: string, start: number): void {
  scope.names = text[start - 1] === "." ? [...scope.names.slice(-MAX_PATH), name] : [name];
}

function enter(scan: Scan, within: NixString | null): void {
  const { path } = scan.scope;
  scan.outer.push(scan.scope);
  scan.scope = { above: path, path: within === null ? path : [], names: [], within };
  scan.string = null;
}

function leave(scan: Scan, end: number): void {
  const { within } = scan.scope;
  scan.scope = scan.outer.pop() ?? scan.scope;
  scan.string = within;
  if (within === null) return;
  const start = within.start + within.value.length;
  within.interpolations.push([start, end]);
  // Nested strings would each repeat the filler of those inside them.
  within.value += scan.outer.length > 100 ? "" : `\${${"_".repeat(end - start - 3)}}`;
}

function readString(scan: Scan, string: NixString, at: number): string {
  const token = matchAt(IN_STRING[string.quote], scan.text, at);
  if (token === string.quote) endString(scan, string, at);
  else if (token === "${") enter(scan, string);
  else if (token.startsWith(string.quote === '"' ? "\\" : "''")) {
    string.escapes.push([at, at + token.length]);
    string.value += (token.endsWith("n") ? "\n" : token.slice(-1)).padStart(token.length);
  } else string.value += token;
  return token;
}

function endString(
  scan: Scan,
  { quote, start, value, interpolations, escapes }: NixString,
  end: number,
): void {
  const { text, scope } = scan;
  scan.string = null;
  const opening = start - quote.length;
  if (text[opening - 1] === "." || matchAt(/\s{0,40}(?:\.|=(?!=))/y, text, end + quote.length) !== "") {
    addName(scan, value, opening);
    return;
  }
  const name = scan.referenced.has(scope.path.at(-1) ?? "") ? "secret" : nameAfter(scan.lastString, value);
  const path = name === null ? scope.path : [name];
  scan.lastString = value;
  const secrets = findInOption(path, value).map(([from, to]): Span => [start + from, start + to]);
  scan.found.push(
    without(secrets, isSecretOption(path, value) ? interpolations : [...interpolations, ...escapes]),
  );
}
