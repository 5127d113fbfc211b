import { findNodes } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { type Network, nodeAddressOf } from "#simulate/boot/index.js";
import { type ClosedPort, findClosed, findNewlyClosed } from "./closed-ports.js";
import { say } from "./messages.js";
import { proposeOpening } from "./propose-opening.js";
import { type EditableRuleFiles, linesOf, readersOf, withLines } from "./rule-files.js";
import { findRuledHosts, withRulesOf } from "./with-rules.js";

/** Opens the ports that a cluster needs after a change, in the files whose rules would close them. What is closed today stays so. */
export function openPorts(
  start: EditableRuleFiles,
  before: Network,
  after: Network,
): { readonly files: EditableRuleFiles; readonly notes: readonly string[] } {
  const notes = new Set<string>();
  let [files, target] = [start, withRulesOf(after, start.configurations, findRuledHosts(before))];
  const wanted = new Map(findNewlyClosed(before, target).map((closed) => [keyOf(closed), closed.to]));
  for (const [key, node] of wanted) {
    const find = (network: Network): ClosedPort | undefined =>
      findClosed(network, node).find((each) => keyOf(each) === key);
    const closed = find(target);
    if (closed === undefined) continue;
    for (const edited of propose(files, closed, after)) {
      const next = withRulesOf(target, edited.configurations, readersOf(files, closed.source.file));
      if (find(next) !== undefined) continue;
      [files, target] = [edited, next];
      notes.add(say.opened(closed, closed.source.file));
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
  const dialect = files.files.get(path)?.dialect;
  if (dialect === undefined) return;
  const nodes = findNodes(after.snapshot.hosts, after.fleet?.clusters ?? []);
  const members = [...nodes]
    .flatMap(([id, { cluster }]) =>
      cluster === nodes.get(closed.to)?.cluster ? (nodeAddressOf(after, id) ?? []) : [],
    )
    .map(formatIPv4);
  for (const lines of proposeOpening(dialect, linesOf(files, path), { ...closed, members })) {
    const edited = withLines(files, path, lines);
    if (edited !== null) yield edited;
  }
}
