import type { CommandWords, Host, HostId } from "#model/index.js";
import type { Action } from "#plan/steps/index.js";
import type { HostStep, RunPhase, RunProgram } from "./run-program.js";

/** Stands for a NixOS system that the operator has yet to build. `stage ID text` fills it in. */
export const NEW_SYSTEM = "@NEW_NIXOS_SYSTEM@";

/** A step as `apply` would stage it, but without the texts of the plan's files. */
export interface RunbookRecord {
  readonly kind: "record";
  readonly id: string;
  readonly step: HostStep;
  /** The host at both ends; missing if its network is not known to change. */
  readonly before?: Host | undefined;
  readonly after?: Host | undefined;
}

/** The commands of `apply` for kubeadm, which the operator runs one by one and without a timer. */
export interface CommandsByHand {
  readonly kind: "by-hand";
  readonly id: string;
  readonly forward: readonly CommandWords[];
  readonly revert: readonly CommandWords[];
}

/** Something that the host program does, or the operator. */
export type RunbookTask =
  RunbookRecord | CommandsByHand | { readonly kind: "manual"; readonly action: Action };

/** A step in which the operator acts, with the host's commands in between. */
export interface ManualTurn {
  readonly forward: readonly RunbookTask[];
  readonly rollback: readonly RunbookTask[];
}

/** A phase whose `steps` are those of all its records. */
export interface RunbookPhase extends RunPhase {
  /** Those that are armed, applied and confirmed together. */
  readonly records: readonly RunbookRecord[];
  readonly manual: ReadonlyMap<HostId, ManualTurn>;
}

/** A run in which the operator takes the controller's place. */
export interface RunbookProgram extends Pick<RunProgram, "runId" | "elected" | "starts" | "stateFolders"> {
  readonly phases: readonly RunbookPhase[];
  /** Virtual addresses and pod networks, which no rollback touches. */
  readonly keep: readonly string[];
  /** The arguments of `address-probe` for each host that asks before the first phase. */
  readonly probes?: readonly { readonly host: HostId; readonly words: readonly string[] }[];
  /** The hosts that need a new NixOS system. */
  readonly rebuilt: readonly HostId[];
  /** The files that the host program cannot write. A node reads an early one at its last restart. */
  readonly manualFiles: readonly {
    readonly host: string;
    readonly path: string;
    readonly at: string | null;
    readonly after: string | null;
    readonly isEarly: boolean;
  }[];
}
