import { join } from "node:path";
import { packagePath } from "#disk/index.js";
import { breakLines } from "#model/text/index.js";
import type { TextStyle } from "#output/results/index.js";
import type { ManualExcerpt } from "./manual.js";

const LINK = /!?\[([^[\]]+)\]\(([^)\s]+)\)/g;

/** A line break that no item of a list follows. */
const SOFT_BREAK = /\n(?! *(?:-|\d+\.) ) */g;

/** Parts of the manual for a terminal. If there are several, each says which page it is from. */
export function renderExcerpts(excerpts: readonly ManualExcerpt[], style: TextStyle): string {
  const origin = ({ page }: ManualExcerpt): string =>
    excerpts.length > 1 ? `From \`pointsman docs ${page}\`:\n\n` : "";
  return excerpts.map((excerpt) => origin(excerpt) + renderExcerpt(excerpt, style)).join("\n");
}

/** Each link becomes a footnote with the command that follows it. Code stays as it is. */
function renderExcerpt({ page, blocks }: ManualExcerpt, style: TextStyle): string {
  const targets: string[] = [];
  const numberLink = (_: string, label: string, target: string): string => {
    if (!targets.includes(target)) targets.push(target);
    return `${label} [${targets.indexOf(target) + 1}]`;
  };
  const texts = blocks.map((block) =>
    block.includes("```") ? block : layOut(block.replace(LINK, numberLink), style),
  );
  const footnotes = targets.map((target, at) => `[${at + 1}] ${describeTarget(page, target)}`);
  return `${[...texts, footnotes.join("\n")].join("\n\n").trimEnd()}\n`;
}

function layOut(block: string, style: TextStyle): string {
  if (block.startsWith("#")) return style.bold(block.replace(/<a id="[^"]+"><\/a>/, ""));
  if (block.trimStart().startsWith("|")) return block;
  const isList = /^(?:-|\d+\.) /.test(block);
  return breakLines(block.replace(SOFT_BREAK, " "), style.columns, isList ? 2 : 0);
}

/** Examples and pictures are no pages, so they are named by their place in the installation. */
function describeTarget(page: string, target: string): string {
  if (URL.canParse(target)) return target;
  const [file = "", section = ""] = target.split("#");
  const path = file === "" ? `${page}.md` : file;
  if (path.startsWith("..") || !path.endsWith(".md")) return packagePath(join("docs", path));
  return `pointsman docs ${path.slice(0, -".md".length)} ${section}`.trimEnd();
}
