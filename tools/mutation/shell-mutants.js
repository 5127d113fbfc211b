import { spawnSync } from "node:child_process";

/** @import { Edit } from "./sample.js" */

/** Leaves `$?` as it was; record-tests.ts finds the file. The quote keeps a stand-in host from moving it into its own root. */
export const SHELL_PROBE = `reached() { set -- "$?" "$1"; { echo >/"etc/reached-mutant.$2"; } 2>/dev/null; return "$1"; }`;

/** A script that the program writes lacks the function. */
const REACH = "reached MUTANT 2>/dev/null";

const TEST = /(?<=^|\s)\[ [^\n]*? \](?=$|[\s;])/gm;
const STATEMENT = /^( +)([a-z_A-Z[{][^\n]*?)(?: +# .*)?$/gm;
const KEYWORD = /^(?:if|then|elif|else|fi|for|while|until|do|done|case|esac)\b/;

/**
 * All mutants of a part of the host program: a test always holds or never, or a line is left out.
 *
 * @param {string} text
 * @returns {readonly Edit[]}
 */
export function listShellMutants(text) {
  const tests = [...text.matchAll(TEST)].flatMap(({ 0: test, index: start }) => {
    if (/(?:^|\s)# /.test(text.slice(text.lastIndexOf("\n", start) + 1, start))) return [];
    const place = { start, end: start + test.length };
    return [
      { ...place, replacement: "true", probe: { before: "{ ", after: ` || { ${REACH}; false; }; }` } },
      { ...place, replacement: "false", probe: { before: "{ ", after: ` && { ${REACH}; true; }; }` } },
    ];
  });
  const lines = [...text.matchAll(STATEMENT)].flatMap(({ 1: indent = "", 2: line = "", index }) => {
    const isContinued = /(?:&&|\||\\)\n$/.test(text.slice(0, index));
    if (isContinued || KEYWORD.test(line) || isInAwk(text.slice(0, index)) || !isWhole(line)) return [];
    const start = index + indent.length;
    return [
      { start, end: start + line.length, replacement: ":", probe: { before: `${REACH}; `, after: "" } },
    ];
  });
  return [...tests, ...lines];
}

/** @param {string} before */
function isInAwk(before) {
  return /\bawk [^'\n]*'[^']*$/.test(before);
}

/** @param {string} line */
function isWhole(line) {
  return !/\\$|<<[-'A-Z]/.test(line) && spawnSync("sh", ["-n"], { input: `${line}\n` }).status === 0;
}
