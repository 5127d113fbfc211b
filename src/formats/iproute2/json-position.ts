import { type JSONPath, type JSONVisitor, printParseErrorCode, visit } from "jsonc-parser";
import { buildPositions } from "#formats/reading/index.js";
import type { Source } from "#model/index.js";

/** The result of scanning a JSON text: the offset of the first syntax error, and of the value (or duplicate key) at a path. */
export interface JsonScan {
  /** The offset of the first invalid token, or null. */
  readonly errorAt: number | null;
  /** The offset of the value at the requested path, or null if there is none. */
  readonly foundAt: number | null;
  /** The first duplicate key in an object, or null. JSON.parse would silently keep the last. */
  readonly duplicate: { readonly key: string; readonly offset: number } | null;
  /** The offset of the first `__proto__` key, or null. zod would silently drop it. */
  readonly unreadableAt: number | null;
}

type Findings = { -readonly [Key in keyof JsonScan]: JsonScan[Key] };

/** Deeper than this a text counts as broken, because the parser recurses. */
const MAX_DEPTH = 500;

/** Thrown to stop the parser, which would go on after an error. */
const STOP = new Error();

/** Scans a JSON text (RFC 8259) without building its value. Used only to locate errors that JSON.parse or the schema has reported. */
export function scanJson(text: string, sought: readonly PropertyKey[]): JsonScan {
  const found: Findings = { errorAt: null, foundAt: null, duplicate: null, unreadableAt: null };
  try {
    visit(text, buildVisitor(found, sought), { disallowComments: true });
  } catch (error) {
    if (error !== STOP) throw error;
  }
  return found;
}

/** An offset of a file as file, line and column. */
export function sourceAt(file: string, text: string, offset: number): Source {
  return buildPositions(file, text).sourceAt(offset);
}

function buildVisitor(found: Findings, sought: readonly PropertyKey[]): JSONVisitor {
  const openKeys: Set<string>[] = [];
  const stopAt = (offset: number): never => {
    found.errorAt = offset;
    throw STOP;
  };
  const meetValue = (offset: number, pathOf: () => JSONPath): void => {
    if (openKeys.length === sought.length && pathOf().every((key, depth) => key === sought[depth]))
      found.foundAt ??= offset;
  };
  const begin: JSONVisitor["onArrayBegin"] = (offset, ...[, , , pathOf]) => {
    meetValue(offset, pathOf);
    if (openKeys.push(new Set()) > MAX_DEPTH) stopAt(offset);
  };
  return {
    onArrayBegin: begin,
    onObjectBegin: begin,
    onArrayEnd: () => openKeys.pop(),
    onObjectEnd: () => openKeys.pop(),
    onLiteralValue: (_, offset, ...[, , , pathOf]) => meetValue(offset, pathOf),
    onObjectProperty: (key, offset) => {
      if (openKeys.at(-1)?.has(key)) found.duplicate ??= { key, offset };
      if (key === "__proto__") found.unreadableAt ??= offset;
      openKeys.at(-1)?.add(key);
    },
    // A string or a number that is cut off is wrong at its end.
    onError: (code, offset, length) =>
      stopAt(printParseErrorCode(code).startsWith("UnexpectedEndOf") ? offset + length : offset),
  };
}
