import type {
  HostProgram,
  HostStatus,
  MeasureCells,
  PreflightCheck,
  RunProgram,
} from "#apply/engine/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import type { SshReach } from "#hosts/transport/index.js";
import type { Cluster, Fleet, HostId, HostReach, Result, Snapshot } from "#model/index.js";
import type { GuardedStep, PeerInUse } from "#plan/file/index.js";
import type { TakenAddress } from "../../addresses/list-new-addresses.js";
import type { ReplacedObjects } from "../../program/replaced-objects.js";

/** The input of the preflight checks. */
export interface PreflightContext {
  readonly program: RunProgram;
  /** The program is the rollback of a finished run, whose commands it has as `forward`. */
  readonly isRollback?: true;
  /** null: only the plan file is known; what only the fleet file says is skipped. */
  readonly fleet: Fleet | null;
  readonly clusters: readonly Cluster[];
  readonly reach: HostReach;
  /** Needed for a run with steps. */
  readonly hostProgram?: HostProgram;
  readonly sessionOf: SessionOf;
  /** Missing if the hosts are not reached by SSH. */
  readonly proxyOf?: SshReach["proxyOf"] | undefined;
  /** The host that this program runs on, if any. */
  readonly thisMachine?: HostId | null | undefined;
  /** The host program's `status`, after installing it if necessary; the error explains why there is none. */
  readonly statusOf: (host: HostId) => Promise<Result<HostStatus, string>>;
  readonly measure: MeasureCells;
  /** Missing: none. */
  readonly gatewaySwaps?: readonly GatewaySwap[];
  /** Missing: none. */
  readonly guardedSteps?: readonly GuardedStep[];
  /** Missing: none. */
  readonly newAddresses?: readonly TakenAddress[];
  /** Missing: none. */
  readonly peersInUse?: readonly PeerInUse[];
  /** Missing: none. */
  readonly replacedObjects?: readonly ReplacedObjects[];
  /** What the run does to the connections that the hosts have now. Missing if they were not read, as for a fix. */
  readonly ofConnections?: readonly PreflightFinding[] | undefined;
  /** Missing: no host reloads its config files. */
  readonly reloads?: RunReloads;
  /** What the proof has found under the hosts' current rules. Missing: nothing. */
  readonly ofFirewalls?: readonly PreflightFinding[];
  /** What was found when corosync and Ceph were asked. Missing: nothing. */
  readonly ofQuorums?: readonly PreflightFinding[];
  /** A local directory with the new configuration; null for a git revision, or if nothing is written. */
  readonly configurationFolder: string | null;
  /** Milliseconds since 1970 of this machine. */
  readonly nowMs: () => number;
  /** Missing: nothing is waited for. */
  readonly sleep?: (ms: number) => Promise<void>;
  /** Tells the operator what is waited for. */
  readonly tell?: ((what: string) => void) | undefined;
  /** Names of checks that the operator does not want. */
  readonly skipped: readonly string[];
  /** Names of findings that the operator accepts. Missing: none. */
  readonly accepted?: readonly string[];
  /** Names that the plan has accepted already. Missing: none. */
  readonly acceptedByPlan?: readonly string[];
}

/** The hosts whose network daemon reads its files in a run, and the states to compare those files with. */
export interface RunReloads {
  readonly hosts: ReadonlySet<string>;
  /** Those on which the plan is to load what the files contain. */
  readonly loading: readonly HostId[];
  /** As collected just now. */
  readonly live: Snapshot;
  /** Before and after the plan's proved phases. */
  readonly start: Snapshot;
  readonly end: Snapshot;
}

/** A route of a host that gets a next hop outside the fleet. */
export interface GatewaySwap {
  readonly host: HostId;
  readonly old: string;
  readonly next: string;
  /** The host can ping the new one before the change. */
  readonly isOnLink: boolean;
}

/** A `PreflightContext` for one run of the checks. */
export interface CheckContext extends PreflightContext {
  /** What `statusOf` said the first time: reading it takes a host half a second and more. */
  readonly firstStatusOf: PreflightContext["statusOf"];
}

/** `rollback` is that of a finished run. An urgent one has no pre-flight. */
export type CheckedStep = "proved" | "guarded" | "rollback";

/** One check: its name and its function. It never throws and always terminates. */
export interface PreflightRule {
  readonly name: string;
  /** A kind of step is left out only if it cannot affect what is checked, or has its own test for that. A comment says which. */
  readonly appliesTo: readonly CheckedStep[];
  /** A fix starts in an outage, so it does without this check. */
  readonly needsWorkingNetwork?: true;
  /** It sends traffic or needs root, so `--skip-check` can turn it off. */
  readonly isSkippable?: true;
  /** It may wait for probes that get no reply, so it runs beside the checks that only ask the hosts. */
  readonly sendsProbes?: true;
  readonly look: (context: CheckContext) => Promise<readonly PreflightFinding[]>;
}

/** A check's finding, on one host or overall; a check's findings are reported together, worst first. */
export type PreflightFinding = Omit<PreflightCheck, "name" | "outcome" | "waivers"> & {
  /** Set if `detail` omits the host, so that hosts with the same finding can share it. */
  readonly host?: HostId;
} & (
    | {
        /** An objection. */
        readonly outcome: "failed";
        /** The name by which `--accept` lets it pass: of one thing, never of a kind. null: the run could not work anyway. */
        readonly waiver: string | null;
      }
    | { readonly outcome: "ok" | "warning" | "skipped"; readonly waiver?: string }
  );
