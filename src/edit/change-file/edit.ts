import {
  type EditableRuleFiles,
  editRules,
  findRuledHosts,
  nameUnedited,
  readersOf,
} from "#edit/firewall/index.js";
import type { RequestedChange } from "#formats/change/index.js";
import { renderRouterosDifference } from "#formats/routeros/index.js";
import {
  type ConfigurationTree,
  err,
  type Failure,
  type FileTexts,
  type Fleet,
  failureOfIssues,
  type HostId,
  ok,
  overlayTree,
  type Result,
  type Snapshot,
} from "#model/index.js";
import {
  deriveSeeded,
  type LoadedFleet,
  type Network,
  NO_DETAILS,
  networkOf,
  type PlaceSource,
  recordingTree,
  wholeNetwork,
  withOriginalColumns,
} from "#simulate/boot/index.js";
import { changeDevices } from "./device-aims.js";
import { editHosts, type FileTools, type HostEdits } from "./edit-hosts.js";
import type { EditedFleet, EditedHost, FileEdit } from "./edit-result.js";
import { editSettings, findMoves } from "./edit-settings.js";
import { findHostEdits } from "./find-edits.js";
import { grantChange } from "./grant-change.js";
import type { FileInPlace, SourceFiles } from "./granting.js";
import { listEdits } from "./listed-edits.js";
import { findMissedNodes, type ListedNodes } from "./listed-nodes.js";
import { note } from "./messages.js";
import { placeWork } from "./place-work.js";
import { findUncheckedHosts, proveEdits } from "./prove-edits.js";
import { renumberManifests } from "./renumber.js";
import { reviewEdits } from "./review-edits.js";
import { stateRouters } from "./state-routers.js";
import { withChangedClusters } from "./virtual-address.js";
import { withoutFilesOf } from "./without-files.js";

interface Opened extends FileTools {
  readonly change: RequestedChange;
  readonly sources: SourceFiles;
  readonly placeOf: PlaceSource;
  readonly loaded: LoadedFleet;
  readonly tree: ConfigurationTree;
  readonly live: Snapshot | undefined;
  /** What the snapshot says of the files that the change copies, and of the clusters' nodes. */
  readonly copied?: readonly FileInPlace[];
  readonly nodes?: ListedNodes;
  readonly isRulesOnly: boolean;
  readonly isPlanned?: boolean;
  readonly leftOut?: readonly HostId[];
  readonly readManifests: () => ReadonlyMap<string, string>;
  readonly readBalancers: (network: Network) => Network["balancers"];
}

/**
 * Rule edits are known only after the network edits. Those are then redone on top of the edited rules, so that the two can be applied
 * separately.
 */
export function editFleet(opened: Opened): Result<EditedFleet, Failure> {
  const { tree, loaded, live, isRulesOnly } = opened;
  const plain = editAndReview(opened);
  if (!plain.ok) return plain;
  const { before, after } = plain.value;
  if (after === null) return isRulesOnly ? ok({ ...plain.value, files: [] }) : plain;
  if (!isRulesOnly && findRuledHosts(before).length === 0) return plain;
  const { first, all } = editRules(
    withoutFilesOf(withLive(before, loaded, live), opened.leftOut ?? []),
    withLive(after, loaded, live),
    tree,
    opened.read,
  );
  const { files, notes } = isRulesOnly ? first : all;
  const change = isRulesOnly ? { ...opened.change, entries: [], routers: [] } : opened.change;
  const whole =
    isRulesOnly || files.texts.size > 0
      ? editAndReview({ ...opened, change, tree: overlayTree(tree, files.texts) })
      : plain;
  if (!whole.ok || whole.value.after === null) return whole;
  const texts = new Map([
    ...files.texts,
    ...whole.value.files.map((file) => [file.path, file.status === "deleted" ? null : file.after] as const),
  ]);
  const target = {
    ...whole.value.after,
    placeOf: withOriginalColumns(overlayTree(tree, texts), placesOfEdited(opened.placeOf, texts)),
  };
  return ok({
    ...whole.value,
    ...{ before, after: target, files: filesOf(tree, texts) },
    details: {
      ...whole.value.details,
      editsRules: files.texts.size > 0,
      ...(first.files.texts.size > 0 && { rulesFirst: first.files.configurations }),
    },
    hosts: markRuleEdits(loaded, whole.value.hosts, files),
    notes: [...whole.value.notes, ...notes, ...nameUnedited(before, target)],
  });
}

