import type { PinKind, Scans } from "#formats/pins/index.js";
import type { Failure, HostId, OtherFile, Result } from "#model/index.js";
import type { Caveat, ChangedFile, GuardedGap, GuardedStep, PlanFile } from "#plan/file/index.js";
import type { GuardedChange } from "#plan/guarded/index.js";
import type { BadState, PlanOutcome } from "#plan/planner/index.js";
import type { ChangedLine, CheckedChange } from "#plan/review/index.js";
import type { Strategy, TemporaryKind } from "#plan/search/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import type { Objection, WaiverOptions } from "./objection.js";

/** How disruptive and how uncertain a plan may be. */
export interface VerdictOptions extends WaiverOptions {
  /** `auto`, the default, picks the least disruptive strategy that can be proved. */
  readonly strategy?: Strategy | "auto";
  /** The kinds of temporary settings allowed if no order is safe. Defaults to all. */
  readonly helpers?: readonly TemporaryKind[];
  /** Guard what cannot be proved, instead of answering `unknown`. Never overrides a refusal. */
  readonly guarded?: boolean;
  /** An optional callback that receives the search's progress as short, human-readable text. */
  readonly observe?: (what: string) => void;
}

type Proved = Extract<PlanOutcome, { kind: "proved" }>;

/** What a verdict needs of the code that opens files and prepares runs. */
export interface VerdictPorts {
  readonly openScans: (network: Network, kinds?: readonly PinKind[]) => Scans;
  readonly withQuorums: (change: OpenedChange) => OpenedChange;
  /** The same change, but these hosts keep their old files. */
  readonly holdHosts: (change: OpenedChange, hosts: readonly HostId[]) => Result<OpenedChange, Failure>;
  /** The commits of the start that the target lacks, and whose edits of these files it would undo. Most plans need no list. */
  readonly findUndoneCommits: (
    listPaths: () => readonly string[],
  ) => readonly { readonly commit: string; readonly subject: string; readonly paths: readonly string[] }[];
  /** The start's commit, if a shallow clone cannot tell which commits the target lacks. */
  readonly findUnreadHistory: () => string | null;
  /** The files that have changed on hosts and not in the target, and that the plan would replace. */
  readonly findDrift: () => readonly OtherFile[];
  readonly display: GuardedChange["display"];
  readonly findRunbookOnly: (way: Proved & Proved["change"]) => readonly Caveat[];
  /** The same network, with locations as a plan file has them. */
  readonly place: (network: Network) => Network;
  /** The same for a sentence that may name the fleet file or the change file. */
  readonly reword: (text: string) => string;
  /** The plan file of a result; null if there is no plan. */
  readonly store: (result: Omit<DecidedChange, "file">, parts: StoredParts) => PlanFile | null;
}

/** All that a verdict depends on, besides the change. */
export interface VerdictRequest extends VerdictOptions {
  readonly ports: VerdictPorts;
}

/** A plan or the reason why there is none, with everything found during planning. */
export interface DecidedChange {
  readonly outcome: PlanOutcome;
  /** All that were raised, also those that are waived. If there is a plan, only those. */
  readonly objections: readonly Objection[];
  /** For `unknown` and `gave-up`: whether the choice `guarded` would give a plan. */
  readonly isGuardable?: boolean;
  /** For `unknown`: the programs without which the firewalls of hosts were not read. */
  readonly missingTools?: readonly string[];
  readonly checked: CheckedChange;
  readonly assumptions: readonly string[];
  /** What the outcome does not cover. */
  readonly caveats: readonly Caveat[];
  /** The changed lines of the hosts' files that are not modelled; with one of these there is no proved plan. */
  readonly unmodelledLines: readonly ChangedLine[];
  /** Lines for the fleet file that would make a plan possible, or null. */
  readonly wayOut: string | null;
  /** For a guarded plan, the part that its proved phases make. */
  readonly change: OpenedChange;
  /** For a guarded plan, what all of its steps make. */
  readonly whole?: OpenedChange;
  /** null unless there is a plan. */
  readonly file: PlanFile | null;
  /** The counterexample, as a state that a script can build; null if there is none. */
  readonly badState: BadState | null;
}

/** What a plan file records about the operator's files. */
export interface StoredParts {
  readonly files: readonly ChangedFile[];
  /** The whole change, if the plan file has other networks. */
  readonly whole?: OpenedChange;
  readonly guarded?: readonly GuardedStep[];
  readonly guardedGaps?: readonly GuardedGap[];
}

/** Whether there is a proved plan, with or without steps. */
export function hasFile(
  outcome: PlanOutcome,
): outcome is Extract<PlanOutcome, { kind: "proved" | "nothing-to-do" }> {
  return outcome.kind === "proved" || outcome.kind === "nothing-to-do";
}

/** The same change, with locations as a plan file has them. */
export function placeEnds({ ports }: VerdictRequest, change: OpenedChange): OpenedChange {
  return { ...change, before: ports.place(change.before), after: ports.place(change.after) };
}
