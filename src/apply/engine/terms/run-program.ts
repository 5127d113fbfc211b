import type { CHECKING_TOOLS, CommandWords, GuardedCommands, HostId } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import type { Strategy } from "#plan/search/index.js";
import type { SwitchPort } from "#plan/steps/index.js";
import type { Awaited } from "./awaited.js";
import type { ClusterBatch } from "./cluster-batch.js";
import type { TrialBoot } from "./trial-boot.js";
import type { WatchedQuorum } from "./watched-quorum.js";

/** The unit of a node reads the file at its start: the command `node-files` writes it, before the confirm. */
interface Early {
  readonly isEarly?: true;
}

/** What is written to disk when a host is confirmed, in the words of its platform. */
export type PersistItem =
  /**
   * Replaces a whole file atomically. `before`: the required SHA-256 of the current content, in hex, or null if the file must not
   * exist.
   */
  | (Early & {
      readonly kind: "file";
      readonly path: string;
      readonly before: string | null;
      readonly text: string;
      /** The SHA-256 of the file once the host has put its secrets in. Missing if that is the text's. */
      readonly written?: string;
    })
  | (Early & { readonly kind: "file-delete"; readonly path: string; readonly before: string })
  /** A NixOS system that is on the host already: its profile and boot entry. */
  | { readonly kind: "nixos-system"; readonly system: string }
  /** Asks the platform's own tool whether it understands what was written. */
  | {
      readonly kind: "check";
      readonly platform: (typeof CHECKING_TOOLS)[number];
    };

/** A file that a host writes or removes before the gate. */
export interface GuardedFile {
  readonly path: string;
  /** The required SHA-256 of the current content, or null if the file must not exist. Missing: any content may be replaced. */
  readonly before?: string | null;
  /** null removes the file. */
  readonly text: string | null;
  /** Octal, or `private`: the old file's mode, and otherwise one that keeps others from reading. */
  readonly mode?: string;
  readonly owner?: string;
}

/** The part of a step that is not proved: the host writes the files and activates them, under its rollback timer. */
export interface GuardedWork extends GuardedCommands {
  readonly files: readonly GuardedFile[];
  /** How long the activations may take together before they are killed. The same limit applies to undoing them. */
  readonly timeoutSeconds: number;
}

/** What one host does in one phase. */
export interface HostStep {
  readonly host: HostId;
  readonly forward: readonly CommandWords[];
  readonly revert: readonly CommandWords[];
  /** Empty if the host does not reach its last stage in this phase, or there is nothing to write. */
  readonly persist: readonly PersistItem[];
  /** Node addresses that this step removes, if any; it begins once no connection uses them. */
  readonly released?: readonly string[];
  /** It removes the address `via`, so it begins once no node reaches the pods' address `to` through that. */
  readonly endedPodRoute?: { readonly to: string; readonly via: string };
  /** What the operator must do at the switch right after `forward` or `revert`. The host is cut off until then. */
  readonly atSwitch?: { readonly there: readonly string[]; readonly back: readonly string[] };
  /** Only IPv6 changes, so `rolling-stop` leaves its services running. */
  readonly isWaiting?: true;
  /** Runs after `forward`, and is undone before `revert`. */
  readonly guarded?: GuardedWork;
}

/** The manual steps of a phase, on devices without a login: a router, a switch, a NAS. They come before the phase's hosts are armed. */
export interface ManualSteps {
  /** Where it is done. */
  readonly hosts: readonly HostId[];
  /** One sentence for each thing to do, in their order. */
  readonly steps: readonly string[];
  /** The same for the rollback; empty if none is known. */
  readonly undo: readonly string[];
  /** What hosts measure when it is done and the rest of the phase is not. */
  readonly expected: readonly Cell[];
  /** If these agree, the steps are done already and the operator is not asked. */
  readonly signs?: readonly Cell[];
}

/** Probes that must pass certain switch ports. */
export interface SwitchTest {
  /** What to do to a port that fails, as a fragment that the port follows. */
  readonly fix: string;
  readonly segment: string;
  readonly ports: readonly SwitchPort[];
  readonly probes: readonly (Pick<Cell, "from" | "to"> & {
    /** The host that answers, or its address if it is not in the fleet. */
    readonly peer: string;
    /** The probe says nothing if the sender does not reach this target either. */
    readonly unless?: string;
  })[];
}

/** Hosts that change together, and what must be measured before the next phase. */
export interface RunPhase {
  /** From 1. */
  readonly number: number;
  readonly steps: readonly HostStep[];
  readonly gate: {
    readonly consecutive: number;
    readonly settleSeconds: number;
    readonly timeoutSeconds: number;
  };
  /** What its gate may have to wait for. Missing in the runs of older releases: anything. */
  readonly awaited?: readonly Awaited[];
  /** After the phase. */
  readonly expected: readonly Cell[];
  /** Manual steps before its hosts begin, if any. */
  readonly handwork?: ManualSteps;
  /** One for each cluster whose nodes restart in the run; missing: the gate asks etcd for its quorum alone. */
  readonly turns?: readonly ClusterBatch[];
  /** No proof covers it, so any of its hosts may go down, and only measurements decide. */
  readonly isGuarded?: true;
  /** It only prepares a test of the switch. */
  readonly isTrial?: true;
  /** The cells of `expected` that depend on a step at the switch. */
  readonly switchTests?: readonly SwitchTest[];
}

