import type { EditedFleet } from "#edit/change-file/index.js";
import { err, type Failure, failure, type Result } from "#model/index.js";
import { describeTouched } from "#plan/review/index.js";
import { findDownHosts } from "#simulate/boot/index.js";
import { type EditRequest, edit, openNetwork } from "#workspace/index.js";

/** As `edit`, but harmful edits are left to the plan, which objects by name. Some edits need a host's live state, so if they fail only for hosts that are down, the failure says that instead. */
export function editRunning(given: EditRequest): Result<EditedFleet, Failure> {
  const request = { ...given, isPlanned: true };
  const { from, live, leaveOut = [] } = request;
  const edited = edit(request);
  if (live === undefined || isEdited(edited)) return edited;
  const files = openNetwork(from);
  const down = files.ok ? findDownHosts(files.value, live).filter((host) => !leaveOut.includes(host)) : [];
  if (down.length === 0 || !isEdited(edit({ ...request, leaveOut: [...leaveOut, ...down] }))) return edited;
  return err(failure("refused", describeTouched(down), { hint: "Then plan again." }));
}

function isEdited(edited: Result<EditedFleet, Failure>): boolean {
  return edited.ok && edited.value.after !== null;
}
