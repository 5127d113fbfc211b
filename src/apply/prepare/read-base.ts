import type { JournalEntry } from "#apply/engine/index.js";
import type { CopyLine } from "./copies/lines.js";
import { withholdFromBase } from "./copies/withhold.js";
import { HEALTH_NOTE, readStartNote } from "./start-note.js";
import { type RunFolder, readRunFile } from "./store/run-folder.js";

/** The part of a run that never changes, as any host may know it; null if the run is from a release that kept no copies. */
export function readBase(folder: RunFolder, begin: JournalEntry | undefined): CopyLine<"base"> | null {
  const { about, accepted = [], skippedChecks = [] } = readStartNote(folder) ?? {};
  const plan = about && readRunFile(folder, "plan.json");
  if (!about || !plan || begin === undefined) return null;
  const health = readRunFile(folder, HEALTH_NOTE);
  return withholdFromBase({ begin, plan, health, about, accepted, skippedChecks });
}
