import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { DescribedFleet, SkippedFile } from "#hosts/discover/index.js";
import { tryParseJson, tryRead } from "#model/index.js";
import { SHARED_FINDINGS } from "#workspace/index.js";

/** The findings of one run, stored with its snapshot. A later run uses them to tell what has changed and what the operator wrote. */
export interface InitFindings {
  readonly fleet: DescribedFleet;
  /** The digests of the copied host files, by path. */
  readonly digests: Readonly<Record<string, string>>;
  /** Addresses and routes by host. */
  readonly states: Readonly<Record<string, readonly string[]>>;
  /** Only from a search of the files. */
  readonly skipped?: readonly SkippedFile[];
}

const FILE = "found.json";
const schema = z.object({
  schemaVersion: z.literal(1),
  fleet: z.object({
    tree: z.record(z.string(), z.unknown()),
    comments: z.array(z.object({ path: z.array(z.string()), text: z.string() })),
  }),
  digests: z.record(z.string(), z.string()),
  states: z.record(z.string(), z.array(z.string())),
  skipped: z.array(z.looseObject({ path: z.string(), reason: z.string() })).exactOptional(),
});

/** Writes them as JSON. The digests are sorted, so that a run and its rollback leave no difference to commit. */
export function renderFindings(findings: InitFindings): string {
  const digests = Object.fromEntries(Object.entries(findings.digests).sort(([a], [b]) => (a < b ? -1 : 1)));
  return `${JSON.stringify({ schemaVersion: 1, ...findings, digests }, null, 1)}\n`;
}

/** The findings of the last search of the files, with what was measured. There is no snapshot to keep them in. */
export const FILE_FINDINGS = ".pointsman-init.json";

/** Reads them; null if they are missing or damaged. */
export function findFileFindings(folder: string): InitFindings | null {
  return parseFindings(tryRead(() => readFileSync(join(folder, FILE_FINDINGS), "utf8")) ?? "");
}

/** What earlier runs over SSH found, in this checkout or in another. The shared digests are committed with the copies, so they win. */
export function findKnownFindings(folder: string): InitFindings | null {
  const own = findLastFindings(folder)?.findings ?? null;
  const shared = findSharedFindings(folder);
  if (own === null || shared === null) return own ?? shared;
  return { ...own, fleet: shared.fleet, digests: { ...own.digests, ...shared.digests } };
}

/** The committed findings; null if they are missing or damaged. */
export function findSharedFindings(folder: string): InitFindings | null {
  const file = join(folder, SHARED_FINDINGS);
  return existsSync(file) ? parseFindings(readFileSync(file, "utf8")) : null;
}

/** The findings of the newest run whose file exists and is intact; null if earlier findings are unknown. */
export function findLastFindings(
  folder: string,
): { readonly file: string; readonly findings: InitFindings } | null {
  const snapshots = join(folder, "snapshots");
  if (!existsSync(snapshots)) return null;
  const times = readdirSync(snapshots).filter((name) => /^\d{8}T\d{6}Z$/.test(name));
  for (const time of times.sort().reverse()) {
    const file = join(snapshots, time, FILE);
    const findings = existsSync(file) ? parseFindings(readFileSync(file, "utf8")) : null;
    if (findings !== null) return { file, findings };
  }
  return null;
}

/** Reads what `renderFindings` wrote; null for any other text. */
function parseFindings(text: string): InitFindings | null {
  const parsed = schema.safeParse(tryParseJson(text));
  return parsed.success ? (parsed.data as InitFindings) : null;
}
