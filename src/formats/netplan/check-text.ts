import { lexLoosely } from "#formats/yaml/index.js";
import type { Source } from "#model/index.js";
import { type Evaluator, report } from "./evaluate.js";
import { say } from "./messages.js";

/** Reports input that YAML 1.2 allows but libyaml rejects: other encodings and control characters, even in comments, and tabs. */
export function checkText(text: string, file: string, evaluator: Evaluator): void {
  const foreign = text.indexOf("\ufffd");
  const control = text.search(/(?![\t\n\r\u0085])\p{Cc}/u);
  const tab = text.includes("\t") ? findTab(text) : -1;
  if (foreign >= 0) report(evaluator, say.notUtf8(sourceAt(text, file, foreign)));
  else if (control >= 0) report(evaluator, say.controlCharacter(sourceAt(text, file, control)));
  else if (tab >= 0) report(evaluator, say.tab(sourceAt(text, file, tab)));
}

/** Whether the text contains only a document start marker, which netplan treats as a scalar. */
export function isBareDocument(text: string): boolean {
  return /^---(?:\s|$)/m.test(text);
}

interface Scan {
  offset: number;
  lineStart: number;
  /** Brackets that are open. */
  depth: number;
  /** The line so far contains only spaces and dashes. */
  isIndent: boolean;
  /** The column of the key whose plain scalar libyaml is still reading (tabs are allowed beyond it); otherwise infinity. */
  plainColumn: number;
  keyColumn: number;
}

/** The marks by which the lexer announces a document, the end of a flow, and a scalar; they are no part of the text. */
const MARKS = ["\u0002", "\u0018", "\u001f"];

/** Outside brackets no token may begin with a tab where a key could (scanner.c, yaml_parser_scan_to_next_token). */
function findTab(text: string): number {
  const scan: Scan = {
    offset: 0,
    lineStart: 0,
    depth: 0,
    isIndent: true,
    plainColumn: Infinity,
    keyColumn: 0,
  };
  let isScalar = false;
  for (const token of lexLoosely(text)) {
    const column = scan.offset - scan.lineStart;
    const isBlank = !isScalar && /^[ \t]/.test(token);
    const tab = isBlank && scan.isIndent && scan.depth === 0 ? token.indexOf("\t") : -1;
    if (tab >= 0 && column + tab <= scan.plainColumn) return scan.offset + tab;
    if (!MARKS.includes(token)) {
      if (!isBlank) passToken(scan, token, isScalar);
      scan.offset += token.length;
    }
    isScalar = token === MARKS[2];
  }
  return -1;
}

function passToken(scan: Scan, token: string, isPlain: boolean): void {
  if (token === "\n" || token === "\r\n") {
    scan.lineStart = scan.offset + token.length;
    scan.isIndent = true;
    return;
  }
  const isDash = token === "-" && !isPlain;
  if (scan.isIndent) scan.keyColumn = scan.offset - scan.lineStart;
  scan.isIndent &&= isDash;
  scan.plainColumn = isPlain ? scan.keyColumn : Infinity;
  if (!isPlain) scan.depth += Number(token === "[" || token === "{") - Number(token === "]" || token === "}");
}

function sourceAt(text: string, file: string, offset: number): Source {
  const lines = text.slice(0, offset).split("\n");
  return { file, line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
}
