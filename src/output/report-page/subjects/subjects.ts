import type { JournalEntry, RunOutcome, RunProgram } from "#apply/engine/index.js";
import type { Failure, Result } from "#model/index.js";
import type { PlannedText, ReadPlan } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { StoredDiagnosis } from "./parse-diagnosis.js";
import type { GateReadings } from "./parse-gates.js";
import type { Notes } from "./parse-notes.js";
import type { ReportedEvent } from "./parse-watch.js";

/** What a report is about; null: not given. */
export interface Subjects {
  readonly network: Network | null;
  readonly plan: ReadPlan | null;
  /** The files of the plan as the checkout has them, or why they cannot be read; missing: nobody has looked. */
  readonly checkout?: Result<readonly PlannedText[], Failure>;
  /** Whether the texts of those files stay out of the report; missing: they are shown, without secrets. */
  readonly hidesTexts?: boolean;
  readonly run: ToldRun | null;
  readonly diagnosis: StoredDiagnosis | null;
  readonly watch: readonly ReportedEvent[] | null;
  readonly notes: Notes | null;
  /** Where they were read. */
  readonly sources: readonly { readonly what: string; readonly path: string }[];
}

/** A run as its folder tells it. */
export interface ToldRun {
  readonly program: RunProgram;
  readonly entries: readonly JournalEntry[];
  /** null: it has not ended. */
  readonly outcome: RunOutcome | null;
  readonly gates: GateReadings;
}
