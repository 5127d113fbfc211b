import type { EditResult } from "#edit/change-file/index.js";
import { type Failure, ok, type Result } from "#model/index.js";
import type { DecidedChange } from "#verdict/index.js";
import { changeLive, type FleetSource, type LiveSource, leaveOut, openNetwork } from "#workspace/index.js";
import { toEditResult } from "../edit/edit-view.js";
import { editRunning } from "./edit-running.js";
import { planOpened } from "./plan.js";
import type { PlanChoices } from "./plan-request.js";

/** A change file, and what it is to change. */
export interface PlanChangeRequest extends PlanChoices {
  readonly from: FleetSource | LiveSource;
  /** The path of the change file. */
  readonly change: string;
  /** Its text, where it is not on disk. */
  readonly text?: string;
  /** Hosts that are down, and that keep their files whatever the change asks of them. */
  readonly leaveOut?: readonly string[];
}

/** The edits of a change with their plan. */
export interface PlannedChange {
  readonly edits: EditResult;
  /** null if an edit is refused. */
  readonly plan: DecidedChange | null;
}

/** Implements `plan --change`: finds the file edits and plans them, starting from the files or from live state. Writes nothing. */
export function planChange(request: PlanChangeRequest): Result<PlannedChange, Failure> {
  const { from, change, text, leaveOut: leftOut, ...choices } = request;
  const fleet = from.kind === "live" ? { ...from.fleet, held: from.directory } : from;
  const state = from.kind === "live" ? openNetwork({ kind: "snapshot", directory: from.directory }) : null;
  if (state?.ok === false) return state;
  const edits = editRunning({
    from: fleet,
    change,
    leaveOut: leftOut,
    ...(text === undefined ? {} : { text }),
    ...(state === null ? {} : { live: state.value.snapshot, directory: state.value.directory }),
  });
  if (!edits.ok) return edits;
  const { before, after, details } = edits.value;
  if (after === null) return ok({ edits: toEditResult(edits.value), plan: null });
  const files = leaveOut({ ...details, before, after }, leftOut);
  const ends =
    files.ok && from.kind === "live" && state !== null
      ? changeLive(from.directory, files.value, state)
      : files;
  if (!ends.ok) return ends;
  const planned = planOpened(ends.value, {
    inputs: { kind: "files", fleet: fleet.file, from: fleet.tree ?? null, to: change },
    ...choices,
    nix: fleet.nix,
  });
  return planned.ok ? ok({ edits: toEditResult(edits.value), plan: planned.value }) : planned;
}
