import { err, type Failure, ok, type Result } from "#model/index.js";
import { findFullSnapshot } from "./collected-inputs.js";
import { FLEET_FILE, findWorkingState } from "./find-working-state.js";
import { say } from "./messages.js";
import type { FleetSource, LiveSource } from "./open-network.js";
import { describePartial } from "./snapshot-gaps.js";
import { renderAge } from "./snapshot-time.js";

/** The network that a command uses if the command line names none. */
export interface FoundSource {
  readonly source: FleetSource | LiveSource;
  /** Which source was chosen and how old it is, in one sentence for the operator. */
  readonly taken: string;
}

/** The search options other than the directory. */
export interface SourceSearch extends Pick<FleetSource, "tree" | "nix"> {
  readonly nowMs: number;
}

/**
 * Finds `pointsman.yaml` in a directory, and the newest snapshot next to it. If a config directory is given, that is checked instead,
 * and no live state is searched for.
 */
export function findSource(folder: string, search: SourceSearch): Result<FoundSource, Failure> {
  const { fleet: file, snapshot } = findWorkingState(folder);
  if (file === null) return err(say.noSource(FLEET_FILE));
  const { tree = null, nix, nowMs } = search;
  const fleet: FleetSource = { kind: "fleet", file, tree, ...(nix === undefined ? {} : { nix }) };
  if (tree !== null) return ok({ source: fleet, taken: `Using \`${file}\` with \`${tree}\`.` });
  if (snapshot === null)
    return ok({
      source: fleet,
      taken: `Using \`${file}\` and its config files (no snapshot found).`,
    });
  const { directory, timeMs } = snapshot;
  const full = findFullSnapshot(directory);
  const taken = `Using \`${file}\` and the snapshot \`${directory}\`, ${renderAge(nowMs - timeMs)}.`;
  return ok({
    source: { kind: "live", directory, fleet },
    taken: full === null ? taken : `${taken} ${describePartial(full)}`,
  });
}
