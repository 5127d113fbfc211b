import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { parseFleet } from "#formats/fleet/index.js";
import {
  type DescribedRepository,
  describeRepository,
  findInventory,
  openFleetFile,
  type Repository,
  type SkippedFile,
  skippedLines,
} from "#hosts/discover/index.js";
import { failureOfIssues } from "#model/index.js";
import { CommandFailure, orFail } from "#output/terminal/index.js";
import type { LoadedFleet } from "#simulate/boot/index.js";
import { FLEET_FILE, loadFleet, loadFleetOfTree, openTree } from "#workspace/index.js";
import { findFileFindings } from "../init/findings.js";
import { say } from "../init/messages.js";
import { buildRepository, nameOf, openRepository } from "../init/open-repository.js";

/** The fleet on both sides of a pull request. Each has the `accept` of the base, so that no change can waive its own objections. */
export interface ReviewedFleets {
  readonly file: string;
  /** That of the pull request, if the base has none. */
  readonly base: LoadedFleet;
  readonly head: LoadedFleet;
  /** `new` also if that of the base cannot be read. */
  readonly state: "same" | "edited" | "new" | "guessed";
  /** The names that the pull request adds to `accept`. */
  readonly unaccepted: readonly string[];
  /** The files that a guess has left out, now or in an earlier `init`. */
  readonly skipped: readonly SkippedFile[];
}

/** Reads the fleet files of a commit and of the working directory. Without either, guesses them as `init --files` does. */
export function openFleets(named: string | undefined, commit: string): ReviewedFleets {
  const file = named ?? FLEET_FILE;
  const textAt = (tree: string | null): string | null => orFail(openTree(file, tree)).read(basename(file));
  if (named === undefined && !existsSync(file) && textAt(commit) === null) return guessFleets(commit);
  const own = orFail(loadFleet(file));
  const old = loadFleetOfTree(file, commit);
  const accept = (old.ok && old.value.fleet.accept) || [];
  const head = { ...own, fleet: { ...own.fleet, accept } };
  const rest = {
    unaccepted: (own.fleet.accept ?? []).filter((name) => !accept.includes(name)),
    skipped: findFileFindings(dirname(file))?.skipped ?? [],
  };
  if (!old.ok) return { file, base: head, head, state: "new", ...rest };
  return { file, base: old.value, head, state: textAt(commit) === textAt(null) ? "same" : "edited", ...rest };
}

/**
 * Guesses the fleet on both sides, and uses the guess from the base for both if it can. A guess derives the wiring from
 * the addresses. One from the new files would take a mistyped gateway or subnet for new wiring, and the mistake would
 * pass. So it is used only if hosts or files come or go.
 */
function guessFleets(commit: string): ReviewedFleets {
  const name = nameOf(".");
  const tree = orFail(openTree(FLEET_FILE, commit));
  const old = guess(orFail(buildRepository(tree, tree.list("."), { name })), null);
  const repository = orFail(openRepository(".", name));
  const young = guess(repository, old.found.hosts.length === 0 ? null : old);
  const { hosts, skipped } = young.found;
  if (hosts.length === 0)
    throw new CommandFailure(say.nothingFound(skippedLines(skipped), findInventory(repository.paths)));
  const own = parse(young.text);
  const base = old.found.hosts.length === 0 ? own : parse(old.text);
  const head = listFiles(base) === listFiles(own) ? base : own;
  return { file: FLEET_FILE, base, head, state: "guessed", unaccepted: [], skipped };
}

interface Guess {
  readonly found: DescribedRepository;
  readonly text: string;
}

function guess(repository: Repository, last: Guess | null): Guess {
  const file = openFleetFile(last?.text ?? null);
  if (!file.ok) throw new CommandFailure(say.badFleetFile(FLEET_FILE, file.error));
  const found = describeRepository(repository, file.value.known, last?.found ?? null);
  return { found, text: file.value.update(found.fleet, last?.found.fleet ?? null).text };
}

function parse(text: string): LoadedFleet {
  const parsed = parseFleet(text, FLEET_FILE);
  if (!parsed.ok) throw new CommandFailure(failureOfIssues(parsed.error, ""));
  return parsed.value;
}

function listFiles({ fleet }: LoadedFleet): string {
  const hosts = fleet.hosts.filter(({ configuration }) => configuration.length > 0);
  return JSON.stringify(hosts.map(({ id, configuration }) => [id, configuration.map(({ path }) => path)]));
}
