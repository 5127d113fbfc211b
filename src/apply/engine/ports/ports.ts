import type { HostId, HostReach } from "#model/index.js";
import type { Cell, CellReading } from "#model/probes/index.js";
import type { JournalEntry, NewJournalEntry } from "../journal/entry.js";
import type { ManualStepsQuestion } from "../journal/manual-steps.js";
import type { RollbackFindings } from "../journal/run-report.js";
import type { LoginErrors } from "../terms/lost-logins.js";
import type { RunPhase } from "../terms/run-program.js";
import type { QuorumWatch } from "../terms/watched-quorum.js";
import type { HostAudit } from "./host-audit.js";
import type { RunEvent } from "./run-event.js";

/** A run's clock. Decisions use only `monotonicMs`; `now` is for display. */
export interface Clock {
  /** ISO 8601, UTC. */
  readonly now: () => string;
  readonly monotonicMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

/** The append-only record of one run. */
export interface Journal {
  /** Its entries, complete and verified, oldest first. */
  readonly entries: () => readonly JournalEntry[];
  /** Resolves when the entry is on disk. Rejects when it cannot be: then nothing that it announces may be done. */
  readonly append: (entry: NewJournalEntry) => Promise<void>;
}

/** What a host lacks of a run's copy, as the input of a request. */
interface Parcel {
  readonly text: string;
  /** Called once the host has stored it. */
  readonly onStored: () => void;
}

/** Packs what a host must have before it acts on the journal's latest entry; null if it has that. */
export type Courier = (host: HostId) => Parcel | null;

/**
 * Measures cells from the hosts' own view. A cell that could not be measured is not a disagreement: it says so. `isUnchanged`: no step can
 * have changed the cells since they were last measured, so those that must fail, and did, need not be sent again.
 */
export type MeasureCells = (
  cells: readonly Cell[],
  options?: { readonly isRepeated: boolean; readonly isUnchanged?: boolean },
) => Promise<readonly CellReading[]>;

/**
 * The cluster's health; `not-measured` never counts as healthy. `isHopeless`: it cannot be measured later either. `lagSeconds`: how
 * long the cluster may report a host as healthy after it is cut off.
 */
export type HealthReading =
  | { readonly kind: "healthy"; readonly lagSeconds?: number }
  | { readonly kind: "unhealthy"; readonly what: readonly string[] }
  | { readonly kind: "not-measured"; readonly why: string; readonly isHopeless?: boolean };

/**
 * A cluster health query. `quorum`: etcd only; `all`: etcd, corosync, Ceph, nodes and pods are as before; `logs`: what services have logged meanwhile.
 * `without`: quorum is evaluated as if these hosts were down.
 */
export type MeasureHealth = (
  aspect: "quorum" | "all" | "logs",
  without?: readonly HostId[],
) => Promise<HealthReading>;

/** What Kubernetes knows of nodes and pods before it changes their status. */
export interface Heartbeats {
  /** When each node last renewed its Lease, by its own clock. Empty without Kubernetes. */
  readonly renewals: ReadonlyMap<string, string>;
  /** The ready pods, by uid. */
  readonly pods: ReadonlyMap<string, PodBeat>;
  /** The nodes that have restarted, and not yet set up their pod network. */
  readonly starting: readonly HostId[];
}

/** What the probes of a ready pod have shown. */
export interface PodBeat {
  readonly name: string;
  /** How many probes have failed and containers have restarted. */
  readonly failures: number;
  /** Within this time, a failure of any of its probes shows. */
  readonly seconds: number;
  /** The same for those that are not known to pass now. */
  readonly dueSeconds: number;
}

/** The operator's requests during a run, from this terminal or another. */
export interface RunControl {
  /**
   * `after-gate`: roll back or finish the work in progress, then stop; `leave`: stop at once, even if hosts are armed; `abort`: roll
   * everything back.
   */
  readonly wish: () => "go-on" | "after-gate" | "leave" | "abort";
  /** Asks before the next host if the policy pauses; false: stop here and roll back the phase. */
  readonly mayGoOn: (next: HostId) => Promise<boolean>;
  /** Waits for the operator's confirmation if the policy requires it; false: it did not come in time. */
  readonly isConfirmed: (phase: RunPhase, withinMs: number) => Promise<boolean>;
  /** Shows the manual steps and waits for the operator to report them done; missing or false: they are not done. */
  readonly isDone?: (work: ManualStepsQuestion, withinMs: number) => Promise<boolean>;
}

/** The operator's hooks around each phase; `before` may refuse. */
export interface RunHooks {
  readonly before: (phase: RunPhase) => Promise<{ readonly ok: boolean; readonly why: string }>;
  readonly after: (phase: RunPhase, outcome: "confirmed" | "reverted") => Promise<void>;
}

/** The content of a host's `pointsman-host`. */
export interface ProgramFile {
  readonly text: string;
  /** Of the text, in hex. */
  readonly sha256: string;
}

/** What runs on the hosts, with all its scripts. */
export interface HostProgram extends ProgramFile {
  /**
   * The program with only these scripts, in this order, followed by those that they use. It ignores unknown names. Missing if the
   * program has no scripts.
   */
  readonly withScripts?: (names: readonly string[]) => ProgramFile;
  /** The scripts that a host gets with the program. Missing: none, and each comes when a request lacks it. */
  readonly scriptsOf?: (host: HostId) => readonly string[];
  /** The directory with the program and its state on a host; defaults to `/var/lib/pointsman`. */
  readonly folderOf?: (host: HostId) => string;
}

/** What the real state of a guarded phase's hosts shows. */
export interface Learnt {
  /** Clauses; each fails the gate. */
  readonly faults: readonly string[];
  /** Sentences about what the model cannot tell. */
  readonly warnings?: readonly string[];
}

/** Asks hosts for what they renew only after the run: leases, router advertisements and names. Both return clauses. */
export interface RenewalWatch {
  /** Notes what the hosts are told, unless that has been done. Returns the reasons why no phase must begin. */
  readonly begin: () => Promise<readonly string[]>;
  /** What they would lose after this phase. */
  readonly findFaults: (phase: RunPhase) => Promise<readonly string[]>;
}

/** Everything that a run needs of the world. */
export interface RunPorts {
  readonly reach: HostReach;
  readonly journal: Journal;
  /** Missing if the hosts keep no copy of the run. */
  readonly courier?: Courier | undefined;
  /** Set if entries of the journal came from the hosts. Its decisions to confirm then count only after a new gate. */
  readonly isFetched?: boolean;
  readonly measure: MeasureCells;
  readonly health: MeasureHealth;
  /** Missing: none are known. */
  readonly lostLogins?: (() => LoginErrors) | undefined;
  /** Missing or null: they are not known. `sendsProbes`: rare probes are sent at once, in place of their kubelets. */
  readonly heartbeats?: (options: { readonly sendsProbes: boolean }) => Promise<Heartbeats | null>;
  /** Missing if the run has neither corosync nor Ceph to watch. */
  readonly quorums?: QuorumWatch;
  /** Missing for a fix, which starts from a broken network. */
  readonly renewals?: RenewalWatch;
  /** Prepares `learn`, and returns the reasons why a guarded phase must not begin. */
  readonly beforeGuarded?: (phase: RunPhase) => Promise<readonly string[]>;
  /** Reads the real state of a guarded phase's hosts, and returns the faults that it shows or predicts for the hosts that follow. */
  readonly learn?: (phase: RunPhase, hasPassed: boolean) => Promise<Learnt>;
  /** Reads the hosts while the gate of a phase fails, for a diagnosis after the run. Changes nothing, and never rejects. */
  readonly keepEvidence?: (
    phase: number,
    readings: readonly CellReading[],
    withinMs: number,
  ) => Promise<void>;
  /** Missing if the hosts cannot print their network. */
  readonly audit?: HostAudit;
  /** Set for the rollback of a finished run, unless it is forced: a step that costs a login is then applied again. */
  readonly keepsLogins?: boolean;
  /** Adds to the later runs that block a rollback those that block them in turn. Missing: none are known. */
  readonly chainRuns?: (named: readonly string[]) => readonly string[];
  /** Asks for consent to the rollback of a finished run, once nothing stands in its way. Missing: it is given. */
  readonly mayRollBack?: ((found: RollbackFindings) => Promise<boolean>) | undefined;
  readonly clock: Clock;
  readonly control: RunControl;
  readonly hooks: RunHooks;
  /** Never throws and is never awaited: a slow listener loses events but does not affect the run. */
  readonly emit: (event: RunEvent) => void;
  readonly hostProgram: HostProgram;
  /** This controller's id on the hosts: letters, digits and `-`, unique to each process that works on a run. */
  readonly controller: string;
  /** Who runs this, for the journal; missing: not said. */
  readonly by?: string;
  /**
   * The text of a file to persist, by its SHA-256 in hex: the journal never holds texts, since configuration files contain secrets.
   * Needed if an interrupted run has to re-arm a host. If it is missing or returns null, that host is not re-armed and its phase is
   * rolled back.
   */
  readonly persistText?: (sha256: string) => Promise<string | null>;
}
