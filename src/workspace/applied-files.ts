import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { maskSecrets } from "#formats/secrets/index.js";
import { attempt, type ConfigurationTree, ok, sha256Of, tryParseJson, tryRead } from "#model/index.js";
import { findWorkingState } from "./find-working-state.js";
import { openTree } from "./tree-reference.js";

const APPLIED_FILE = "applied.json";

const heldSchema = z.object({
  host: z.string(),
  /** Its path in the checkout. */
  path: z.string(),
  /** Its path on the host. Missing if the file was never read there. */
  at: z.string().exactOptional(),
  /** Masked; null if the host has no such file. If only comments set it apart from a text of the checkout, it is that text. */
  text: z.string().nullable(),
  /** The digest that the host's file and the checkout's last had in common; null if both lacked it. Missing if that was never seen. */
  agreed: z.string().nullable().exactOptional(),
  /** The run that left the host out of an edit of this file. */
  run: z.string().exactOptional(),
  /** An earlier snapshot has read it, and this one has not. */
  isOld: z.literal(true).exactOptional(),
  /** The checkout has another secret in this file, or a masked value whose line the host lacks. */
  hasOtherSecret: z.literal(true).exactOptional(),
  /** The checkout has no copy, and the host's network does not come from it. No plan removes it. */
  isUnlisted: z.literal(true).exactOptional(),
  /** Whether a file that a package has brought is still as it came. The checkout needs no copy of one that is. */
  stock: z.enum(["unchanged", "changed"]).exactOptional(),
});

/** The content of that file. */
export const appliedSchema = z.object({
  /** The digests of the config files that runs have written, by path in the checkout. What was read since, in `files`, comes first. */
  digests: z.record(z.string(), z.string().nullable()),
  /** The masked `text` that a run left on the hosts, while the checkout still had the text with the digest `old`. null: no file. */
  unsynced: z.array(
    z.object({ path: z.string(), run: z.string(), old: z.string().nullable(), text: z.string().nullable() }),
  ),
  /** The config files that the hosts have. */
  files: z.array(heldSchema).readonly().exactOptional(),
  /** Release 0.4.0 listed only the files that left-out hosts kept. They are read as `files`. */
  behind: z
    .array(z.object({ host: z.string(), path: z.string(), run: z.string(), text: z.string().nullable() }))
    .exactOptional(),
});

/** What is known of the hosts' config files. */
export type AppliedFiles = Omit<z.infer<typeof appliedSchema>, "behind">;

/** A config file as one host has it. */
export type HeldFile = z.infer<typeof heldSchema>;

/** Reads it from a snapshot; null if it is missing or damaged. */
export function readAppliedFiles(snapshot: string): AppliedFiles | null {
  const text = tryRead(() => readFileSync(join(snapshot, APPLIED_FILE), "utf8"));
  const read = appliedSchema.safeParse(tryParseJson(text ?? "")).data;
  if (read === undefined) return null;
  const { behind, ...applied } = read;
  if (behind === undefined) return applied;
  return { ...applied, files: behind.map((file) => ({ ...file, agreed: digestOfText(file.text) })) };
}

/** The files in a fleet file's directory that still lack what a run did to them on the hosts. */
export function findUnsynced(snapshot: string, fleetFile: string): AppliedFiles["unsynced"] {
  const { unsynced = [] } = readAppliedFiles(snapshot) ?? {};
  const tree = unsynced.length === 0 ? null : openTree(fleetFile);
  if (!tree?.ok) return [];
  const found = attempt(() => ok(unsynced.filter(({ path, old }) => maskedDigest(tree.value, path) === old)));
  return found.ok ? found.value : [];
}

/** Its file in a snapshot; none if nothing is known. */
export function renderAppliedFiles(applied: AppliedFiles): ReadonlyMap<string, string> {
  const { digests, unsynced, files = [] } = applied;
  if (Object.keys(digests).length + unsynced.length + files.length === 0) return new Map();
  const stored = { schemaVersion: 1, digests, unsynced, ...(files.length > 0 && { files }) };
  return new Map([[APPLIED_FILE, `${JSON.stringify(stored, null, 1)}\n`]]);
}

/**
 * What a new snapshot takes over from the newest one. Without it, a change that the checkout still lacks would look like a fault. One
 * that `isElsewhere` may be handed to others, so it gets only the texts that runs have left.
 */
export function inheritApplied(fleetFile: string, { isElsewhere = false } = {}): AppliedFiles {
  const { snapshot } = findWorkingState(dirname(fleetFile));
  if (snapshot === null) return { digests: {}, unsynced: [] };
  const { files = [] } = readAppliedFiles(snapshot.directory) ?? {};
  return {
    digests: {},
    unsynced: findUnsynced(snapshot.directory, fleetFile),
    files: files
      .filter(({ run }) => !isElsewhere || run !== undefined)
      .map((file) => ({ ...file, isOld: true })),
  };
}

/** The digest of a file without its secrets; null if it is missing. */
export function maskedDigest(tree: ConfigurationTree, path: string): string | null {
  return digestOfText(maskedText(tree, path));
}

/** The text of a file without its secrets; null if it is missing. */
export function maskedText(tree: ConfigurationTree, path: string): string | null {
  const text = tree.read(path);
  return text === null ? null : maskSecrets(path, text);
}

/** The digest of a masked text; null for a missing file. */
export function digestOfText(text: string | null): string | null {
  return text === null ? null : sha256Of(text);
}
