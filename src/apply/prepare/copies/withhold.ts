import {
  filesOf,
  type JournalEntry,
  type NoteName,
  patchFiles,
  type RunProgram,
  type StepFile,
  sealEntry,
  textOf,
} from "#apply/engine/index.js";
import { type HostId, isSlowDigest, sha256Of, sha256OfJson, tryParseJson } from "#model/index.js";
import { digestOf } from "#plan/file/index.js";
import type { CopyLine } from "./lines.js";

/** Stands for a digest with which a host could guess another's secret. */
const NO_DIGEST = "0".repeat(64);
const DIGESTS = /(?<![0-9a-f])[0-9a-f]{64}(?![0-9a-f])/g;

/** The notes that quote a program of the operator. */
const WITH_OUTPUT: readonly string[] = [
  "hook-before",
  "hook-after",
  "activation-output",
] satisfies NoteName[];

/** @verbatim */
const NO_OUTPUT = "Only the machine that ran it has its output.";

/** Takes out of a run's base whatever a host could use to learn another's secret. */
export function withholdFromBase(whole: CopyLine<"base">): CopyLine<"base"> {
  const { begin } = whole;
  if (begin.kind !== "begin") throw new RangeError("a journal starts with its beginning");
  const { plan, planDigest = begin.program.planDigest } = withholdFromPlan(whole.plan);
  const program = { ...patchFiles(begin.program, withholdFromFile), planDigest };
  return { ...whole, plan, begin: sealEntry(null, { ...begin, program }, begin.time) };
}

/** The digest of a run. It covers every command, and every address that a controller may dial. */
export function digestOfBase({ begin, plan, ...rest }: CopyLine<"base">): string {
  return sha256OfJson({ ...rest, begin: begin.hash, plan: sha256Of(plan) });
}

/**
 * Blanks the digests of the files that hold a secret, which are the only ones with a slow digest. A host that knows the
 * rest of such a file could try passwords against it. The plan's own digest covers those digests and would confirm a
 * guess just as well, so it is computed again from the blanked plan.
 */
function withholdFromPlan(text: string): { readonly plan: string; readonly planDigest?: string } {
  if (!text.includes('"scrypt:') || tryParseJson(text) === undefined) return { plan: text };
  const json: object = JSON.parse(text, (_, value) =>
    typeof value === "string" && isSlowDigest(value) ? `scrypt:${NO_DIGEST}` : value,
  );
  const planDigest = digestOf(json);
  return { plan: JSON.stringify({ ...json, digest: planDigest }), planDigest };
}

function withholdFromFile(file: StepFile): CopyLine<"own">[number] {
  return {
    ...(typeof file.before === "string" && { before: NO_DIGEST }),
    ...(textOf(file) !== null && { text: `sha256:${NO_DIGEST}` }),
    ...("written" in file && { written: NO_DIGEST }),
  };
}

/**
 * Extends the journal that hosts keep by the entries that it lacks. It has a chain of its own, because a hash over a withheld value would
 * give that away. Withholding twice changes nothing, so each machine derives the same chain from its own journal.
 *
 * @param shared at least the first entry, from `withholdFromBase`.
 */
export function extendShared(
  shared: readonly JournalEntry[],
  entries: readonly JournalEntry[],
): readonly JournalEntry[] {
  return appendEntries(shared, entries.slice(shared.length).map(withholdFromEntry));
}

function withholdFromEntry(entry: JournalEntry): JournalEntry {
  if (entry.kind === "note" && WITH_OUTPUT.includes(entry.what)) return { ...entry, detail: NO_OUTPUT };
  return JSON.parse(JSON.stringify(entry), (_, value) =>
    typeof value === "string" ? value.replaceAll(DIGESTS, NO_DIGEST) : value,
  );
}

/** Links entries of another chain to this one. They keep their times. */
export function appendEntries(
  chain: readonly JournalEntry[],
  entries: readonly JournalEntry[],
): readonly JournalEntry[] {
  const all = [...chain];
  for (const entry of entries) all.push(sealEntry(all.at(-1) ?? null, entry, entry.time));
  return all;
}

/** What `withholdFromBase` withholds of one host's files; null if the journal does not have it either. */
export function listOwnFiles(
  program: RunProgram,
  host: HostId,
  findText: (sha256: string) => string | null,
): CopyLine<"own"> | null {
  const own = filesOn(program, host).map((file) => {
    const text = textOf(file);
    const content = text && findText(text.replace("sha256:", ""));
    return {
      ...(typeof file.before === "string" && { before: file.before }),
      ...(text !== null && { text }),
      ...("written" in file && { written: file.written }),
      ...(content !== null && { content }),
    };
  });
  return own.some(({ before, text }) => before === NO_DIGEST || text?.endsWith(NO_DIGEST)) ? null : own;
}

/** Puts back what was withheld. What a host has sent goes only into that host's own steps, and only where a value was withheld. */
export function withOwnFiles(
  program: RunProgram,
  ownOf: (host: HostId) => CopyLine<"own"> | null,
): RunProgram {
  const known = new Map(
    program.hosts.flatMap((host) => {
      const own = ownOf(host);
      return filesOn(program, host).map((file, index) => [file, own?.[index]] as const);
    }),
  );
  return patchFiles(program, (file) => {
    const { before, text, written } = known.get(file) ?? {};
    const withheld = withholdFromFile(file);
    return {
      ...(withheld.before && before && { before }),
      ...(withheld.text && text?.startsWith("sha256:") && { text }),
      ...(withheld.written && written && { written }),
    };
  });
}

function filesOn({ phases }: RunProgram, host: HostId): readonly StepFile[] {
  return phases.flatMap(({ steps }) => steps.filter((step) => step.host === host).flatMap(filesOf));
}
