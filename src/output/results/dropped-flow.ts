import type { CheckInput } from "#checks/index.js";
import type { HostId, Snapshot, Source } from "#model/index.js";
import type { BrokenFlow } from "#plan/planner/index.js";
import type { FlowResult, Hop } from "#simulate/dataplane/index.js";

/** The two states of a change that has no plan. */
export interface RefusedChange extends Pick<CheckInput, "configurations"> {
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** `after` with its new firewall rules loaded, if the flows fail only then. */
  readonly reloaded?: Snapshot | undefined;
  readonly placeOf: (source: Source) => Source;
  /** Hosts with the same label are interchangeable, and only one of them is among the flows. */
  readonly labels?: ReadonlyMap<HostId, string> | undefined;
}

/** Why a packet is dropped. */
export interface DropCause {
  /** Equal for the same fault, also on different hosts. */
  readonly key: string;
  /** The host at fault, if there is a single one. */
  readonly host?: HostId;
  readonly text: string;
  readonly fix?: string;
  readonly source?: Source | null | undefined;
  /** A gateway that no host has or had. */
  readonly mistypedGateway?: string | undefined;
  readonly isGatewayRemoved?: boolean;
}

/** A flow of such a change, and the hop at which it ends. */
export interface Drop extends RefusedChange {
  readonly flow: BrokenFlow;
  readonly traced: FlowResult;
  readonly drop: Hop;
}
