import type { ConfigurationTree } from "#model/index.js";
import { type EditedKeys, givenKeys } from "./keys.js";
import type { EditObstacle } from "./rewrites.js";
import type { Proposal } from "./text.js";

/** Creates a file in the directory of a host's configuration. A name that is taken gets a number. */
export function newFile(
  { tree, path }: { readonly tree: ConfigurationTree; readonly path: string },
  name: string,
  lines: readonly string[],
): Proposal | EditObstacle {
  if (tree.read(path) !== null)
    return {
      found: "a single file as the host's `configuration`, but a new file needs its directory there",
      source: { file: path, line: 1, column: 1 },
    };
  const wanted = `${path.replace(/\/+$/, "")}/${name}`.replace(/^\.?\/(?=[^/]*$)/, "");
  let free = wanted;
  for (let count = 2; tree.read(free) !== null; count++) free = wanted.replace(/(?=\.\w+$)/, `-${count}`);
  return [{ path: free, text: `${lines.join("\n")}\n` }];
}

/** Writes `[NAME]` and `KEY=VALUE` for each section that has a value, with blank lines between them. */
export function sectionLines(sections: Readonly<Record<string, EditedKeys>>): readonly string[] {
  return Object.entries(sections)
    .filter(([, keys]) => givenKeys(keys).length > 0)
    .flatMap(([name, keys]) => ["", `[${name}]`, ...givenKeys(keys).map((pair) => pair.join("="))])
    .slice(1);
}
