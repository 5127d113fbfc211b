import type { EditedFleet } from "#edit/change-file/index.js";
import { type EditView, renderEditJson, renderEditText } from "#output/results/index.js";
import { type CommandContext, EXIT, orFail, seeEntries, usageFailure } from "#output/terminal/index.js";
import { loadSnapshot, type NixUse, type StandIn } from "#workspace/index.js";
import { editView } from "../edit/edit-view.js";
import { editRunning } from "./edit-running.js";
import type { GivenInputs } from "./name-inputs.js";

/** The command-line options for a plan's start and target. */
export interface ChangeOptions {
  readonly fleet?: string;
  readonly from?: string;
  readonly to?: string;
  readonly toFleet?: string;
  readonly ownFleets?: true;
  readonly change?: string;
  readonly load?: readonly string[];
  readonly snapshot?: string;
  readonly toSnapshot?: string;
  readonly leaveOut?: readonly string[];
  /** False after `--no-nix`. */
  readonly nix?: boolean;
  readonly accept?: readonly string[];
  readonly json?: true;
  readonly verbose?: true;
  /** From `review`, which knows the fleets already. */
  readonly standIns?: { readonly from: StandIn; readonly to?: StandIn };
}

/** The edits that `--change` asks for, and how they are shown. */
export interface EditedChange {
  readonly result: EditedFleet;
  readonly view: EditView;
  readonly inputs: GivenInputs;
}

/** Finds the edits that a change file needs; null if there is no `--change`. */
export function readChange(options: ChangeOptions): EditedChange | null {
  const { fleet, from, to, toFleet, change, snapshot, toSnapshot } = options;
  if (change === undefined) return null;
  const others = { to, "to-fleet": toFleet, "to-snapshot": toSnapshot };
  const [other] = Object.entries(others).find(([, value]) => value !== undefined) ?? [];
  if (other !== undefined)
    throw usageFailure(`\`--change\` and \`--${other}\` cannot be used together.`, "Remove one of them.");
  if (fleet === undefined)
    throw usageFailure(
      "`--change` needs a fleet file.",
      "Pass `--fleet FILE`. If you have none, `pointsman init HOST` writes one.",
    );
  const live =
    snapshot === undefined ? {} : { live: orFail(loadSnapshot(snapshot)).snapshot, directory: snapshot };
  const source = {
    kind: "fleet",
    file: fleet,
    tree: from ?? null,
    nix: nixOf(options),
    standIn: options.standIns?.from,
    held: snapshot,
  } as const;
  const result = orFail(
    editRunning({
      from: source,
      change,
      leaveOut: options.leaveOut,
      ...live,
    }),
  );
  const inputs = { kind: "files", fleet, from: from ?? null, to: change } as const;
  return { result, view: editView(result, { from: from ?? ".", change }), inputs };
}

/** Whether the options allow nix. */
export function nixOf({ nix }: ChangeOptions): NixUse {
  return nix === false ? "never" : "auto";
}

/** Says why the files cannot be edited, so that there is nothing to plan. */
export async function printRefusedEdit(
  { view }: EditedChange,
  options: ChangeOptions,
  context: CommandContext,
): Promise<void> {
  await context.print(
    options.json === true
      ? renderEditJson(view)
      : renderEditText(options.verbose ? view : { ...view, hosts: [], files: [] }, context.style),
  );
  seeEntries(["an-edit-is-refused"], options, context);
  context.exitWith(EXIT.refused);
}
