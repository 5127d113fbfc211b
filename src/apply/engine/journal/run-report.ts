import type { HostId, LoginFailure } from "#model/index.js";
import type { HostStatus } from "../terms/host-record.js";
import type { LoginErrors } from "../terms/lost-logins.js";
import type { RunOutcome } from "../terms/outcome.js";
import type { RunProgram } from "../terms/run-program.js";
import type { JournalEntry } from "./entry.js";

/** The result of one preflight check. A `warning` is a note; `failed` stops the run, unless the operator accepts each of its `waivers`. */
export interface PreflightCheck {
  /** Letters and `-`. */
  readonly name: string;
  readonly outcome: "ok" | "warning" | "failed" | "skipped";
  /** What was expected and what was found, or what is well. */
  readonly detail: string;
  /** What to do next; empty if all is well. */
  readonly hint: string;
  /** `no-host`: skipped because it does not concern this plan. */
  readonly reason?: "no-host";
  /** What `--accept` takes: one name for each thing that was found. Missing if a failure cannot be waived. */
  readonly waivers?: readonly string[];
}

/** What the checks of a rollback have found, although it may begin. */
export interface RollbackFindings {
  readonly warnings: readonly PreflightCheck[];
  /** One sentence for each harm that `--force` lets pass. */
  readonly forced: readonly string[];
}

/** Work that a plan names and no run does, by the kind of its caveat. */
export type WorkLeft = "mtu" | "backend" | "pins" | "rules";

/** The fault that explains a failed gate, as `diagnose` names it, or `new-source-address`. */
export interface LikelyCause {
  readonly class: string;
  readonly hosts: readonly string[];
  readonly summary: string;
  readonly evidence: readonly { readonly host: string; readonly text: string }[];
}

/** The result of a run that has ended or was interrupted. */
export interface RunReport {
  readonly runId: string;
  /** The directory of its journal; empty if the run did not begin. */
  readonly folder: string;
  readonly outcome: RunOutcome;
  readonly program: RunProgram;
  /** The preflight checks; empty for a continued run. */
  readonly checks: readonly PreflightCheck[];
  /** The whole journal. */
  readonly entries: readonly JournalEntry[];
  /** Non-fatal problems, such as a webhook that did not answer. */
  readonly notes: readonly string[];
  /** Missing unless a gate failed and its cause was found. */
  readonly likelyCause?: LikelyCause;
  /** Work that the plan leaves to the operator after a successful run, if any. */
  readonly workLeft?: readonly WorkLeft[];
  /** After a successful run: what to set in the programs that generate its files, as the plan says it. */
  readonly forOwners?: readonly string[];
  /** Of a run that was refused: the logins that failed. */
  readonly logins?: readonly LoginFailure[];
  /** The hosts whose last login failed, if any. */
  readonly lostLogins?: LoginErrors;
}

/** The status of a run. */
export interface RunStatus {
  readonly runId: string;
  readonly folder: string;
  readonly program: RunProgram;
  readonly entries: readonly JournalEntry[];
  /** How it ended; null: it has not, whether a controller works on it or not. */
  readonly outcome: RunOutcome | null;
  /** The process that works on it now, or null. */
  readonly controller: { readonly pid: number; readonly machine: string } | null;
  /** Set if another machine has worked on it last. Whether that is still at work cannot be told from here. */
  readonly isElsewhere?: true;
  /** The hosts' current status; empty if they were not asked. */
  readonly hosts: readonly HostNow[];
  /** The hosts whose login failed. */
  readonly lostLogins?: LoginErrors | undefined;
}

/** A host as it answers now. */
export interface HostNow {
  readonly host: HostId;
  /** null: it does not answer. */
  readonly status: HostStatus | null;
  /** Why it does not answer; empty otherwise. */
  readonly why: string;
}

/** One of the runs of a fleet. What its journal or its plan does not tell is null. */
export interface RunListing {
  readonly runId: string;
  readonly fleet: string;
  /** Empty if the state directory does not have it. */
  readonly folder: string;
  readonly state: RunOutcome["kind"] | "running" | "not-finished" | "unreadable";
  readonly started: string | null;
  readonly by: string | null;
  /** Those that it changes. */
  readonly hosts: readonly HostId[];
  /** The change file or config directory of its plan. */
  readonly change: string | null;
  /** What its plan changes, in one line for people. */
  readonly summary?: string | null;
  /** The commit of the checkout in which it began, with `-dirty` if tracked files differed from that. */
  readonly commit?: string | null;
}
