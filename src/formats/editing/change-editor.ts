import {
  type ConfigurationTree,
  err,
  type HostConfiguration,
  type LinkName,
  ok,
  type Source,
} from "#model/index.js";
import { type Batch, joinBatch, linkOfChange, newBatch } from "./batch.js";
import type { ConfigurationEdit, ConfigurationEditor } from "./edit.js";
import { mentionsLink } from "./facts.js";
import { gatewayChanges } from "./gateway.js";
import { lookUp, type Wanted } from "./look-up.js";
import {
  foreignEdit,
  notFound,
  obstacle,
  otherMeaning,
  severalPlaces,
  type Told,
  unknownLink,
} from "./messages.js";
import { changedFiles, type Overlay, overlayOf, withSplices } from "./overlay.js";
import { type Change, formatChange, formatOld, type Task, tasksOf } from "./pairs.js";
import { otherDifference } from "./same-meaning.js";
import type { Proposal } from "./text.js";

/** What a dialect gives so that its files can be edited. */
export interface EditableDialect {
  readonly read: (tree: ConfigurationTree, path: string) => HostConfiguration;
  /**
   * Ways to make a change, the most natural first: each is read again, and the first that means exactly the change is taken.
   * An empty list and an obstacle both end in a refusal.
   */
  readonly propose: (request: EditRequest) => Proposed;
  /** What to write by hand where the change cannot be made, in sentence case. */
  readonly hint: (change: Change) => string;
}

/** One change that is to be made in the files as they are now. */
export interface EditRequest {
  readonly tree: ConfigurationTree;
  readonly path: string;
  readonly configuration: HostConfiguration;
  readonly change: Change;
  /** Where the value stands that gives way; null where there is none yet. */
  readonly place: Source | null;
}

/** What a dialect answers when it is asked for a change. */
export type Proposed = Iterable<Proposal> | Obstacle;

/** Why a dialect has no way: what was found instead of a line that can be edited, as half a sentence. */
export interface Obstacle {
  readonly found: string;
  readonly source: Source | null;
}

interface Editing {
  readonly dialect: EditableDialect;
  readonly path: string;
  overlay: Overlay;
  configuration: HostConfiguration;
  /** The splices that made the overlay of the one before. */
  last: Proposal;
}

/** Up to so many edits, each is read again by itself. */
const FEW = 8;

/**
 * An editor that makes edits one after the other in memory; each is read again, many in batches, and kept only where it means exactly what was asked. It
 * answers with the files whose text differs, or with the first refusal and its place in the files as they were.
 */
export function changeEditor(dialect: EditableDialect): ConfigurationEditor {
  return (tree, path, edits) => {
    const start = {
      dialect,
      path,
      overlay: overlayOf(tree, []),
      configuration: dialect.read(tree, path),
      last: [],
    };
    const editing: Editing = { ...start };
    for (const task of leftByBatches(editing, tasksOf(edits))) {
      const refusal = carryOut(editing, task);
      if (refusal === null) continue;
      const placed = editing.overlay === start.overlay ? refusal : carryOut(start, task);
      return err({ edit: task.edit, ...(placed ?? { ...refusal, source: null }) });
    }
    return ok(changedFiles(editing.overlay));
  };
}

/** Carries out what batches can, and gives each other task when its turn has come. A batch that fails is halved. */
function* leftByBatches(editing: Editing, tasks: readonly Task[]): Generator<Task> {
  const lastOfLinks = new Set(
    new Map(tasks.map((task) => [task.kind === "change" && linkOfChange(task.change), task])).values(),
  );
  let most = tasks.length > FEW ? tasks.length : 0;
  for (let at = 0; at < tasks.length; ) {
    const { changes, splices } = gatherBatch(
      editing,
      most < 2 ? [] : tasks.slice(at, at + most),
      lastOfLinks,
    );
    if (changes.length < 2) {
      yield* tasks.slice(at, at + 1);
      at += 1;
      most = most === 1 ? 2 : most;
    } else if (trySplices(editing, splices, changes) === "kept") {
      at += changes.length;
      most = Math.min(2 * most, tasks.length);
    } else most = changes.length >> 1;
  }
}

