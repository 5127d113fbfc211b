import { basename, dirname } from "node:path";
import type { ConfigurationTree } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { type CommandContext, findFleet, noteTaken, orFail, usageFailure } from "#output/terminal/index.js";
import { findCommit, findSource, isDownIn, listHeldFiles, loadFleet, openTree } from "#workspace/index.js";
import type { ChangeOptions } from "./change-option.js";
import { describeUnseenEdits } from "./unseen-files.js";

const HEAD = "git:HEAD";

/**
 * The options of a plan that makes the hosts match the checkout. It starts from the hosts' files as far as the snapshot has them. The
 * last commit stands for the rest, so that without a snapshot the uncommitted edits are the change.
 */
export function findCheckoutEnds(options: ChangeOptions, context: CommandContext): ChangeOptions {
  const { file: fleet, snapshot: newest } = findFleet(options.fleet);
  const snapshot = options.snapshot ?? newest;
  if (options.fleet === undefined) noteTaken(orFail(findSource(".", { nowMs: Date.now() })), context);
  const committed = openHead(fleet);
  const loaded = snapshot === null ? null : orFail(loadFleet(fleet)).fleet;
  const known = new Set(snapshot && loaded ? listHeldFiles(snapshot, loaded).map(({ host }) => host) : []);
  const isKnown = known.size > 0;
  if (committed === null && !isKnown)
    throw usageFailure(
      `Nothing says which files the hosts have: they were not read, and \`${fleet}\` is in no commit.`,
      "Add `--refresh`, or commit the files as the hosts have them and then edit them. Or pass `--change FILE`, or `--from DIR --to DIR`.",
    );
  if (!isKnown)
    context.note(
      "Warning: The hosts' files were not read, so this plans only your uncommitted edits. To read the hosts, add `--refresh`.\n",
    );
  const [name, tree] = [basename(fleet), orFail(openTree(fleet))];
  if (snapshot && loaded && isKnown) {
    const unknown = loaded.hosts.filter(({ id }) => isDownIn(snapshot, id) && !known.has(id));
    context.note(describeUnread(unknown.map(({ id }) => id)) + describeUnseenEdits(fleet, loaded, tree));
  }
  const isFleetEdited = committed !== null && committed.read(name) !== tree.read(name);
  return {
    fleet,
    from: committed === null ? dirname(fleet) : HEAD,
    to: dirname(fleet),
    ...(snapshot && { snapshot }),
    ...(isFleetEdited && { ownFleets: true }),
  };
}

function describeUnread(hosts: readonly string[]): string {
  return hosts.length === 0
    ? ""
    : `Warning: The files of ${fewQuoted(hosts)} were not read, so they are taken to match the last commit.\n`;
}

/** null unless the fleet file is in the commit that is checked out. */
function openHead(fleet: string): ConfigurationTree | null {
  const tree = findCommit(fleet, HEAD) === null ? null : orFail(openTree(fleet, HEAD));
  return tree === null || tree.read(basename(fleet)) === null ? null : tree;
}