/** Units that are stopped on a host while its network changes. */
export interface HostServices {
  readonly host: HostId;
  /** Such as `k3s.service`. */
  readonly units: readonly string[];
}

/** The operator's settings for the run. */
export interface RunPolicy {
  /** What becomes of confirmed phases when a later one fails. */
  readonly onFailure: "revert-all" | "keep-confirmed";
  readonly order: "lock-step" | "one-by-one";
  /** Asks before each next host; only one by one. */
  readonly pauses: boolean;
  readonly awaitsConfirmation: boolean;
  readonly persist: "on-confirm" | "never";
  /** The duration of each host's rollback timer, counted from arming. */
  readonly deadlineSeconds: number;
  /** No host is confirmed with less than this left before the first deadline. */
  readonly confirmMarginSeconds: number;
  /** For one request to a host. */
  readonly requestTimeoutMs: number;
  /** How long services may need until the cluster is healthy again. */
  readonly healthTimeoutSeconds: number;
  /** How long logs are watched at the end; 0: not at all. */
  readonly logWatchSeconds: number;
  /** Logs are read even without a watch, because the operator has set no time for one. */
  readonly readsLogs?: true;
  /** Measure all pairs of hosts, even in a large fleet. */
  readonly allPairs?: true;
  /** Drain nodes before they restart; by default their pods keep running. */
  readonly drains?: true;
  /** After the last phase, one host of each kind boots from its new files, or each host does. By default none does. */
  readonly reboots?: "first" | "all";
  /** How long such a boot may take; see `rebootSecondsOf`. */
  readonly rebootSeconds?: number;
  /** How long a guarded activation may take; by default it depends on the tool. */
  readonly activationSeconds?: number;
  /** How long a gate keeps trying; by default it depends on the phase, and on what fails. */
  readonly gateSeconds?: number;
  /** How long a node's unit may take to be ready; by default it depends on its last start. A run has that of its slowest node. */
  readonly restartSeconds?: number;
  /** How long the tests after manual steps may fail before the operator is asked again. */
  readonly manualSeconds?: number;
  /** How long a pod may take to be evicted, and to be replaced; by default it depends on the pod. */
  readonly evictionSeconds?: number;
  /** How long the `check` commands of a host may take together. */
  readonly checkSeconds?: number;
  readonly hookSeconds?: number;
}

/** A plan made ready to run: everything that the engine does follows from this and from what it observes. Canonical JSON of it is in the journal's first entry. */
export interface RunProgram {
  readonly runId: string;
  readonly fleet: string;
  readonly planDigest: string;
  readonly strategy: Strategy;
  /** All hosts of the fleet, also those that do not change. */
  readonly hosts: readonly HostId[];
  /** Before anything changes. */
  readonly baseline: readonly Cell[];
  /** The probes of later gates that passed before the run too, each as its sender, a space and its target. Missing: none. */
  readonly passedBefore?: readonly string[];
  /** Set if only some pairs of hosts are measured: how many, and how many there are. */
  readonly sample?: { readonly pairs: number; readonly allPairs: number };
  readonly phases: readonly RunPhase[];
  /** Those to stop: of all members for `full-stop`, of the phase's own host for `rolling-stop`, none for `live`. */
  readonly services: readonly HostServices[];
  /** Under `full-stop`: the nodes that take up the change when the cluster starts again, by cluster. Missing: none. */
  readonly starts?: readonly ClusterBatch[];
  /** In their order. Missing: none. */
  readonly boots?: readonly TrialBoot[];
  /** Addresses that may move between hosts during the run (virtual addresses); their moves do not count as outside changes. */
  readonly movingAddresses: readonly string[];
  /** Missing: none. */
  readonly elected?: readonly ElectedOn[];
  /** Networks of pods whose routes flannel moves while the run goes on: no record holds them. Missing: nothing restarts. */
  readonly podNetworks?: readonly string[];
  /** Clusters that lose quorum if another member fails while one is down; missing: none. */
  readonly tightClusters?: readonly string[];
  /** The corosync and Ceph clusters that answered before the run; missing: none. */
  readonly quorums?: readonly WatchedQuorum[];
  /** Where Proxmox HA is stopped for the whole run, and for its rollback; missing: nowhere. */
  readonly haHosts?: readonly HostId[];
  readonly policy: RunPolicy;
  /** Set if only routes of the main table change, which leaves each link and its neighbours as they were. */
  readonly isOfRoutes?: true;
  /** The opposite of `awaited`: what may still break a probe that passes, behind a router without a login. The end of the run waits for it. */
  readonly unseenHarm?: "arp-entry" | "firewall";
  /** Only in the journals of release 0.4.0, whose hashes cover it. */
  readonly light?: { readonly endsWatchEarly: boolean };
  /** Set if the run starts from a broken network. It needs no healthy cluster, but must keep a quorum that it found. */
  readonly fix?: { readonly keepsQuorum: boolean };
  /** The directory of the host program and its state, for any hosts that do not use /var/lib/pointsman. */
  readonly stateFolders?: readonly { readonly host: HostId; readonly folder: string }[];
}

/** The addresses that a program may give these hosts or take away. No record there holds them; on another host they may be static. */
interface ElectedOn {
  readonly hosts: readonly HostId[];
  readonly addresses: readonly string[];
}
