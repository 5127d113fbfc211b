import type { HostId } from "#model/index.js";
import type { CellReading } from "#model/probes/index.js";
import type { JournalEntry } from "../journal/entry.js";
import type { RecordState } from "../terms/host-record.js";

/** An event for a run's observers: each journal entry as it is written, and anything too transient for the journal. */
export type RunEvent =
  | { readonly kind: "journal"; readonly entry: JournalEntry }
  /** `secondsLeft`: until the host takes the change back by itself; null where nothing is armed. */
  | {
      readonly kind: "host";
      readonly host: HostId;
      readonly state: RecordState | "idle" | "unreachable";
      readonly secondsLeft: number | null;
    }
  | {
      readonly kind: "gate";
      readonly phase: number;
      readonly agreements: number;
      readonly wanted: number;
      readonly disagreements: readonly CellReading[];
      /** What else keeps the gate from passing, such as a quorum; for people. Older versions lack it. */
      readonly problems?: readonly string[];
      /** What may still mend the probes that fail; for people. */
      readonly awaited?: string;
      readonly secondsLeft: number;
    }
  /** `for` is for people. `log-watch`: the wait after the last phase. */
  | {
      readonly kind: "waiting";
      readonly for: string;
      readonly secondsLeft: number;
      readonly reason?: "log-watch";
    };
