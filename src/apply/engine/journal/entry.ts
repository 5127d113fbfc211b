import type { HostId } from "#model/index.js";
import type { RunOutcome } from "../terms/outcome.js";
import type { RunProgram } from "../terms/run-program.js";
import type { NoteData } from "./note-fields.js";

/** What a host is told to do; see the host program. */
export type HostSubcommand =
  "claim" | "arm" | "switch" | "extend" | "confirm" | "revert" | "release" | "unclaim" | "flush";

interface Beginning {
  /** Who runs the controller; for display. */
  readonly by: string;
  /** This controller's id on the hosts; missing in journals of older versions. */
  readonly controller?: string;
}

/** An event other than a request to hosts. */
export interface JournalNote {
  readonly what: string;
  readonly detail: string;
  readonly data?: NoteData;
}

/** An announcement of an action, or its outcome. An `intent` without its `result` may or may not have happened. */
export type NewJournalEntry =
  | (Beginning & { readonly kind: "begin"; readonly program: RunProgram })
  | (Beginning & { readonly kind: "resume" })
  | {
      readonly kind: "intent";
      readonly verb: HostSubcommand;
      readonly record: string;
      readonly hosts: readonly HostId[];
    }
  | {
      readonly kind: "result";
      readonly verb: HostSubcommand;
      readonly record: string;
      readonly hosts: readonly {
        readonly host: HostId;
        readonly result: "done" | "refused" | "failed" | "unknown" | "unreachable";
        readonly note: string;
      }[];
    }
  /** After this the direction is fixed: `confirm` is carried to its end by whoever resumes, and so is `take-back`. */
  | {
      readonly kind: "decision";
      readonly phase: number;
      readonly decision: "confirm" | "take-back";
      readonly why: string;
    }
  | {
      readonly kind: "gate";
      readonly phase: number;
      readonly passed: boolean;
      readonly what: readonly string[];
    }
  | (JournalNote & { readonly kind: "note" })
  | { readonly kind: "end"; readonly outcome: RunOutcome };

/** An entry with its place in the chain. */
export type JournalEntry = NewJournalEntry & {
  /** From 1, without gaps. */
  readonly seq: number;
  /** ISO 8601, UTC; for display only. */
  readonly time: string;
  /** `hash` of the entry before, 64 zeros for the first. */
  readonly previous: string;
  /** SHA-256 in hex over the canonical JSON of all the rest. */
  readonly hash: string;
};
