import { describe, expect, it } from "vitest";
import { SCRIPTS, scriptText, WITHOUT_READINGS } from "./script-text.js";

/** A function on one line or on several, or a constant. */
const DEFINITION =
  /^(\w+)\(\) [{(](?: #.*)?\n[\s\S]*?^[})].*$|^(\w+)\(\) .*$|^([A-Z][A-Z_0-9]*)=(?:'[^']*'|.*)/gm;
/** A word in the place of a command, a function that another one is to call, or a constant. */
const USE =
  /(?:^|[;&|({!]|\b(?:if|then|elif|else|do|while|until)|\b(?:patiently|each_line|each_fact) (?:\$\(\(.*?\)\)|"[^"]*"|\S+)|\bfilter_file \S+|\beach_(?:item|file)|[\w*-]\))[ ]*(?<![$]\{)(?=([a-z]\w*)(?: (?![<=])|[;)]|$))|\$\{?([A-Z]\w*)/gm;

/** Nor is the pattern of a later branch of `case` a command. */
function withoutProse(text: string): string {
  return text.replace(/(?:^|\s)#(?: .*)?$/gm, "").replace(/(?<=;;\s+)\w+(?=\) )/g, "*");
}

function definitionsOf(text: string): ReadonlyMap<string, string> {
  return new Map(
    [...text.matchAll(DEFINITION)].map(([body, long, short, constant]) => [
      long ?? short ?? constant ?? "",
      body,
    ]),
  );
}

const KNOWN = definitionsOf(WITHOUT_READINGS.replace(/^#file activation\/[\s\S]*?(?=^#file (?!act))/m, ""));

/** What a text can come to use, and only another file of host/ defines. */
function findUndefined(text: string): readonly string[] {
  const defined = definitionsOf(text);
  const usesIn = (code: string): readonly string[] =>
    [...withoutProse(code).matchAll(USE)].map(([, call, constant]) => call ?? constant ?? "");
  // `start_step` calls the function that its first argument names.
  const modes = text.endsWith('start_step "$@"\n') ? ["check_step", "run_step", "end_step"] : [];
  const reached = new Set([
    ...usesIn(text.replace(DEFINITION, "")),
    ...modes.filter((name) => defined.has(name)),
  ]);
  for (const name of reached) for (const used of usesIn(defined.get(name) ?? "")) reached.add(used);
  // The record is no constant: each script is told it.
  return [...reached].filter((name) => KNOWN.has(name) && !defined.has(name) && !["R", "ID"].includes(name));
}

describe.each(SCRIPTS.filter((path) => /^(?:requests|steps|activation\/node)\b/.test(path)))(
  "The script %s",
  (path) => {
    const text = scriptText(path);

    it("names the file of each function and constant that it uses", () => {
      expect(findUndefined(text)).toEqual([]);
      expect(findUndefined(text.replace(/^say\(\).*/m, ""))).toEqual(["say"]);
    });

    it("gives no two functions the same name", () => {
      const names = [...new Set(text.match(DEFINITION))].flatMap((body) => /^\w+(?=\()/.exec(body) ?? []);
      expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
    });

    it("fits into one argument of `sh -c`; see MAX_ARG_STRLEN in execve(2)", () => {
      expect(Buffer.byteLength(text)).toBeLessThan(128 * 1024);
    });
  },
);
