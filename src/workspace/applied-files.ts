import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { maskSecrets } from "#formats/secrets/index.js";
import { attempt, type ConfigurationTree, ok, sha256Of, tryParseJson, tryRead } from "#model/index.js";
import { findWorkingState } from "./find-working-state.js";
import { openTree } from "./tree-reference.js";

const APPLIED_FILE = "applied.json";

/** The content of that file. */
export const appliedSchema = z.object({
  /** The digests of the config files that the hosts have, by path in the checkout. */
  digests: z.record(z.string(), z.string().nullable()),
  /** The masked `text` that a run left on the hosts, while the checkout still had the text with the digest `old`. null: no file. */
  unsynced: z.array(
    z.object({ path: z.string(), run: z.string(), old: z.string().nullable(), text: z.string().nullable() }),
  ),
  /** The masked `text` that a host kept when a run left it out, while the checkout went on. null: no file. Missing: there is none. */
  behind: z
    .array(z.object({ host: z.string(), path: z.string(), run: z.string(), text: z.string().nullable() }))
    .exactOptional(),
});

/** What runs have done to the hosts' config files. */
export type AppliedFiles = z.infer<typeof appliedSchema>;

/** Reads it from a snapshot; null if it is missing or damaged. */
export function readAppliedFiles(snapshot: string): AppliedFiles | null {
  const text = tryRead(() => readFileSync(join(snapshot, APPLIED_FILE), "utf8"));
  return appliedSchema.safeParse(tryParseJson(text ?? "")).data ?? null;
}

/** The files in a fleet file's directory that still lack what a run did to them on the hosts. */
export function findUnsynced(snapshot: string, fleetFile: string): AppliedFiles["unsynced"] {
  const { unsynced = [] } = readAppliedFiles(snapshot) ?? {};
  const tree = unsynced.length === 0 ? null : openTree(fleetFile);
  if (!tree?.ok) return [];
  const found = attempt(() => ok(unsynced.filter(({ path, old }) => maskedDigest(tree.value, path) === old)));
  return found.ok ? found.value : [];
}

/** Its file in a snapshot. */
export function renderAppliedFiles(applied: AppliedFiles): ReadonlyMap<string, string> {
  return new Map([[APPLIED_FILE, `${JSON.stringify({ schemaVersion: 1, ...applied }, null, 1)}\n`]]);
}

/** What a new snapshot takes over from the newest one. Without it, a change that the checkout still lacks would look like a fault. */
export function inheritUnsynced(fleetFile: string): ReadonlyMap<string, string> {
  const { snapshot } = findWorkingState(dirname(fleetFile));
  const unsynced = snapshot === null ? [] : findUnsynced(snapshot.directory, fleetFile);
  const { behind, digests = {} } = (snapshot && readAppliedFiles(snapshot.directory)) ?? {};
  if (behind !== undefined) return renderAppliedFiles({ digests, unsynced, behind });
  return unsynced.length === 0 ? new Map() : renderAppliedFiles({ digests: {}, unsynced });
}

/** The digest of a file without its secrets; null if it is missing. */
export function maskedDigest(tree: ConfigurationTree, path: string): string | null {
  const text = tree.read(path);
  return text === null ? null : sha256Of(maskSecrets(path, text));
}
