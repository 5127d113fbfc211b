import type { ConfigurationTree } from "#model/index.js";
import { type CommandContext, findFleet, noteTaken, orFail, usageFailure } from "#output/terminal/index.js";
import { askGit, findCommit, findSource, openTree } from "#workspace/index.js";
import { SHARED_FINDINGS } from "../init/findings.js";
import type { ChangeOptions } from "./change-option.js";
import { findOtherFiles } from "./outdated.js";

const HEAD = "git:HEAD";
const OTHER_WAYS = "Or pass `--change FILE`, or `--from DIR --to DIR`.";

/** The options that plan the uncommitted edits in the working directory, staged and untracked ones too, against its newest snapshot. */
export function findUncommitted(context: CommandContext): ChangeOptions {
  const { file: fleet, snapshot } = findFleet(undefined);
  const [committed, working] = [openHead(fleet), orFail(openTree(fleet))];
  noteTaken(orFail(findSource(".", { nowMs: Date.now() })), context);
  if (snapshot === null)
    context.note(
      "Warning: the plan assumes that the hosts match the last commit. To start from live state, add `--refresh`.\n",
    );
  else noteOtherStart(snapshot, fleet, context);
  const paths = [".", ":!snapshots", `:!${SHARED_FINDINGS}`];
  const status = askGit(".", ["status", "--porcelain", "--untracked-files=normal", "--", ...paths]);
  context.note(
    status.output.length === 0
      ? "There are no uncommitted edits. Edit a config file, or pass `--change FILE`. To plan commits, pass `--from git:REVISION --to .`.\n"
      : "Planning your uncommitted edits.\n",
  );
  const isFleetEdited = committed.read(fleet) !== working.read(fleet);
  return {
    fleet,
    from: HEAD,
    to: ".",
    ...(snapshot && { snapshot }),
    ...(isFleetEdited && { ownFleets: true }),
  };
}

function openHead(fleet: string): ConfigurationTree {
  const refuse = (why: string, commands: string): Error =>
    usageFailure(
      `Without options, \`plan\` plans your uncommitted edits, but ${why}.`,
      `Commit the files as the hosts have them (\`${commands}\`), then edit them. ${OTHER_WAYS}`,
    );
  const commit = "git add . && git commit";
  if (!askGit(".", ["rev-parse", "--git-dir"]).isDone)
    throw refuse("this directory is not in a git repository", `git init && ${commit}`);
  if (findCommit(fleet, HEAD) === null) throw refuse("this repository has no commit yet", commit);
  const tree = orFail(openTree(fleet, HEAD));
  if (tree.read(fleet) === null) throw refuse(`\`${fleet}\` is not committed`, commit);
  return tree;
}

/** `apply` would refuse to replace any other text than the hosts have. */
function noteOtherStart(snapshot: string, fleet: string, context: CommandContext): void {
  const [first, ...others] = findOtherFiles(snapshot, fleet, HEAD);
  if (first === undefined) return;
  const names = `\`${first[0]}\`${others.length === 0 ? "" : ` and ${others.length} more`}`;
  context.note(
    `Warning: the plan starts from the last commit, but the hosts have another version of ${names}. Commit what is applied already, or plan from the commit that they have: \`--from git:REVISION --to .\`.\n`,
  );
}
