import { Composer, type CST, type Document, Lexer, LineCounter, Parser, type YAMLError } from "yaml";
import { buildTree } from "./build-tree.js";
import { lexLoosely } from "./lex-loosely.js";
import type { YamlProblem, YamlText } from "./yaml-tree.js";

/** Longer texts are refused: 2 Mi characters are a fleet file of some 12,000 hosts, and take seconds. */
export const MAX_YAML_LENGTH = 2 * 1024 * 1024;

/** The composer recurses, and crashes the process beyond a few thousand levels, so depth is first measured on the parser's own stack. */
const MAX_DEPTH = 100;

/**
 * Reads the first YAML document of a text as netplan and k3s do. A syntax error leaves no tree: neither program reads such a file.
 *
 * @example parseYaml("mtu: 9000", "a.yaml").tree // a map with one entry at a.yaml:1:1
 */
export function parseYaml(text: string, file: string): YamlText {
  if (text.length > MAX_YAML_LENGTH) {
    return tooLarge(
      file,
      `The YAML is too long: ${text.length} characters (the limit is ${MAX_YAML_LENGTH})`,
    );
  }
  const composed = composeYaml(text);
  if (composed === null) return tooLarge(file, `The YAML has more than ${MAX_DEPTH} levels of nesting`);
  const { document, errors, tokens, lines } = composed;
  if (document === undefined) return { tree: null, problems: [] };
  const sourceAt = (offset: number): { file: string; line: number; column: number } => {
    const { line, col } = lines.linePos(offset);
    return { file, line: Math.max(line, 1), column: Math.max(col, 1) };
  };
  const problems: YamlProblem[] = errors.slice(0, 1).map((error) => ({
    kind: "syntax",
    message: `YAML syntax error: ${firstLine(error.message)}`,
    source: sourceAt(error.pos[0]),
  }));
  if (problems.length > 0) return { tree: null, problems };
  const next = tokens
    .filter((token) => token.type === "document")
    .find((token, index) => index > 0 && token.value !== undefined);
  const built = buildTree({ document, sourceAt });
  return next === undefined ? built : { ...built, nextDocument: sourceAt(next.offset) };
}

/** The first document of a text, with the range of each node. */
interface ComposedYaml {
  readonly document: Document.Parsed | undefined;
  readonly errors: readonly YAMLError[];
  readonly tokens: readonly CST.Token[];
  readonly lines: LineCounter;
}

/** Null if the text is nested too deeply. Errors are those of the strict lexer, which finds the line of a bracket that is never closed. */
export function composeYaml(text: string): ComposedYaml | null {
  const strict = compose(new Lexer().lex(text), text.length);
  if (strict === null || strict.errors.length === 0) return strict;
  const loose = compose(lexLoosely(text), text.length);
  return loose?.errors.length === 0 ? loose : strict;
}

function compose(lexemes: Iterable<string>, length: number): ComposedYaml | null {
  const lines = new LineCounter();
  const tokens = parseTokens(lexemes, lines);
  if (tokens === null || tokens.some((token) => depthOf(token) > MAX_DEPTH)) return null;
  const composer = new Composer({ schema: "failsafe", uniqueKeys: false, stringKeys: false });
  const [document] = composer.compose(tokens, false, length);
  // libyaml and its port to Go take `[a]#comment`.
  const errors = document?.errors.filter(({ message }) => !message.startsWith("Comments must be separated"));
  return { document, errors: errors ?? [], tokens, lines };
}

/** The parser's tokens; returns null as soon as nesting is far too deep, before that consumes memory. */
function parseTokens(lexemes: Iterable<string>, lines: LineCounter): readonly CST.Token[] | null {
  const parser = new Parser(lines.addNewLine);
  const tokens: CST.Token[] = [];
  lines.addNewLine(0);
  for (const lexeme of lexemes) {
    tokens.push(...parser.next(lexeme));
    if (parser.stack.length > 4 * MAX_DEPTH) return null;
  }
  tokens.push(...parser.end());
  return tokens;
}

function tooLarge(file: string, message: string): YamlText {
  return { tree: null, problems: [{ kind: "size", message, source: { file, line: 1, column: 1 } }] };
}

function depthOf(root: CST.Token): number {
  let deepest = 0;
  const open: [CST.Token, number][] = [[root, 1]];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const [token, depth] = next;
    deepest = Math.max(deepest, depth);
    for (const child of childrenOf(token)) open.push([child, depth + 1]);
  }
  return deepest;
}

function childrenOf(token: CST.Token): CST.Token[] {
  if (token.type === "document") return token.value === undefined ? [] : [token.value];
  if (!("items" in token)) return [];
  return token.items.flatMap((item) =>
    [item.key, item.value].filter((part) => part !== undefined && part !== null),
  );
}

function firstLine(message: string): string {
  return message.replace(/ at line [\s\S]*$/, "").split("\n", 1)[0] ?? message;
}
