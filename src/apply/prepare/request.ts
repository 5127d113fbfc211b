import type {
  Clock,
  Journal,
  PreflightCheck,
  RollbackFindings,
  RunControl,
  RunEvent,
  RunPolicy,
  RunProgram,
} from "#apply/engine/index.js";
import type { WaivableStop } from "#model/index.js";
import type { HookWords } from "./hooks/command-hooks.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import type { TimeLimits } from "./program/time-limits.js";
import type { SharedLogins } from "./shared-logins.js";

/** How the hosts are reached, in a form that can be stored. */
export type NamedReach =
  /** The system's OpenSSH, with `configFile` for `ssh -F`, or the user's own configuration. */
  | { readonly kind: "ssh"; readonly configFile: string | null }
  /** The consoles of a lab of this machine. */
  | { readonly kind: "lab"; readonly name: string };

/** How the hosts are reached: in one of the ways that Pointsman opens, or in the caller's own. Those stay open; the caller closes them. */
export type RunReach = NamedReach | { readonly kind: "open"; readonly hosts: OpenedHosts };

/** The environment needed by every command that drives a run. */
export interface RunSurroundings {
  /** Where runs, journals and locks are kept, by fleet. */
  readonly stateFolder: string;
  readonly hooks: HookWords;
  /** Notified of the beginning and the end; null for none. Not stored: a webhook's URL is often its secret. */
  readonly webhook: string | null;
  /** This terminal's requests; those from other terminals (`requestAbort`, `requestConfirm`) are received as well. */
  readonly control: RunControl;
  readonly emit: (event: RunEvent) => void;
  readonly clock: Clock;
  /** Of the program. */
  readonly version: string;
  /** Opens the journal in a run's directory; by default, a file that is on disk before `append` resolves. */
  readonly openJournal?: OpenJournal;
}

/** `fresh`: a new run begins; its journal must not be there yet. */
export type OpenJournal = (folder: string, use: "fresh" | "continue") => Promise<Journal>;

/** What `apply` is asked to do. */
export interface ApplyRequest extends RunSurroundings {
  readonly planPath: string;
  /** The digest that the plan must have, as `sha256:HEX`; the plan must then fit the checkout too. Missing: any plan. */
  readonly digest?: string;
  /** `pointsman.yaml`, for ssh destinations and the clusters' details; null: what the plan file says of its hosts. */
  readonly fleetPath: string | null;
  readonly reach: RunReach;
  /** Only what differs from `DEFAULT_POLICY`. A given deadline that is too short is refused. */
  readonly policy: Partial<RunPolicy>;
  /** The location of the new configuration files: a directory or `git:REVISION`; null: the file tree that the plan was made for. */
  readonly configuration: string | null;
  /** Store paths of NixOS systems that are on their hosts already, by host. */
  readonly systems: ReadonlyMap<string, string>;
  /**
   * The command that builds the other hosts' systems, with `{host}` for the host name. By default, the new configuration's flake or
   * hive builds them.
   */
  readonly buildWith?: readonly [string, ...string[]];
  /** Whether the plan may be a guarded one. Missing: only a proved plan is applied. */
  readonly guarded?: boolean;
  /** The units that a fix may stop. */
  readonly stopUnits?: readonly string[];
  /** Whether a fix may pin an ARP entry on a neighbour, to reach a lost host. */
  readonly mayPinArp?: boolean;
  readonly skippedChecks: readonly string[];
  /** The names of single findings of the checks that do not stop the run. Missing: none. */
  readonly accepted?: readonly string[];
  /** A maintenance window such as `Sat 22:00-23:30`: the run must end before it does; null: any time. */
  readonly window: string | null;
  /** Ends after the checks and `mayBegin`, as if that had declined. The window is ignored. */
  readonly isCheck?: boolean;
  /** Reports what is being checked before the run can begin, which may take a while. */
  readonly tell?: (what: string) => void;
  /** Called if only things stop the run that `accepted` could waive. With true, it does; if missing, the run is refused. */
  readonly mayAccept?: (stops: readonly WaivableStop[]) => Promise<boolean>;
  /** Called once, after all checks pass and before anything changes; if missing, the run begins. */
  readonly mayBegin?: (program: RunProgram, checks: readonly PreflightCheck[]) => Promise<boolean>;
}

/** Selects one run in a state directory. */
export interface RunSelection {
  readonly stateFolder: string;
  /** Names the fleet; null: all fleets in the state directory. */
  readonly fleetPath: string | null;
  /** null: the last one that began. */
  readonly run: string | null;
  /** The fleet file at hand. If neither a fleet nor a run is named, the last run of this fleet is meant. */
  readonly defaultFleetPath?: string;
}

/** Selects one run in a state directory or on the hosts of a fleet. */
export interface FetchRequest extends RunSelection {
  /** null: as the run was started, or as it was last reached from here. */
  readonly reach: RunReach | null;
  /** How the hosts of a fleet file are reached if no run says so. Missing: with the user's own SSH configuration. */
  readonly reachOfFleet?: (fleetPath: string) => NamedReach;
  /** Missing: each step logs in anew. */
  readonly logins?: SharedLogins | undefined;
}

/** What `resume` and `rollback` are asked to do. */
export interface ContinueRequest extends RunSurroundings, FetchRequest {
  /** Truncates an incomplete last line of the journal. */
  readonly repairsJournal: boolean;
  /** Replace those of the run, for this request only. */
  readonly limits?: TimeLimits;
  /** Rolls a finished run back even if that harms what has come to depend on it. */
  readonly isForced?: boolean;
  /** The names of single findings that do not stop such a rollback. Missing: none. */
  readonly accepted?: readonly string[];
  /** Called once by `rollback`, after its checks and before anything changes; if missing, the rollback begins. */
  readonly mayRollBack?: (rollback: PendingRollback) => Promise<boolean>;
}

/** A rollback that waits for consent. */
interface PendingRollback {
  readonly program: RunProgram;
  /** The number of the last phase that has begun; 0 if none has. */
  readonly phase: number;
  /** null if the run has not finished: such a rollback is urgent, and is not checked. */
  readonly found: RollbackFindings | null;
}

/** What `status` is asked. */
export interface StatusRequest extends FetchRequest {
  /** Whether the hosts themselves are asked; else only the journal is read. */
  readonly asksHosts: boolean;
}

/** A request that was sent to a run. */
export interface LeftWish {
  readonly runId: string;
  readonly folder: string;
  /** Whether a controller is there to receive it. */
  readonly isHeard: boolean;
}
