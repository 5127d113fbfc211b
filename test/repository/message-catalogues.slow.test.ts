import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import ts from "@typescript/typescript6";
import { describe, expect, it } from "vitest";
import { ROOT } from "./root.js";
import { shippedFiles } from "./sources.js";

const TEXTS = new Map(shippedFiles().map((path) => [path, readFileSync(join(ROOT, path), "utf8")]));

/** Each import and re-export of a name. */
const IMPORTS = [...TEXTS].flatMap(([path, text]) =>
  [...text.matchAll(/^(?:import|export) \{([^}]*)\} from "(.*)\.js"/gm)].flatMap(
    ([, names = "", module = ""]) => {
      const from = `${module.startsWith("#") ? `src/${module.slice(1)}` : join(dirname(path), module)}.ts`;
      return names.split(",").map((each) => {
        const [name = "", local = name] = each.trim().split(" as ");
        return { path, from, name, local };
      });
    },
  ),
);

const CATALOGUES = [...TEXTS]
  .filter(([path]) => path.endsWith("messages.ts"))
  .map(([path, text]) => {
    const { statements } = ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true);
    const exported = statements.filter((node) => node.getText().startsWith("export "));
    const functions = exported.filter(ts.isFunctionDeclaration).map(({ name }) => name?.text ?? "");
    return { path, text, functions, tables: exported.filter(ts.isVariableStatement).flatMap(tablesOf) };
  });

/** Constants in capitals are looked up by value, and are no tables of messages. */
function tablesOf({ declarationList }: ts.VariableStatement) {
  return declarationList.declarations
    .filter(({ name }) => /^[a-z]/.test(name.getText()))
    .map(({ name, initializer }) => {
      const value = initializer && ts.isAsExpression(initializer) ? initializer.expression : initializer;
      const entries = value && ts.isObjectLiteralExpression(value) ? value.properties : [];
      return { name: name.getText(), keys: entries.flatMap((entry) => entry.name?.getText() ?? []) };
    });
}

/** The keys of a table that shipped code reads, as `say.key` or `{ key } = say`. */
function usedKeys(path: string, table: string): readonly string[] {
  const reads = new RegExp(`\\b${table}\\s*\\.(\\w+)|\\{([\\w\\s,]+)\\} = ${table};`, "g");
  const here = [...(TEXTS.get(path) ?? "").matchAll(reads)].flatMap(
    ([, key, keys = ""]) => key ?? keys.split(/\W+/),
  );
  const importers = IMPORTS.filter(({ from, name }) => from === path && name === table);
  return [...here, ...importers.flatMap((each) => usedKeys(each.path, each.local))];
}

describe("A message catalogue", () => {
  it("exports its messages as object literals", () => {
    expect(CATALOGUES).not.toEqual([]);
    expect(
      CATALOGUES.filter(({ tables }) => tables.some(({ keys }) => keys.length === 0)).map(({ path }) => path),
    ).toEqual([]);
  });

  it("exports a function only if its own entries call it, or if it makes a table", () => {
    const loose = CATALOGUES.flatMap(({ path, text, functions }) =>
      functions
        .filter((name) => !name.endsWith("Messages"))
        .filter((name) => !new RegExp(`(?<!function )\\b${name}[()]`).test(text))
        .map((name) => `${path} ${name}`),
    );
    expect(loose).toEqual([]);
  });

  it("takes values as parameters, not as placeholders", () => {
    expect(CATALOGUES.filter(({ text }) => /%s\b/.test(text)).map(({ path }) => path)).toEqual([]);
  });

  it("has no unused entry", () => {
    const unused = CATALOGUES.flatMap(({ path, tables }) =>
      tables.flatMap(({ name, keys }) => {
        const used = usedKeys(path, name);
        return keys.filter((key) => !used.includes(key)).map((key) => `${path} ${name}.${key}`);
      }),
    );
    expect(unused).toEqual([]);
  });
});
