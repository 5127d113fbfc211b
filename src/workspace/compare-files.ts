import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import {
  attempt,
  type ConfigurationTree,
  type Fleet,
  groupBy,
  hasDigest,
  hostId,
  type OtherFile,
  ok,
  tryParseJson,
  tryRead,
} from "#model/index.js";
import { listPlacedFiles, type PlacedFile } from "#plan/guarded/index.js";
import { digestOfText, type HeldFile, maskedDigest, maskedText, readAppliedFiles } from "./applied-files.js";
import { askGit } from "./git-command.js";
import { listHeldFiles } from "./held-files.js";
import { openTree } from "./tree-reference.js";

/** The findings that are committed with the fleet file. They let a checkout without snapshots tell edits from what `init` wrote. */
export const SHARED_FINDINGS = ".pointsman-found.json";

/** Config files that say what should be, and a snapshot of the hosts that should have them. */
export interface WantedFiles {
  readonly fleetFile: string;
  readonly fleet: Fleet;
  readonly tree: ConfigurationTree;
  /** The commit that the files are at, or are edits of. Defaults to the one that is checked out. */
  readonly commit?: string | undefined;
  readonly snapshot: string;
}

/** A host's file that differs from the wanted one. */
export interface ComparedFile extends OtherFile {
  /** Of the host's file; null if it has none. */
  readonly digest: string | null;
  /** The digests that the host's file is known to have had. */
  readonly known: readonly (string | null)[];
}

type Difference = Omit<ComparedFile, "isDrift"> & { readonly isDrift?: true };

/**
 * Lists the files of which hosts have another version, and tells for each which side has changed. A host is merely behind if it has a
 * version that the checkout has moved on from. Anything else is drift: a hand edit, another tool's work, or a colleague's commit.
 */
export function compareHeldFiles(wanted: WantedFiles): readonly ComparedFile[] {
  const differences = listDifferences(wanted);
  if (differences.length === 0) return [];
  const versionsIn = (...range: readonly string[]) => listVersions(wanted.fleetFile, range, differences);
  const { commit = "HEAD" } = wanted;
  const [earlier, elsewhere] = [versionsIn(commit), versionsIn("--all", "--not", commit)];
  return differences.map((file) => {
    const { path, digest, known } = file;
    const drift = { ...file, isDrift: true };
    if (file.isDrift) return drift;
    if (isBehind(file, maskedDigest(wanted.tree, path), earlier(path))) return { ...file, isDrift: false };
    for (const version of elsewhere(path))
      if (version.digest === digest && digest !== null) return { ...drift, commit: version.commit };
    return { ...file, isDrift: known.length === 0 ? digest !== null : !known.includes(digest) };
  });
}

/**
 * Whether a host only lacks later edits of the checkout. The commits are searched from the newest on. If the host's
 * version comes first, the host is behind. If a version that it is known to have had comes first, someone has put an
 * older file back since, and that is drift.
 */
function isBehind(
  { digest, known }: Difference,
  wanted: string | null,
  earlier: Iterable<FileVersion>,
): boolean {
  if (known.includes(wanted)) return false;
  for (const version of earlier) {
    if (version.digest === digest) return true;
    if (known.includes(version.digest)) return false;
  }
  return false;
}