function markRuleEdits(
  { fleet }: LoadedFleet,
  hosts: readonly EditedHost[],
  files: EditableRuleFiles,
): readonly EditedHost[] {
  const edited = new Set([...files.texts.keys()].flatMap((path) => readersOf(files, path)));
  return fleet.hosts.flatMap((host) => {
    const own = hosts.find((each) => each.host.id === host.id);
    return edited.has(host.id) ? { host, edits: own?.edits ?? [], hasRuleEdits: true } : (own ?? []);
  });
}

function editAndReview(opened: Opened): Result<EditedFleet, Failure> {
  const edited = editTree(opened);
  return edited.ok ? ok(reviewEdits(edited.value, opened)) : edited;
}

function editTree(opened: Opened): Result<EditedFleet, Failure> {
  const { change, loaded, tree, live, nodes, read, placeOf } = opened;
  const boot = (fleet: Fleet): Result<Network, Failure> =>
    wholeNetwork(networkOf({ ...loaded, fleet }, tree, { read, placeOf }));
  const before = boot(loaded.fleet);
  if (!before.ok) return before;
  const granted = grantChange(change, loaded.fleet, withLive(before.value, loaded, live), opened);
  if (granted.issues.length > 0) return err(failureOfIssues(change.withEntries(granted.issues), ""));
  const wanted = granted.aims.flatMap((aim) => findHostEdits(aim) ?? []);
  const refused = new Set(granted.refusals.map(({ host }) => host));
  const editable = wanted.filter(({ host }) => host.device === undefined && !refused.has(host.id));
  const edited = editHosts(tree, editable, opened);
  edited.refusals.push(...granted.refusals);
  const devices = changeDevices(loaded.fleet, granted.aims);
  const fleets = stateRouters(change.routers, {
    ...{ before: loaded.fleet, after: devices.fleet },
    ...{ aims: granted.aims, wiring: live?.segments ?? [] },
  });
  // A refused host uses no new router, and its refusal is the cause.
  if (fleets.issues.length > 0 && refused.size === 0)
    return err(failureOfIssues(change.withEntries(fleets.issues), ""));
  const moves = findMoves(granted.aims);
  proveEdits(tree, edited, { aims: granted.aims, before: before.value.configurations, wanted, read, moves });
  const settings = editSettings(granted, tree, edited, opened);
  const unchecked = findUncheckedHosts(tree, edited, { aims: granted.aims, read });
  const caveats = noteUnchecked(unchecked);
  const remarks = [...new Set(granted.caveats)];
  const requested = placeWork(granted, tree, edited, live === undefined ? null : (opened.copied ?? []));
  const start = fleets.before === loaded.fleet ? before : boot(fleets.before);
  if (!start.ok) return start;
  const target = withChangedClusters(fleets.after, granted.changedClusters);
  renumberManifests(granted, opened.readManifests, edited);
  const after = afterOf(opened, target, edited.refusals.length > 0 ? null : edited.texts);
  if (!after.ok) return after;
  const exported = noteExports(start.value, after.value.network, wanted);
  const details = {
    ...{ caveats, remarks, requested, renumbered: granted.renumbered, editedFiles: [...edited.texts.keys()] },
    missedNodes: live && nodes ? findMissedNodes(change, { files: before.value, live, nodes }) : [],
  };
  return ok({
    before: start.value,
    after: after.value.network,
    details: {
      ...NO_DETAILS,
      ...(after.value.network && { ...details, isWorkRequested: requested.size > 0 }),
    },
    hosts: listHosts(loaded.fleet, wanted, settings),
    files: filesOf(tree, edited.texts),
    unchecked,
    refusals: edited.refusals.map((each) => ({
      ...each,
      source: each.source === null ? null : before.value.placeOf(each.source),
    })),
    notes: [...remarks, ...caveats, ...granted.notes, ...devices.notes, ...exported],
    tree: after.value.opened,
  });
}

