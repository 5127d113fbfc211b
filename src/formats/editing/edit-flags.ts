import { type ConfigurationTree, err, type HostConfiguration, ok, type Result } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { compareEdited } from "./compare-edited.js";
import type { EditRefusal } from "./edit.js";
import { type FlagEdit, type Flags, flagOf, flagsOf, withFlag } from "./flags.js";
import { flagObstacle, noK3s, unknownFlag } from "./messages.js";
import { changedFiles, type Overlay, overlayOf, withSplices } from "./overlay.js";
import type { Proposal, TextFile } from "./text.js";

/** A flag as it is and as it should be; `from` is null where the files do not give it, or the value is one more. */
export interface FlagChange {
  readonly flag: keyof Flags;
  readonly from: string | null;
  readonly to: string;
}

/** What a dialect gives so that the flags of k3s in its files can be edited. */
export interface FlagDialect {
  readonly read: (tree: ConfigurationTree, path: string) => HostConfiguration;
  /** Ways to make a change, the most natural first; each is read again. */
  readonly propose: (tree: ConfigurationTree, path: string, change: FlagChange) => readonly Proposal[];
}

/** Makes edits of the flags of k3s; each is kept only where the files, read again, say exactly that. */
export function editFlags(
  dialect: FlagDialect,
  given: { readonly tree: ConfigurationTree; readonly path: string; readonly edits: readonly FlagEdit[] },
): Result<readonly TextFile[], EditRefusal> {
  const { tree, path } = given;
  let overlay = overlayOf(tree, []);
  for (const [index, edit] of given.edits.entries()) {
    const next = makeEdit(dialect, overlay, path, [edit, ...given.edits.slice(index + 1)]);
    if (!next.ok) return next;
    overlay = next.value;
  }
  return ok(changedFiles(overlay));
}

/** Makes the first of the edits. Where flags share a variable, it may make later ones too. */
function makeEdit(
  dialect: FlagDialect,
  overlay: Overlay,
  path: string,
  [edit, ...later]: readonly [FlagEdit, ...FlagEdit[]],
): Result<Overlay, EditRefusal> {
  const before = dialect.read(overlay, path);
  if (before.k3s === null) return err({ edit, ...noK3s(path) });
  const { flag, to } = flagOf(edit);
  const flags = flagsOf(before.k3s);
  if (isMade(flags, edit)) return ok(overlay);
  const whole = flag === "tls-san" ? null : flags[flag];
  const change = { flag, from: edit.kind === "k3s-address" ? formatIPv4(edit.from) : whole, to };
  // A flag whose value is not known is there all the same: another one beside it would not replace it.
  const unknown = before.issues.find(
    ({ severity, code, message }) =>
      (severity === "unmodelled" || code === "k3s/unknown-value") && message.includes(`--${change.flag}`),
  );
  if (change.from === null && unknown !== undefined)
    return err({ edit, ...unknownFlag(change, unknown.source ?? before.k3s.source) });
  for (const proposal of dialect.propose(overlay, path, change)) {
    const next = withSplices(overlay, proposal);
    if (next === null) continue;
    const after = dialect.read(next, path);
    const made = later.filter((each) => !isMade(flags, each) && isMade(flagsOf(after.k3s), each));
    if (compareEdited(before, [edit, ...made], after).length === 0) return ok(next);
  }
  return err({ edit, ...flagObstacle(change, before.k3s.source) });
}

function isMade(flags: Flags, edit: FlagEdit): boolean {
  const { flag } = flagOf(edit);
  return withFlag(flags, edit)[flag] === flags[flag];
}