function listDifferences({ fleetFile, fleet, tree, snapshot }: WantedFiles): readonly Difference[] {
  const held = listHeldFiles(snapshot, fleet);
  const applied = readAppliedFiles(snapshot);
  const shared = readSharedDigests(dirname(fleetFile));
  // If a host is known to have had the wanted version, perhaps from a colleague's run, only that one counts as known.
  // Otherwise a hand edit back to an older version would pass for a host that is merely behind.
  const knownOf = (path: string, agreed?: string | null) => {
    const [wanted, known] = [
      maskedDigest(tree, path),
      [shared[path], agreed].filter((digest) => digest !== undefined),
    ];
    return known.includes(wanted) ? [wanted] : known;
  };
  // Without a copy, the checkout says that a stock file is as it came. That is, unless someone has deleted the copy that `init` made.
  const counts = ({ isUnlisted, stock, path }: HeldFile): boolean =>
    !isUnlisted || (stock === "changed" && !(path in shared));
  const read = held
    .filter(counts)
    .map(({ host, path, at = path, text, agreed, stock, ...marks }): Omit<Difference, "change"> => {
      const [digest, known] = [digestOfText(text), knownOf(path, agreed)];
      return {
        ...{ host: hostId(host), path, at, digest },
        known: known.length === 0 && stock === "unchanged" ? [digest] : known,
        ...((marks.hasOtherSecret || marks.isUnlisted) && { isDrift: true }),
        ...(marks.isUnlisted && { wasStock: true }),
      };
    });
  // A login that may not read a file knows only what runs have written.
  const paths = new Set(applied?.files?.map(({ path }) => path));
  const written = Object.entries(applied?.digests ?? {}).filter(([path]) => !paths.has(path));
  const places = groupBy(written.length === 0 ? [] : listPlacedFiles(fleet, tree), ({ path }) => path);
  const unread = written.flatMap(([path, digest]) =>
    hasDigest(tree.read(path), digest)
      ? []
      : (places.get(path) ?? []).map((place) => ({ ...place, digest, known: knownOf(path) })),
  );
  return [...read, ...unread]
    .filter((file) => "isDrift" in file || maskedDigest(tree, file.path) !== file.digest)
    .map((file) => ({ ...file, change: changeOf(file.digest, tree.read(file.path)) }));
}

function changeOf(digest: string | null, wanted: string | null): OtherFile["change"] {
  if (digest === null) return "missing";
  return wanted === null ? "extra" : "other";
}

/** The versions that the committed findings give for files that were never read here, if the checkout has moved on from them. */
export function listFoundFiles(
  fleetFile: string,
  tree: ConfigurationTree,
  files: readonly PlacedFile[],
): readonly HeldFile[] {
  const shared = readSharedDigests(dirname(fleetFile));
  const edited = files.filter(({ path }) => path in shared && shared[path] !== maskedDigest(tree, path));
  if (edited.length === 0) return [];
  const versionsOf = listVersions(fleetFile, ["HEAD"], edited);
  return edited.flatMap((file) => {
    const found = Iterator.from(versionsOf(file.path)).find(({ digest }) => digest === shared[file.path]);
    return found === undefined ? [] : { ...file, text: found.text, isOld: true };
  });
}

const sharedSchema = z.object({ digests: z.record(z.string(), z.string()) });

function readSharedDigests(folder: string): Readonly<Record<string, string>> {
  const text = tryRead(() => readFileSync(join(folder, SHARED_FINDINGS), "utf8"));
  return sharedSchema.safeParse(tryParseJson(text ?? "")).data?.digests ?? {};
}

/** A host whose file is older than this many commits to the files that differ has drifted, unless it is known to have had that version. */
const MAX_COMMITS = 100;

interface FileVersion {
  readonly commit: string;
  readonly text: string | null;
  readonly digest: string | null;
}

/** The versions of each file in a range of commits, the newest first. Commits are opened only as far as a caller reads. */
function listVersions(
  fleetFile: string,
  range: readonly string[],
  files: readonly Pick<Difference, "path">[],
): (path: string) => Iterable<FileVersion> {
  const paths = [...new Set(files.map(({ path }) => `:(literal)${path}`))];
  const words = ["rev-list", "--topo-order", `--max-count=${MAX_COMMITS}`, ...range, "--", ...paths];
  const listed = attempt(() => ok(askGit(dirname(fleetFile), words)));
  const commits =
    listed.ok && listed.value.isDone ? listed.value.output.toString("utf8").match(/\w+/g) : null;
  const trees = new Map<string, ReturnType<typeof openTree>>();
  return function* (path) {
    for (const commit of commits ?? []) {
      const tree = trees.getOrInsertComputed(commit, () => openTree(fleetFile, `git:${commit}`));
      const text = tree.ok ? attempt(() => ok(maskedText(tree.value, path))) : tree;
      if (text.ok) yield { commit: commit.slice(0, 12), text: text.value, digest: digestOfText(text.value) };
    }
  };
}