function noteUnchecked(hosts: readonly HostId[]): readonly string[] {
  return hosts.length === 0 ? [] : [note.unchecked(hosts)];
}

function listHosts(
  { hosts }: Fleet,
  wanted: readonly HostEdits[],
  settings: ReturnType<typeof editSettings>,
): readonly EditedHost[] {
  const editsOf = new Map(wanted.map(({ host, linkEdits, edits }) => [host, listEdits(edits, linkEdits)]));
  return hosts
    .map((host) => ({ host, edits: [...(editsOf.get(host) ?? []), ...(settings.get(host) ?? [])] }))
    .filter(({ edits }) => edits.length > 0);
}

/** The state after a cold boot, with the hosts' current leases. */
function withLive(before: Network, { fleet }: LoadedFleet, live: Snapshot | undefined): Network {
  if (live === undefined) return before;
  const { configurations } = before;
  return { ...before, snapshot: deriveSeeded(live, { fleet, configurations }).snapshot };
}

function filesOf(tree: ConfigurationTree, texts: FileTexts): readonly FileEdit[] {
  return [...texts]
    .flatMap(([path, after]): readonly FileEdit[] => {
      const before = tree.read(path);
      if (after === null) return before === null ? [] : [{ path, before, after: "", status: "deleted" }];
      return [before === null ? { path, before: "", after, status: "created" } : { path, before, after }];
    })
    .sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** The network of the edited file tree, read like any other. */
function afterOf(
  { loaded, tree, read, placeOf }: Opened,
  fleet: Fleet,
  texts: FileTexts | null,
): Result<{ readonly network: Network | null; readonly opened: ReadonlyMap<string, string> }, Failure> {
  if (texts === null) return ok({ network: null, opened: new Map() });
  const recording = recordingTree(overlayTree(tree, texts));
  const network = wholeNetwork(
    networkOf({ ...loaded, fleet }, recording, { read, placeOf: placesOfEdited(placeOf, texts) }),
  );
  if (!network.ok) return network;
  const written = [...texts.keys()].filter((path) => texts.get(path) !== null);
  const opened = new Map(
    [...recording.opened, ...written].sort().map((path) => [path, recording.read(path) ?? ""]),
  );
  return ok({ network: network.value, opened });
}

/** Line numbers in an edited text differ from those in the current file. */
function placesOfEdited(placeOf: PlaceSource, texts: FileTexts): PlaceSource {
  return (source) => {
    const place = placeOf(source);
    return texts.has(source.file) ? { ...place, file: `${place.file} (edited)` } : place;
  };
}

/** Editing an export does not change the router: lists the commands that the operator runs there, and their rollback. */
function noteExports(
  before: Network,
  after: Network | null,
  edited: readonly HostEdits[],
): readonly string[] {
  return edited.flatMap(({ host: { id, configuration }, edits }) => {
    const [old, now] = [before.snapshot.hosts.get(id), after?.snapshot.hosts.get(id)];
    if (
      old === undefined ||
      now === undefined ||
      !configuration.some(({ dialect }) => dialect === "routeros")
    )
      return [];
    const [there, back] = [renderRouterosDifference(old, now), renderRouterosDifference(now, old)];
    const isReaddressed = edits.some(({ subject, from }) => subject === "address" && from !== null);
    return [
      `${id}: change this router manually at the step shown in the plan, then save its \`/export\` again.`,
      ...(there ?? []).map((command) => `${id}: run \`${command}\``),
      ...(back ?? []).map((command) => `${id}: to roll back, run \`${command}\``),
      ...(isReaddressed
        ? [`${id}: addresses in its DHCP networks, pools, leases and firewall rules are not updated.`]
        : []),
    ];
  });
}
