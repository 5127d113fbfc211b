import { type Failure, ok, type Result } from "#model/index.js";
import {
  type ChangeEnds,
  fromLibraryEnds,
  type LibraryNetwork,
  toLibraryEnds,
} from "#simulate/boot/index.js";
import * as workspace from "#workspace/index.js";

/**
 * Maps a change of files onto the live hosts: the start is their current state, and the target is their state with the new files
 * applied. `collected`: the state in that directory, if it is already open.
 */
export function changeLive(
  directory: string,
  whole: ChangeEnds,
  collected?: Result<LibraryNetwork, Failure>,
): Result<ChangeEnds, Failure> {
  const live = workspace.changeLive(directory, fromLibraryEnds(whole), collected);
  return live.ok ? ok(toLibraryEnds(live.value)) : live;
}
