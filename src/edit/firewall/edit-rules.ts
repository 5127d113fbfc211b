import { type ConfigurationTree, formatSource } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { findNodes } from "#model/nodes/index.js";
import { type FileReader, type Network, nodeAddressOf } from "#simulate/boot/index.js";
import { byHosts } from "./by-hosts.js";
import { type ClosedPort, findClosed, findNewlyClosed } from "./closed-ports.js";
import { findOpenPins, replacePins, widenPins } from "./edit-pins.js";
import { widenManagement } from "./local-network.js";
import { say } from "./messages.js";
import { addSources, removeSources } from "./move-sources.js";
import { findAllMoves } from "./moves.js";
import { proposeOpening } from "./propose-opening.js";
import { type EditableRuleFiles, linesOf, openRuleFiles, readersOf, withLines } from "./rule-files.js";
import { findRuledHosts, withRulesOf } from "./with-rules.js";

/** Edits to rules only, with their notes. */
export interface RuleEdits {
  readonly files: EditableRuleFiles;
  readonly notes: readonly string[];
}

/**
 * The rule edits that a change needs in the current files: `first` only adds, and can be loaded before the change; `all` includes the
 * replacements.
 */
export function editRules(
  before: Network,
  after: Network,
  tree: ConfigurationTree,
  read: FileReader,
): { readonly first: RuleEdits; readonly all: RuleEdits } {
  const moving = { network: before, renumbering: findAllMoves(before.snapshot, after.snapshot) };
  const widened = widenManagement(widenPins(openRuleFiles(before, tree, read), moving), moving);
  const added = addSources(widened, moving.renumbering);
  const opened = openPorts(added, before, after);
  const removed = removeSources(opened.files, moving.renumbering, after.snapshot);
  const replaced = replacePins(removed, moving);
  const [later, zones] = [listEdited(removed, replaced), listEdited(widened, added)];
  const notes = [
    ...(widened.texts.size > 0 ? [say.widened([...widened.texts.keys()])] : []),
    ...opened.notes,
  ];
  const first = [...notes, ...(zones.length > 0 ? [say.widened(zones)] : [])];
  const stayed = zones.filter((path) => !listEdited(opened.files, removed).includes(path));
  if (stayed.length > 0) notes.push(say.keptSources(stayed));
  return {
    first: { files: opened.files, notes: first.length > 0 ? first : [say.noneFirst] },
    all: { files: replaced, notes: [...notes, ...(later.length > 0 ? [say.replaced(later)] : [])] },
  };
}

function listEdited(old: EditableRuleFiles, { texts }: EditableRuleFiles): readonly string[] {
  return [...texts].flatMap(([path, text]) => (old.texts.get(path) === text ? [] : path));
}

/** The rules in edited files that still refer only to an old address. */
export function nameUnedited(before: Network, after: Network): readonly string[] {
  const moving = { network: after, renumbering: findAllMoves(before.snapshot, after.snapshot) };
  return byHosts(findOpenPins(after, moving, findRuledHosts(after)), ({ rule }) =>
    formatSource(rule.source),
  ).map(([hosts, pin]) => say.left(hosts, pin, after.placeOf(pin.rule.source)));
}

/**
 * Opens the ports that a cluster needs after a change, in the files whose rules would close them. Ports that are already closed stay
 * closed.
 */
function openPorts(
  start: EditableRuleFiles,
  before: Network,
  after: Network,
): { readonly files: EditableRuleFiles; readonly notes: readonly string[] } {
  const notes = new Set<string>();
  let [files, target] = [start, withRulesOf(after, start.configurations, findRuledHosts(before))];
  const desired = new Map(findNewlyClosed(before, target).map((closed) => [keyOf(closed), closed.to]));
  for (const [key, node] of desired) {
    const find = (network: Network): ClosedPort | undefined =>
      findClosed(network, node).find((each) => keyOf(each) === key);
    const closed = find(target);
    if (closed === undefined) continue;
    for (const edited of propose(files, closed, after)) {
      const next = withRulesOf(target, edited.configurations, readersOf(files, closed.source.file));
      if (find(next) !== undefined) continue;
      [files, target] = [edited, next];
      const { file } = closed.source;
      notes.add(say.opened(closed, file, files.files.get(file)?.dialect === "firewalld"));
      break;
    }
  }
  return { files, notes: [...notes] };
}

function keyOf({ host, port }: ClosedPort): string {
  return `${host} ${port.protocol} ${port.number}`;
}

function* propose(files: EditableRuleFiles, closed: ClosedPort, after: Network): Iterable<EditableRuleFiles> {
  const path = closed.source.file;
  const configFormat = files.files.get(path)?.dialect;
  if (configFormat === undefined) return;
  const nodes = findNodes(after.snapshot.hosts, after.fleet?.clusters ?? []);
  const members = [...nodes]
    .flatMap(([id, { cluster }]) =>
      cluster === nodes.get(closed.to)?.cluster ? (nodeAddressOf(after, id) ?? []) : [],
    )
    .map(formatIp);
  for (const lines of proposeOpening(configFormat, linesOf(files, path), { ...closed, members })) {
    const edited = withLines(files, path, lines);
    if (edited !== null) yield edited;
  }
}
