import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import ts from "@typescript/typescript6";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";

/** What older releases wrote cannot be reworded. */
const RELEASED = /(?:^|\/)released-[^/]*$/;

/** These are built again from the reworded modules. */
const BUNDLE = /\/dist\/(?:library|program-\w+)\.js$/;

/** Marks are CJK characters: there is one for each text of the program, and it prints none itself. */
const FIRST_MARK = 0x4e00;
const MARKS = /[\u4e00-\u9fff]/g;

/** A word that stands alone, and so is no part of a path, an option or an escape. */
const WORD = /(?<=^|[ (]|\\n)([A-Za-z])(?=[a-z]+(?:'s)?[.,:;?)]*(?: |$|\\n))/g;

/** Words that no command has, or a start that only a sentence has. */
const ENGLISH =
  /(?:^| )(?:the|an?|is|are|was|were|be|has|have|had|does|did|not|no|of|by|it|its|that|this|which|with|without|and|or|but|would|cannot|gets|at|as|than|after|before|nothing|nobody|back|another|one|other|too|may|must|each|what|how|every|some|several|between|beside|for|in|on)(?:[ ,.:]|$)|^\W*[A-Z][a-z]+:? [a-z`\0]|[a-z] [a-z]+\.$/;

/** Lines of shell, Nix, unit files, CSS, HTML and SVG. */
const CODE =
  /\$[\w({@?#]|&&|\|\||>\/dev|>&2|[{};]$|<\/?\w+[ >]| = |^\[Unit\]|^# at |^\s*(?:ip|bridge) \S+ (?:add|set|del)\b/;

/**
 * Builds a copy of the package in which every word of every English text is spelled differently, the host program's too. Each text gets
 * its own mark, so two copies of one sentence no longer agree.
 *
 * @returns The package directory, under `scratch`.
 */
export function buildReworded(scratch: string): string {
  buildPointsman();
  // Vitest leaves what is in a node_modules to Node.js.
  const home = join(scratch, "node_modules", "pointsman");
  for (const name of ["package.json", "bin", "dist", "host", "standin"])
    cpSync(join(ROOT, name), join(home, name), {
      recursive: true,
      filter: (path) => !path.endsWith(".d.ts") && !BUNDLE.test(path),
    });
  // The copy has no source for the mutation tests' condition to find.
  rewrite(home, /^package\.json$/, (text) => text.replace(/"source": .*/, ""));
  symlinkSync(join(ROOT, "node_modules"), join(home, "node_modules"));
  let mark = FIRST_MARK;
  rewrite(join(home, "dist"), /\.js$/, (text) => rewordModule(text, () => String.fromCharCode(mark++)));
  rewrite(join(home, "host"), /\.sh$/, rewordScript);
  execFileSync(process.execPath, [join(ROOT, "tools", "bundle.js"), join(home, "dist")]);
  return home;
}

/** What the text would be without the rewording. */
export function withoutMarks(text: string): string {
  return text.replace(MARKS, "");
}

function rewrite(folder: string, names: RegExp, change: (text: string) => string): void {
  for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" }).sort())
    if (names.test(name) && !RELEASED.test(name))
      writeFileSync(join(folder, name), change(readFileSync(join(folder, name), "utf8")));
}

/** Rewords the strings and templates of JavaScript. Regular expressions stay, so those that look for our words fail. */
export function rewordModule(code: string, nextMark: () => string): string {
  const file = ts.createSourceFile("module.js", code, ts.ScriptTarget.Latest);
  const edits: { start: number; end: number; text: string }[] = [];
  const visit = (node: ts.Node): void => {
    if (isSyntax(node, file)) return;
    const spans = partsOf(node).map((part) => ({
      start: part.getStart(file) + 1,
      end: part.end - (ts.isTemplateHead(part) || ts.isTemplateMiddle(part) ? 2 : 1),
    }));
    const whole = spans.map(({ start, end }) => code.slice(start, end)).join("\0");
    if (isEnglish(whole)) {
      const texts = whole.replace(WORD, `$1${nextMark()}`).split("\0");
      edits.push(...spans.map((span, index) => ({ ...span, text: texts[index] ?? "" })));
    }
    node.forEachChild(visit);
  };
  visit(file);
  return edits
    .sort((a, b) => b.start - a.start)
    .reduce((all, { start, end, text }) => all.slice(0, start) + text + all.slice(end), code);
}

/** Whether the words are part of a format, however English they look: a list of keywords, or a constant tagged `@verbatim`. */
function isSyntax(node: ts.Node, file: ts.SourceFile): boolean {
  if (ts.isVariableStatement(node))
    return file.text.slice(node.pos, node.getStart(file)).includes("@verbatim");
  if (!ts.isCallExpression(node)) return false;
  const called = node.expression;
  if (ts.isIdentifier(called)) return called.text === "wordSet";
  return (
    ts.isPropertyAccessExpression(called) &&
    called.name.text === "split" &&
    ts.isStringLiteralLike(called.expression)
  );
}

function partsOf(node: ts.Node): readonly ts.Node[] {
  if (ts.isStringLiteralLike(node)) return [node];
  return ts.isTemplateExpression(node)
    ? [node.head, ...node.templateSpans.map(({ literal }) => literal)]
    : [];
}

function isEnglish(source: string): boolean {
  const text = source.replace(/\\?`[^`]*`/g, "\0");
  return text.includes(" ") && ENGLISH.test(text) && !text.split(/\n|\\n/).some((line) => CODE.test(line));
}

/** Rewords quoted English in a shell script. The first word of a line that it prints is a keyword of the protocol. */
export function rewordScript(script: string): string {
  return script.replace(/(?:^| )#.*|(say )?("(?:\\.|[^"\\\n])*"|'[^'\n]*')/gm, (all, said, quoted, at) => {
    const text: string = quoted?.slice(1, -1) ?? "";
    if (!isEnglish(text.replace(/\$\{[^}]*\}|\$\w+/g, "\0"))) return all;
    const marked = text.replace(WORD, (letter, _, place) =>
      said && place === 0 ? letter : `${letter}Q${at}`,
    );
    return all.replace(text, () => marked);
  });
}
