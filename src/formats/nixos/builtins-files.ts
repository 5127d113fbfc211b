import { baseName } from "#formats/reading/index.js";
import { isSilent, projectOf, SILENT_IMPORT } from "./foreign-modules.js";
import { builtin, costing, type FunctionTable, withTexts } from "./functions.js";
import { folderOf, resolvePath } from "./paths.js";
import type { Session } from "./session.js";
import { valueAt } from "./set-parts.js";
import { pathOf } from "./text.js";
import { moduleAt } from "./unread-modules.js";
import { attributes, boolean, entryOf, listOf, text, unknown, type Value } from "./value.js";

/** The functions that access files: those in the file tree exist. Others are unknown, except that a flake has no more. */
export function fileFunctions(session: Session): FunctionTable {
  const fetch = builtin(["value"], fetched);
  return {
    import: builtin(["value"], (target) => importFile(target, session)),
    readFile: builtin(["value"], (target) => {
      const path = treePathOf(target);
      if (path === null) return unknown("it reads a file outside the config directory");
      const found = session.read(path);
      return found === null ? unknown(`the file \`${path}\` does not exist`) : text(found);
    }),
    pathExists: builtin(["value"], (target) => {
      const path = treePathOf(target);
      if (path === null) return unknown("whether a path exists depends on the machine");
      const exists = session.read(path) !== null || session.list(path).length > 0;
      return exists || (session.isPure() && !isInSubmodule(session, path))
        ? boolean(exists)
        : unknown(`whether \`${path}\` exists depends on the machine`);
    }),
    readDir: builtin(["value"], (target) => withFiles(session, target, folderEntries)),
    listFilesRecursive: builtin(["value"], (target) => withFiles(session, target, pathsOf)),
    baseNameOf: builtin(["value"], (target) => nameOfPath(target, (path) => text(baseName(path)))),
    dirOf: builtin(["value"], (target) =>
      nameOfPath(target, (path) =>
        target.kind === "path" ? { kind: "path", text: folderOf(path) } : text(folderOf(path)),
      ),
    ),
    fetchTarball: fetch,
    fetchGit: fetch,
  };
}

/** A git submodule may not be checked out here. */
function isInSubmodule(session: Session, path: string): boolean {
  const found = (session.read(".gitmodules") ?? "").matchAll(/^[ \t]*path[ \t]*=(.*)/gm);
  return [...found].some(([, folder = ""]) => `${path}/`.startsWith(`${folder.trim()}/`));
}

/** Runs `body` with the paths of all files under a directory of the file tree. */
export function withFiles(
  session: Session,
  target: Value,
  body: (files: readonly string[], folder: string) => Value,
): Value {
  const folder = treePathOf(target);
  const files = folder === null ? [] : session.list(folder);
  if (folder === null || files.length === 0)
    return unknown("it reads a directory outside the config directory");
  return costing(session, files.length, () => body(files, folder));
}

/** A list of paths. */
export function pathsOf(files: readonly string[]): Value {
  return listOf(files.map((file) => ({ kind: "path", text: file })));
}

function folderEntries(files: readonly string[], folder: string): Value {
  const below = files.map((file) => (folder === "." ? file : file.slice(folder.length + 1)).split("/"));
  return attributes(
    below.map(([name = "", ...more]) => [name, entryOf(text(more.length > 0 ? "directory" : "regular"))]),
  );
}

/** Nothing is fetched; the name of the project is kept. */
function fetched(given: Value): Value {
  const url = given.kind === "attributes" ? valueAt(given, "url") : given;
  const project = url.kind === "string" ? projectOf(url.text) : null;
  return { ...unknown("it is fetched from the network"), ...(project === null ? {} : { origin: [project] }) };
}

function nameOfPath(target: Value, body: (path: string) => Value): Value {
  return target.kind === "path" ? body(target.text) : withTexts([target], (path) => body(path));
}

function treePathOf(target: Value): string | null {
  const path = pathOf(target);
  return path === null || /^[/~<]/.test(path) ? null : resolvePath(".", path);
}

function importFile(target: Value, session: Session): Value {
  const path = treePathOf(target);
  if (path !== null) return session.load(path);
  if (isSilent(target)) return SILENT_IMPORT;
  const outside = moduleAt(target);
  if (outside.kind === "unknown") return outside;
  return target.kind === "path"
    ? unknown(`\`${target.text}\` is not in the config directory`)
    : unknown("the imported value is not a path in the config directory");
}
