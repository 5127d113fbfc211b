import { readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "@typescript/typescript6";
import { ROOT } from "../repository/root.js";
import { filesBelow, shippedFiles } from "../repository/sources.js";

/** A string of the program. `VALUE` stands for each part that is filled in later. */
export interface ProgramText {
  readonly path: string;
  readonly text: string;
}

/** The strings that may hold advice, and the commands that the host program names. */
export function listProgramTexts(): readonly ProgramText[] {
  return [
    ...shippedFiles()
      .filter((path) => !path.includes("/released-"))
      .flatMap((path) => listStrings(read(path)).map((text) => ({ path, text }))),
    ...filesBelow("host")
      .filter((path) => path.endsWith(".sh"))
      .map((path) => ({
        path,
        text: (read(path).match(/\\`pointsman [^`]*`/g) ?? []).join(" ").replaceAll("\\", ""),
      })),
  ];
}

function read(path: string): string {
  return readFileSync(join(ROOT, path), "utf8");
}

function listStrings(source: string): readonly string[] {
  if (!/pointsman |`--|`\w+:/.test(source)) return [];
  const found: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isStringLiteralLike(node)) found.push(node.text);
    if (ts.isTemplateExpression(node))
      found.push(
        [node.head, ...node.templateSpans.map(({ literal }) => literal)]
          .map(({ text }) => text)
          .join("VALUE"),
      );
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile("x.ts", source, ts.ScriptTarget.ES2023));
  return found;
}
