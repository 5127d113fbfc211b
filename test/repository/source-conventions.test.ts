import { globSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { parseSync } from "rolldown/utils";
import { describe, expect, it } from "vitest";
import { ROOT } from "./root.js";
import { shippedFiles } from "./sources.js";

const FILES = shippedFiles();
const INDEXES = FILES.filter((path) => basename(path) === "index.ts");
const VAGUE = /(?:^|[-/])(?:utils?|helpers?(?!-stage)|common|manager|data|info|misc)(?:[-./]|$)/;

/** Each exported function of a file, with a place that an editor can open. */
function exportedFunctions(path: string) {
  const text = readFileSync(join(ROOT, path), "utf8");
  const { program, comments } = parseSync(path, text);
  return program.body.flatMap((node, at) => {
    const declared = "declaration" in node ? node.declaration : null;
    if (declared?.type !== "FunctionDeclaration" && declared?.type !== "TSDeclareFunction") return [];
    const above = comments.filter(({ end }) => end <= node.start && end > (program.body[at - 1]?.end ?? 0));
    return {
      place: `${path}:${text.slice(0, node.start).split("\n").length} ${declared.id?.name}`,
      hasReturnType: Boolean(declared.returnType),
      hasComment: above.some(({ start }) => text.startsWith("/**", start)),
    };
  });
}

/** Whether this code makes a WeakMap or WeakSet outside any function. */
function isWeak(code: unknown): boolean {
  const outside = JSON.stringify(code, (key, value) => (key === "body" ? undefined : value));
  return /"name":"Weak(?:Map|Set)"/.test(outside);
}

describe("Each directory in src/", () => {
  it("has an index.ts, or consists of directories that have one", () => {
    const indexesAbove = (path: string): readonly string[] =>
      [2, 3].map((depth) => `${path.split("/").slice(0, depth).join("/")}/index.ts`);
    expect(FILES.filter((path) => !indexesAbove(path).some((index) => INDEXES.includes(index)))).toEqual([]);
  });

  it("has an index.ts for each config format in formats/", () => {
    const configFormats = new Set(
      FILES.filter((path) => /^src\/formats\/[^/]+\//.test(path)).map((path) => dirname(path)),
    );
    const roots = [...configFormats].filter((folder) => folder.split("/").length === 3);
    expect(roots.filter((folder) => !INDEXES.includes(`${folder}/index.ts`))).toEqual([]);
  });

  it.each(INDEXES)("%s says what the directory is and is not for, and which law holds", (path) => {
    const header = /^\/\*\*(.*?)\*\//s.exec(readFileSync(join(ROOT, path), "utf8"))?.[1] ?? "";
    expect(header).toMatch(/\n \* For: \S/);
    expect(header).toMatch(/\n \* Not for: \S/);
    expect(header).toMatch(/\n \* Laws?: \S/);
  });

  it.each(INDEXES)("%s holds nothing but re-exports by name", (path) => {
    const text = readFileSync(join(ROOT, path), "utf8");
    const others = parseSync(path, text).program.body.filter(
      (node) => node.type !== "ExportNamedDeclaration" || node.declaration !== null,
    );
    expect(others.map(({ start, end }) => text.slice(start, end))).toEqual([]);
  });
});

describe("Each shipped file", () => {
  const functions = FILES.flatMap(exportedFunctions);

  it("has a name that says what is in it", () => {
    expect(FILES.filter((path) => VAGUE.test(path))).toEqual([]);
  });

  it("writes the return type of the functions that it exports", () => {
    expect(functions).not.toEqual([]);
    expect(functions.filter(({ hasReturnType }) => !hasReturnType)).toEqual([]);
  });

  it("says in a TSDoc comment what each exported function is for", () => {
    expect(functions.filter(({ hasComment }) => !hasComment)).toEqual([]);
  });

  it("exports no type under a name that another file exports", () => {
    const names = FILES.flatMap(
      (path) =>
        readFileSync(join(ROOT, path), "utf8").match(/(?<=^export (?:interface|type|class) )\w+/gm) ?? [],
    );
    expect(names).toContain("Host");
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  });

  it("keeps no WeakMap at its top level, where tests could not turn it off as they can `memoized`", () => {
    const hasOwnCache = (path: string): boolean => {
      const text = readFileSync(join(ROOT, path), "utf8");
      if (!text.includes("new Weak")) return false;
      return parseSync(path, text).program.body.some((node) => {
        const declared = "declaration" in node ? node.declaration : node;
        return declared?.type === "VariableDeclaration" && isWeak(declared.declarations);
      });
    };
    expect(FILES.filter(hasOwnCache)).toEqual([]);
  });

  it("finds the package's files with `packagePath`, since a bundle lies elsewhere than its source", () => {
    const own = FILES.filter((path) => readFileSync(join(ROOT, path), "utf8").includes("import.meta"));
    expect(own).toEqual(["src/disk/package-path.ts"]);
  });

  it("leaves randomness to its caller in the pure directories", () => {
    const pure = FILES.filter((path) =>
      /^src\/(?:model|formats|simulate|checks|plan|edit|verdict|monitor|hosts\/discover)\//.test(path),
    );
    const random = /Math\.random|(?<!import \{ (?:createHash|scryptSync) \} from )"(?:node:)?crypto"/;
    expect(pure.filter((path) => random.test(readFileSync(join(ROOT, path), "utf8")))).toEqual([]);
  });
});

it("Each property is awaited, or its test could not fail", () => {
  const isDropped = (path: string): boolean =>
    /(?<!await )fc\.assert\(/.test(readFileSync(join(ROOT, path), "utf8"));
  expect(globSync("{src,test}/**/*.ts", { cwd: ROOT }).filter(isDropped)).toEqual([]);
});
