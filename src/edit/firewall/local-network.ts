import { MANAGEMENT_PORTS } from "#formats/proxmox/index.js";
import { formatSource, HOST_WORD, type HostId } from "#model/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { findOpenPins, type Moving } from "./edit-pins.js";
import { ADDRESS_WORD, findAllMoves, successorsOf } from "./moves.js";
import type { RulePin } from "./pins.js";
import { type EditableRuleFiles, linesOf, readersOf, withLines } from "./rule-files.js";
import { findRuledHosts } from "./with-rules.js";

/**
 * The built-in rules of Proxmox VE have no line to widen. So if a node leaves `local_network`, this allows the same for the old and the new
 * network in `cluster.fw`. Another host that leaves it gets no access that way.
 */
export function widenManagement(start: EditableRuleFiles, moving: Moving): EditableRuleFiles {
  const paths = [...start.files.keys()].filter((path) => path.endsWith("cluster.fw"));
  return paths.reduce((files, path) => {
    const left = findOpenPins(files, moving, readersOf(files, path))
      .filter(isLeftByItsHost)
      .flatMap(({ rule }) => rule.text.match(ADDRESS_WORD) ?? []);
    return [...new Set(left)]
      .map((network) => [network, ...successorsOf(network, moving.renumbering)])
      .flatMap(proposeAdditions)
      .reduce((edited, addition) => tryAddition(edited, moving, path, addition), files);
  }, start);
}

/** Lines for the end of a section. */
interface Addition {
  readonly title: string;
  readonly entries: readonly string[];
}

/** The set counts only on the way in. The built-in rule for the way out comes right after the cluster's own. */
function proposeAdditions(networks: readonly string[]): readonly Addition[] {
  return [
    { title: "[IPSET management]", entries: networks },
    {
      title: "[RULES]",
      entries: [`OUT ACCEPT -dest ${networks.join(",")} -p tcp -dport ${MANAGEMENT_PORTS}`],
    },
  ];
}

/** An addition is kept if, after rereading, fewer addresses are left behind. */
function tryAddition(
  files: EditableRuleFiles,
  moving: Moving,
  path: string,
  addition: Addition,
): EditableRuleFiles {
  const count = (each: EditableRuleFiles): number =>
    findOpenPins(each, moving, readersOf(files, path)).flatMap(({ open }) => open).length;
  const next = withLines(files, path, append(linesOf(files, path), addition));
  return next !== null && count(next) < count(files) ? next : files;
}

function append(lines: readonly string[], { title, entries }: Addition): readonly string[] {
  const end = lines[0]?.endsWith("\r") ? "\r" : "";
  const plain = lines.map((line) => line.replace(/#.*/, "").trim());
  const start = plain.findLastIndex((line) => line.toLowerCase() === title.toLowerCase());
  const next = start < 0 ? -1 : plain.findIndex((line, at) => at > start && line.startsWith("["));
  const head = lines.slice(0, next < 0 ? undefined : next);
  const added =
    start < 0
      ? ["", title, ...entries]
      : entries.filter((entry) => !plain.slice(start, head.length).includes(entry));
  const last = head.findLastIndex((line) => line.trim() !== "");
  return lines.toSpliced(last + 1, 0, ...added.map((line) => line + end));
}

/** The hosts that leave the network which their firewall has looked up at its start, while no other rule allows for that. */
export function findMovedNodes({ before, after }: NetworkEnds): readonly HostId[] {
  const sourcesOn = (host: HostId): readonly string[] =>
    (before.configurations.get(host)?.rules ?? [])
      .filter(({ text }) => text.includes(HOST_WORD.network))
      .map(({ source }) => formatSource(source));
  const nodes = findRuledHosts(before).filter((host) => sourcesOn(host).length > 0);
  const moving = { network: before, renumbering: findAllMoves(before.snapshot, after.snapshot) };
  // Of a node with several networks, it is not known which one that is.
  return findOpenPins(before, moving, nodes)
    .filter(({ rule }) => !rule.text.includes("-m unread "))
    .filter((pin) => isLeftByItsHost(pin) && sourcesOn(pin.host).includes(formatSource(pin.rule.source)))
    .map(({ host }) => host);
}

function isLeftByItsHost({ host, open }: RulePin): boolean {
  return open.some((move) => move.host === host && move.to !== null);
}
