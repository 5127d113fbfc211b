import { dirname, resolve } from "node:path";
import { attempt, ok } from "#model/index.js";
import { askGit } from "./git-command.js";
import { findCommit, openTree, placeOfTree } from "./tree-reference.js";

/** The two ends of a plan, as `--from` and `--to` name them. */
interface NamedTrees {
  readonly fleet: string;
  readonly from: string | null;
  readonly to: string | null;
}

/**
 * The commits of the start that the target lacks, and whose edits of these files it would undo, the newest first. The working files are at
 * the commit that is checked out. Empty for other directories, and if `findUnreadHistory` has a result.
 */
export function findUndoneCommits(
  named: NamedTrees,
  listPaths: () => readonly string[],
): readonly { readonly commit: string; readonly subject: string; readonly paths: readonly string[] }[] {
  const ends = openEnds(named);
  if (ends === null) return [];
  const [{ fleet, to }, { start, target, base, git }] = [named, ends];
  if (base === "" || base === start) return [];
  const trees = [`git:${base}`, `git:${start}`, to].map((end) => openTree(fleet, end));
  const commits = new Map<string, { commit: string; subject: string; paths: string[] }>();
  for (const path of new Set(listPaths())) {
    const [old = "", newer = "", planned = ""] = trees.map(
      (tree) => (tree.ok && tree.value.read(path)) || "",
    );
    if (!lacksEdit(old, newer, planned)) continue;
    const log = git(
      "log",
      "--no-show-signature",
      "--format=%H %s",
      `${target}..${start}`,
      "--",
      `:(literal)${path}`,
    );
    for (const line of log.split("\n").filter((each) => each !== "")) {
      const commit = line.slice(0, 12);
      const entry = commits.get(commit) ?? { commit, subject: line.slice(line.indexOf(" ") + 1), paths: [] };
      commits.set(commit, { ...entry, paths: [...entry.paths, path] });
    }
  }
  return [...commits.values()];
}

/** The start's commit, if a shallow clone cannot tell whether the target has it and all before it; otherwise null. */
export function findUnreadHistory(named: NamedTrees): string | null {
  const ends = openEnds(named);
  if (ends?.base !== "" || ends.git("rev-parse", "--is-shallow-repository") !== "true") return null;
  // The commits at which the history is cut off still name their parents.
  const oldest = ends.git("log", "--no-show-signature", "--pretty=raw", "--max-parents=0", ends.target);
  return oldest.split("\n").includes(`parent ${ends.start}`) ? null : ends.start.slice(0, 12);
}

/** null unless the ends are two commits. `base` is empty if git finds no common ancestor, and so is the answer of a command that fails. */
function openEnds({ fleet, from, to }: NamedTrees) {
  if (![from, to].some((end) => end?.startsWith("git:"))) return null;
  const [start, target] = [commitOf(fleet, from), commitOf(fleet, to)];
  if (start === null || target === null || start === target) return null;
  const git = (...words: readonly string[]): string => {
    const answer = attempt(() => ok(askGit(dirname(fleet), words)));
    return answer.ok && answer.value.isDone ? answer.value.output.toString("utf8").trim() : "";
  };
  return { start, target, base: git("merge-base", start, target), git };
}

function commitOf(fleet: string, end: string | null): string | null {
  const isWorking = end === null || resolve(placeOfTree(fleet, end)) === resolve(dirname(fleet));
  return findCommit(fleet, isWorking ? "git:HEAD" : end);
}

/**
 * Whether `planned` lacks some of the edit from `old` to `newer`. The commits alone do not tell, because a branch may
 * have the edit from a cherry-pick or a squash. So the lines are counted: the edit is missing if a line that it adds or
 * removes occurs in `planned` just as often as in `old`.
 */
function lacksEdit(old: string, newer: string, planned: string): boolean {
  const [before, after, target] = [countLines(old), countLines(newer), countLines(planned)];
  return [...before.keys(), ...after.keys()].some(
    (line) => before.get(line) !== after.get(line) && target.get(line) === before.get(line),
  );
}

function countLines(text: string): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const line of text.split("\n")) counts.set(line, (counts.get(line) ?? 0) + 1);
  return counts;
}
