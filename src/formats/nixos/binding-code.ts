import { addTo, cached, countBelow, type Source } from "#model/index.js";
import { tokenize } from "./lexer.js";
import type { Token } from "./tokens.js";

/** The tokens of a module. */
interface Module {
  readonly tokens: readonly Token[];
  readonly lineStarts: readonly number[];
  /** Where each name is bound, by the index of its token. */
  readonly bindings: ReadonlyMap<string, readonly number[]>;
}

/**
 * Returns the code of the binding at a location, without formatting and with the bindings that it references in the same file. Nothing
 * more can be compared for a value that only nix can evaluate. `holes` omits the text of the binding's own string, which is known.
 */
export function buildCodeReader(
  texts: ReadonlyMap<string, string>,
): (source: Source, part: "all" | "holes") => string {
  const modules = new Map<string, Module>();
  return ({ file, line, column }, part) => {
    const { tokens, lineStarts, bindings } = cached(modules, file, () => openModule(texts.get(file) ?? ""));
    const first = countBelow(tokens, ({ at }) => at, (lineStarts[line - 1] ?? 0) + column - 1);
    const starts = new Set([first]);
    const code: string[] = [];
    // Iterating over a set also visits items added during the loop.
    for (const start of starts) {
      const run = bindingAt(tokens, start);
      for (const name of namesIn(run)) for (const bound of bindings.get(name) ?? []) starts.add(bound);
      const kept = start === first && part === "holes" ? withoutOwnText(run) : run;
      code.push(kept.map(({ text }) => text.trim().replace(/\s+/g, " ")).join(" "));
    }
    return code.join(";");
  };
}

/** The name under which a module's `config = ...` is bound. */
const BODY = "(config)";

/** A change of any other option stops a plan by itself, so only code that may read these depends on the module's body. */
const READS_MODELLED = /^config(?!\.\w)|^config\.(?:networking|systemd|boot|services(?!\.(?!k3s)\w))/;

function openModule(text: string): Module {
  const tokens = tokenize(text);
  const bindings = new Map<string, number[]>();
  const open: Token[] = [];
  for (const [index, token] of tokens.entries()) {
    trackOpen(open, token);
    const isBody = token.text === "config" && open.length === 1 && isWord(open[0], "{");
    const isBound = isWord(tokens[index + 1], "=") && isWord(tokens[index - 1], "let", ";");
    if (token.kind === "identifier" && isBound) addTo(bindings, isBody ? BODY : token.text, index);
  }
  return { tokens, bindings, lineStarts: [0, ...[...text.matchAll(/\n/g)].map(({ index }) => index + 1)] };
}

/** Up to the `;` that ends the binding, or the bracket that closes around it. */
function bindingAt(tokens: readonly Token[], start: number): readonly Token[] {
  let [depth, awaited, end] = [0, 0, start];
  for (; end < tokens.length; end += 1) {
    const token = tokens[end];
    depth += nesting(token);
    if (depth === 0 && isWord(token, "with", "assert")) awaited += 1;
    if (depth === 0 && isWord(token, ";")) awaited -= 1;
    if (depth < 0 || awaited < 0) break;
  }
  return tokens.slice(start, end);
}

/** Updates a stack of the brackets and `let`s that are open. */
export function trackOpen(open: Token[], token: Token): void {
  if (nesting(token) > 0) open.push(token);
  if (nesting(token) < 0) open.pop();
}

function nesting(token: Token | undefined): number {
  if (token?.kind === "interpolation-open" || isWord(token, "{", "[", "(", "${", "let")) return 1;
  return token?.kind === "interpolation-close" || isWord(token, "}", "]", ")", "in") ? -1 : 0;
}

/** Variable names, as opposed to attribute names. */
function namesIn(run: readonly Token[]): readonly string[] {
  return run.flatMap(({ kind, text }, index) => {
    if (kind !== "identifier" || isWord(run[index - 1], ".") || isWord(run[index + 1], "=")) return [];
    const selection = text === "config" ? run.slice(index, index + 5).map((token) => token.text) : [];
    return READS_MODELLED.test(selection.join("")) ? [text, BODY] : [text];
  });
}

function withoutOwnText(run: readonly Token[]): readonly Token[] {
  let depth = 0;
  return run.filter((token) => {
    depth += nesting(token);
    return depth > 0 || token.kind !== "string-text";
  });
}

/** Whether a token is one of these keywords, names or symbols. */
export function isWord(token: Token | undefined, ...words: readonly string[]): boolean {
  return token !== undefined && token.kind !== "string-text" && words.includes(token.text);
}
