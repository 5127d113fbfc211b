import { maskSecrets, withSecretsOf } from "#formats/secrets/index.js";
import {
  attempt,
  type ConfigurationTree,
  type Failure,
  hasDigest,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { type ChangedFile, lastingStepsOf, type PlanFile, type PlannedText } from "#plan/file/index.js";
import { withHeldFiles } from "./held-files.js";
import { loadFleet } from "./load-fleet.js";
import { locateEnds } from "./locate-ends.js";
import { isChangeFile, openPlannedTree, type PlannedTree } from "./planned-tree.js";
import { openTree } from "./tree-reference.js";

/** Searches the checkout of a fleet file for the texts that a plan identifies by digest. `start`: the hosts at the start of the plan. */
export function readPlannedTexts(
  plan: PlanFile,
  fleet: string,
  start: Snapshot | undefined,
): Result<readonly PlannedText[], Failure> {
  if (plan.files.length === 0) return ok([]);
  const planned = { ...locateEnds(plan, fleet), start };
  const target = openPlannedTree(planned);
  if (!target.ok) return target;
  const starts = openStarts(plan, planned);
  return attempt(() =>
    ok(
      plan.files.map((file) => {
        const after = findText([target.value], file.path, file.after);
        const isEdited = starts.some((tree) => isNeitherEnd(tree, file));
        const before = findText(starts, file.path, file.before);
        return maskTexts({ file, before, after, isStale: after === null || isEdited });
      }),
    ),
  );
}

/** The old texts of a plan's files, by digest: `apply` matches them against the files on the hosts. */
export function readOldTexts(plan: PlanFile, planned: PlannedTree): ReadonlyMap<string, string> {
  const starts = openStarts(plan, planned);
  const guarded = lastingStepsOf(plan)
    .flatMap(({ files }) => files)
    .flatMap(({ source, before }) => (source === null ? [] : [{ path: source.path, before }]));
  const copies = [...plan.files, ...guarded].flatMap(({ path, before }) => {
    if (before === null || before === undefined) return [];
    const text = attempt(() => ok(findText(starts, path, before)));
    return text.ok && text.value !== null ? [[before, text.value] as const] : [];
  });
  return new Map(copies);
}

/** The masked text of a file at the start of a plan, which need not list it; null if there was no such file. */
export function readStartText(plan: PlanFile, fleet: string, path: string): Result<string | null, Failure> {
  const [start] = openStarts(plan, locateEnds(plan, fleet));
  return attempt(() => {
    const text = start?.read(path) ?? null;
    return ok(text === null ? null : maskSecrets(path, text));
  });
}

/** The file trees that may contain the old texts. */
function openStarts(plan: PlanFile, planned: PlannedTree): readonly ConfigurationTree[] {
  const open = (reference: string | null): readonly ConfigurationTree[] => {
    const tree = openTree(planned.fleetFile, reference);
    return tree.ok ? [tree.value] : [];
  };
  const atCommit = plan.commits?.from === undefined ? [] : open(`git:${plan.commits.from}`);
  // The working tree plays no part in a target that is a revision, or edits to one: local edits would be overwritten.
  const isApart = plan.to.startsWith("git:") || isChangeFile(planned);
  const working = plan.from.startsWith("git:") && isApart ? open(null) : [];
  const named = atCommit.length > 0 ? atCommit : open(planned.from);
  return [...named.map((tree) => asHeld(tree, planned)), ...working];
}

function asHeld(tree: ConfigurationTree, { fleetFile, held: snapshot }: PlannedTree): ConfigurationTree {
  const loaded = snapshot === undefined ? null : loadFleet(fleetFile);
  const start = loaded?.ok ? withHeldFiles({ fleetFile, fleet: loaded.value.fleet, tree, snapshot }) : null;
  return start?.ok ? start.value.tree : tree;
}

function maskTexts(texts: PlannedText): PlannedText {
  const { path } = texts.file;
  const mask = (text: string | null): string | null => (text === null ? null : maskSecrets(path, text));
  const [before, after] = [mask(texts.before), mask(texts.after)];
  if (after === null || after === texts.after) return { ...texts, before };
  const kept = withSecretsOf(path, texts.before ?? "", after);
  return { ...texts, before, after, hasNewSecret: kept !== texts.after };
}

function findText(trees: readonly ConfigurationTree[], path: string, digest: string | null): string | null {
  if (digest === null) return "";
  const texts = trees.flatMap((tree) => tree.read(path) ?? []);
  return texts.find((text) => hasDigest(text, digest)) ?? null;
}

/** A file that already has its new text matches the plan's target. */
function isNeitherEnd(tree: ConfigurationTree, { path, before, after }: ChangedFile): boolean {
  const text = tree.read(path);
  // The plan has no digest for a file that the host does not read at one end, although it may be in the file tree.
  if (before === null) return false;
  return ![before, after].some((digest) => hasDigest(text, digest));
}
