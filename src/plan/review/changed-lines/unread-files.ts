import { originalTree } from "#formats/secrets/index.js";
import { attempt, type ConfigurationTree, ok } from "#model/index.js";
import type { PlanFile } from "#plan/file/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { listOpenedFiles } from "./changed-readings.js";

const MAX_LISTED = 20;

/** Packages and hidden directories, which a working directory has and a commit lacks. */
const OF_TOOLS = /(?:^|\/)(?:node_modules|\.[^/]+)\//;

/** The start of any JSON that Pointsman writes. */
const OWN_OUTPUT = /^\{\s*"schemaVersion": ?1,/;

/**
 * The files that differ between two config directories and that no host's configuration reads; undefined if there are none. Files
 * present in both come first. Snapshots, plan files and the `known` files are omitted.
 */
export function findUnreadFiles(change: OpenedChange, known: readonly string[]): PlanFile["unreadFiles"] {
  const omitted = new Set(known.map(withoutDots));
  const paths = listUnreadPaths(change, (path) => !omitted.has(path));
  return paths.length === 0 ? undefined : { count: paths.length, paths: paths.slice(0, MAX_LISTED) };
}

/** All such files among the wanted ones. */
export function listUnreadPaths(
  { before: start, after: target, quorums }: OpenedChange,
  isWanted: (path: string, isInBoth: boolean) => boolean,
): readonly string[] {
  const [old, young] = [start.tree, target.tree];
  // A change file's edits are an overlay on the file tree that they were made from.
  if (old === null || young === null || old.list === young.list) return [];
  const [before, after] = [listFiles(old), listFiles(young)];
  const others = [...new Set([...after, ...before])]
    .filter((path) => isWanted(path, before.has(path) && after.has(path)))
    .sort();
  if (others.length === 0) return [];
  const read = new Set([...listOpenedFiles(start), ...listOpenedFiles(target)].map(withoutDots));
  // Manual steps change these.
  const moved = quorums.flatMap(({ kind, target }) => (target ? `${kind}.conf` : []));
  const unread = others.filter((path) => !read.has(path) && !moved.includes(path.replace(/.*\//s, "")));
  const isOwn = (path: string): boolean =>
    path.endsWith(".json") && OWN_OUTPUT.test(textOf(after.has(path) ? young : old, path) ?? "");
  return [
    ...unread.filter(
      (path) => before.has(path) && after.has(path) && textOf(old, path) !== textOf(young, path),
    ),
    ...unread.filter((path) => before.has(path) !== after.has(path)),
  ].filter((path) => !isOwn(path));
}

/** Normalises a path to the form that a file tree lists: a fleet file may contain `./n1//interfaces`. */
function withoutDots(path: string): string {
  return path
    .normalize()
    .split("/")
    .filter((name) => name !== "" && name !== ".")
    .join("/");
}

function listFiles(tree: ConfigurationTree): ReadonlySet<string> {
  const listed = attempt(() => ok(tree.list(".")));
  const paths = listed.ok
    ? listed.value.filter((path) => !OF_TOOLS.test(path)).map((path) => path.normalize())
    : [];
  const outputs = new Set(
    paths.flatMap((path) => /^(.+\/)hosts\/[^/]+\/addr\.(?:json|txt)$/.exec(path)?.[1] ?? []),
  );
  // A review marks its directory so.
  for (const path of paths)
    if (path.endsWith("/.gitignore") && textOf(tree, path) === "*\n") outputs.add(path.replace(/[^/]+$/, ""));
  const isOutput = (path: string): boolean =>
    [...path.matchAll(/\//g)].some(({ index }) => outputs.has(path.slice(0, index + 1)));
  return new Set(paths.filter((path) => !isOutput(path)));
}

/** An oversized or unreadable file must not block a plan that does not need it. */
function textOf(tree: ConfigurationTree, path: string): string | null {
  const text = attempt(() => ok(originalTree(tree).read(path)));
  return text.ok ? text.value : null;
}