/** The first tasks, as far as they need no more than their most natural way. */
function gatherBatch(editing: Editing, tasks: readonly Task[], lastOfLinks: ReadonlySet<Task>): Batch {
  const { dialect, path, overlay, configuration } = editing;
  const batch = newBatch(editing.last);
  for (const task of tasks) {
    if (task.kind !== "change" || linkRefusal(editing, linksOf(task.change), "") !== null) break;
    const { change, places, isThere } = lookUp(configuration, task.change);
    const isOldMissing = task.edit.kind === "address-length" && places.length === 0;
    if (isThere || isOldMissing || places.length > 1) break;
    const proposed = dialect.propose({
      tree: overlay,
      path,
      configuration,
      change,
      place: places[0] ?? null,
    });
    const [first] = "found" in proposed ? [] : proposed;
    const splices = first?.filter(
      ({ path, start, end, text }) => overlay.read(path)?.slice(start, end) !== text,
    );
    if (splices === undefined || !joinBatch(batch, change, splices, lastOfLinks.has(task))) break;
  }
  return batch;
}

function carryOut(editing: Editing, task: Task): Told | null {
  switch (task.kind) {
    case "foreign":
      return foreignEdit(editing.path, task.edit);
    case "change":
      return makeChange(editing, task.change, task.edit.kind === "address-length");
    case "gateway":
      return setGateway(editing, task.edit);
  }
}

function setGateway(editing: Editing, edit: Extract<ConfigurationEdit, { kind: "gateway" }>): Told | null {
  const unknown = linkRefusal(editing, [edit.link], "Add the link to the files first.");
  if (unknown !== null) return unknown;
  const changes = gatewayChanges(editing.configuration, edit);
  if (!changes.ok) return changes.error;
  for (const change of changes.value) {
    const refusal = makeChange(editing, change, false);
    if (refusal !== null) return refusal;
  }
  return null;
}

function makeChange(editing: Editing, asked: Change, needsOld: boolean): Told | null {
  const { configuration, dialect } = editing;
  const hint = dialect.hint(asked);
  const unknown = linkRefusal(editing, linksOf(asked), hint);
  if (unknown !== null) return unknown;
  const found = lookUp(configuration, asked);
  if (found.isThere) return null;
  if (needsOld && found.places.length === 0) return notFound(formatOld(asked), hint);
  const [place = null] = found.places;
  if (place !== null && found.places.length > 1)
    return severalPlaces(formatOld(asked), found.places.length, place);
  return tryProposals(editing, found, { place, hint });
}

function tryProposals(
  editing: Editing,
  wanted: Wanted,
  given: { readonly place: Source | null; readonly hint: string },
): Told | null {
  const { dialect, path, overlay, configuration } = editing;
  const { place, hint } = given;
  const { change } = wanted;
  const what = formatChange(change);
  const proposed = dialect.propose({ tree: overlay, path, configuration, change, place });
  if ("found" in proposed) return obstacle(what, { ...proposed, hint });
  let difference: string | null = null;
  for (const proposal of proposed) {
    const tried = trySplices(editing, proposal, [change]);
    if (tried === "kept") return null;
    difference ??= tried.difference;
  }
  return otherMeaning(what, { difference: difference ?? "cannot be written there", source: place, hint });
}

/** Keeps the splices where they mean exactly the changes; `difference` is null where they cannot be carried out. */
function trySplices(
  editing: Editing,
  splices: Proposal,
  changes: readonly Change[],
): "kept" | { readonly difference: string | null } {
  const next = withSplices(editing.overlay, splices);
  if (next === null) return { difference: null };
  const after = editing.dialect.read(next, editing.path);
  const difference = otherDifference(editing.configuration, after, changes);
  if (difference !== null) return { difference };
  editing.overlay = next;
  editing.configuration = after;
  editing.last = splices;
  return "kept";
}

/** Links must be known to the reader by name: what a file says of a pattern may be true of others too. */
function linkRefusal(editing: Editing, links: readonly LinkName[], hint: string): Told | null {
  const { configuration } = editing;
  const unknown = links.find((link) => !mentionsLink(configuration, link));
  if (unknown === undefined) return null;
  const pattern = configuration.issues.find(({ code }) => code.endsWith("/unknown-link-name"));
  return unknownLink(unknown, pattern?.source ?? null, hint);
}

function linksOf(change: Change): readonly LinkName[] {
  if (change.kind !== "route") return [change.link];
  return [change.from, change.to].flatMap((route) =>
    route === null || route.type !== undefined ? [] : [route.link],
  );
}
