import { join } from "node:path";
import { type JournalEntry, renderEntry, statusOf } from "#apply/engine/index.js";
import { type HostId, sha256Of } from "#model/index.js";
import type { CachedRun, ChosenRun } from "./copies/choose-copy.js";
import { FETCH_NOTE, type FetchNote, isCopy, isElsewhere, readFetchNote } from "./copies/fetch-note.js";
import { type CopyLine, parseLines } from "./copies/lines.js";
import { appendEntries, extendShared, listOwnFiles, withOwnFiles } from "./copies/withhold.js";
import { JOURNAL } from "./open-journal.js";
import { readBase } from "./read-base.js";
import type { RecordedRun } from "./select-run.js";
import { HEALTH_NOTE, renderStartNote, START_NOTE, type StartNote } from "./start-note.js";
import { makeFolder, replaceFile } from "./store/durable-files.js";
import { keepText, type RunFolder } from "./store/run-folder.js";

/** A run of the state directory in the form that hosts keep; null if they keep none of it. */
export function readCachedRun({ folder, entries }: RecordedRun): CachedRun | null {
  const base = readBase(folder, entries[0]);
  return (
    base && {
      base,
      chain: extendShared([base.begin], entries),
      isOwn: !isCopy(folder),
      isWrittenHere: !isElsewhere(folder, entries.length),
    }
  );
}

/** What the hosts have said of a run. */
export interface FetchedRun {
  readonly chosen: ChosenRun;
  /** The text of each host that has answered. */
  readonly copies: ReadonlyMap<HostId, string>;
  /** How this machine reaches them. */
  readonly start: Pick<StartNote, "fleetPath" | "reach" | "destinations" | "thisMachine">;
  /** The new files may hold secrets, so they are stored only for a command that may write them. */
  readonly needsTexts: boolean;
}

/** Brings a run's directory in line with the hosts. Entries that it has already stay as they are, with all that hosts are not told. */
export function cacheRun(folder: RunFolder, local: RecordedRun | null, fetched: FetchedRun): void {
  const { chosen, copies } = fetched;
  const cache = local && readCachedRun(local);
  const known = cache?.chain.findLast(({ seq, hash }) => chosen.chain[seq - 1]?.hash === hash)?.seq ?? 0;
  const isSame = known === chosen.chain.length && known === local?.entries.length;
  const isOwn = cache?.isOwn === true;
  if (isOwn && isSame) return;
  const kept = local?.entries.slice(0, known) ?? [];
  const joined = [...kept, ...chosen.chain.slice(known)];
  const entries = appendEntries([], isOwn ? joined : joined.with(0, restoreBegin(kept[0], fetched)));
  const note: FetchNote = {
    isOwn,
    entries: isSame ? (readFetchNote(folder)?.entries ?? 0) : entries.length,
    agreeing: [...chosen.agreeing],
    differing: [...copies.keys()].filter((host) => !chosen.agreeing.includes(host)),
    settledTurn: chosen.settledTurn,
  };
  // The note comes first and the journal last, so that a copy never passes for a run of this machine.
  makeFolder(folder.path);
  replaceFile(join(folder.path, FETCH_NOTE), `${JSON.stringify(note)}\n`);
  if (!isOwn) writeBase(folder, fetched);
  if (fetched.needsTexts && statusOf(entries)?.canResume) writeTexts(folder, fetched);
  if (entries.at(-1)?.hash !== local?.entries.at(-1)?.hash)
    replaceFile(join(folder.path, JOURNAL), entries.map(renderEntry).join(""));
}

/** A host that is silent now may have answered an earlier time. */
function restoreBegin(cached: JournalEntry | undefined, fetched: FetchedRun): JournalEntry {
  const { begin } = fetched.chosen.base;
  if (begin.kind !== "begin") return begin;
  const earlier = cached?.kind === "begin" ? cached.program : null;
  const ownOf = (host: HostId): CopyLine<"own"> | null =>
    readOwn(host, fetched)[0] ?? (earlier ? listOwnFiles(earlier, host, () => null) : null);
  return { ...begin, program: withOwnFiles(begin.program, ownOf) };
}

function readOwn(host: HostId, { chosen, copies }: FetchedRun): readonly CopyLine<"own">[] {
  return chosen.agreeing.includes(host) ? parseLines("own", copies.get(host) ?? "") : [];
}

function writeBase({ path }: RunFolder, { chosen, start }: FetchedRun): void {
  const { plan, health, about, accepted, skippedChecks } = chosen.base;
  replaceFile(join(path, "plan.json"), plan);
  if (health !== null) replaceFile(join(path, HEALTH_NOTE), health);
  const note = { schemaVersion: 1, ...start, about, accepted, skippedChecks } as const;
  replaceFile(join(path, START_NOTE), renderStartNote(note));
}

function writeTexts(folder: RunFolder, fetched: FetchedRun): void {
  makeFolder(join(folder.path, "texts"));
  for (const { content } of fetched.chosen.agreeing.flatMap((host) => readOwn(host, fetched).flat()))
    if (content !== undefined) keepText(folder, sha256Of(content), content);
}
