import { type ConfigurationTree, err, type HostConfiguration, ok, type Result } from "#model/index.js";
import { compareEdited } from "./compare-edited.js";
import type { EditRefusal, FlagEdit } from "./edit.js";
import { type Flags, flagsOf, oldValueOf, withFlag } from "./flags.js";
import { say } from "./messages.js";
import { changedFiles, overlayOf, type TreeOverlay, withProposal } from "./overlay.js";
import type { EditedFile, Proposal } from "./text.js";

/** What a config format must provide for its k3s flags to be editable. */
export interface FlagFormat {
  readonly read: (tree: ConfigurationTree, path: string) => HostConfiguration;
  /** Ways to make a change, the most natural first; each is read again. */
  readonly propose: (tree: ConfigurationTree, path: string, edit: FlagEdit) => readonly Proposal[];
}

/** Edits k3s flags; each edit is kept only if re-reading the files shows exactly that change. */
export function editFlags(
  configFormat: FlagFormat,
  given: { readonly tree: ConfigurationTree; readonly path: string; readonly edits: readonly FlagEdit[] },
): Result<readonly EditedFile[], EditRefusal> {
  const { tree, path } = given;
  let overlay = overlayOf(tree, []);
  for (const [index, edit] of given.edits.entries()) {
    const next = makeEdit(configFormat, overlay, path, [edit, ...given.edits.slice(index + 1)]);
    if (!next.ok) return next;
    overlay = next.value;
  }
  return ok(changedFiles(overlay));
}

/** Applies the first edit. If flags share a variable, this may apply later ones too. */
function makeEdit(
  configFormat: FlagFormat,
  overlay: TreeOverlay,
  path: string,
  [edit, ...later]: readonly [FlagEdit, ...FlagEdit[]],
): Result<TreeOverlay, EditRefusal> {
  const before = configFormat.read(overlay, path);
  const { k3s } = before;
  if (k3s === null) return err(say.noK3s(path));
  const { subject } = edit;
  const flags = flagsOf(k3s);
  if (isMade(flags, edit)) return ok(overlay);
  const own = { ...edit, from: oldValueOf(flags, edit) };
  // A flag with an unknown value is still present: adding another would not replace it.
  const unknown =
    subject === "tls-san" ? k3s.unknownSan : k3s.unread?.find(({ flag }) => flag === subject)?.source;
  if (own.from === null && unknown !== undefined) return err(say.unknownFlag(own, unknown));
  for (const proposal of configFormat.propose(overlay, path, own)) {
    const next = withProposal(overlay, proposal);
    if (next === null) continue;
    const after = configFormat.read(next, path);
    const made = later.filter((each) => !isMade(flags, each) && isMade(flagsOf(after.k3s), each));
    if (compareEdited(before, [edit, ...made], after).length === 0) return ok(next);
  }
  return err(say.flagObstacle(own, k3s.source));
}

function isMade(flags: Flags, edit: FlagEdit): boolean {
  return withFlag(flags, edit)[edit.subject] === flags[edit.subject];
}
