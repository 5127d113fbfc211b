import { parseAddressRange } from "#formats/netfilter/index.js";
import type { HostId } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { holds, type MovedAddresses, successorsOf } from "./moves.js";
import { findPins, type RulePin } from "./pins.js";
import { type EditableRuleFiles, linesOf, type RuleSyntax, readersOf, withLines } from "./rule-files.js";
import { rewrite, widenLine } from "./widen-line.js";
import { withRulesOf } from "./with-rules.js";

/** The current network, and how its addresses change. */
export interface Moving {
  readonly network: Network;
  readonly renumbering: MovedAddresses;
}

/** Adds the new addresses next to the old ones in every rule that can contain both. */
export function widenPins(files: EditableRuleFiles, moving: Moving): EditableRuleFiles {
  const successors = (word: string): readonly string[] => successorsOf(word, moving.renumbering);
  const shared = [...files.files.keys()].filter((path) => path.endsWith("cluster.fw"));
  return editLines(files, moving, (path, configFormat) => {
    if (configFormat === "firewalld") return (lines, index) => lines.slice(index, index + 1);
    const defined = [...shared, path]
      .flatMap((each) => linesOf(files, each))
      .map((line) => /^([a-z][\w-]*)\s+([\da-f]+[.:][\da-f:./]+)/.exec(line.toLowerCase()));
    const aliases = new Map(defined.map((found) => [found?.[1] ?? "", found?.[2] ?? ""]));
    return (lines, index) => widenLine(configFormat, { lines, index, successors, aliases });
  });
}

/** Replaces the old address with the new one in the remaining rules, such as a NAT target, if no host stays behind. */
export function replacePins(files: EditableRuleFiles, moving: Moving): EditableRuleFiles {
  const { renumbering } = moving;
  const replace = (word: string): string => {
    const [span, [next = word, other]] = [
      parseAddressRange(word, word.includes(":") ? IPV6 : IPV4),
      successorsOf(word, renumbering),
    ];
    const isSame = other === undefined && word.includes("/") === next.includes("/");
    return span !== null && isSame && !renumbering.held.some((ip) => holds(span, ip)) ? next : word;
  };
  return editLines(files, moving, () => (lines, index) => [rewrite(lines[index] ?? "", replace)]);
}

/** The rules of these files that do not name a new address. */
export function findOpenPins(
  { configurations }: Pick<EditableRuleFiles, "configurations">,
  { network, renumbering }: Moving,
  ids: readonly HostId[],
): readonly RulePin[] {
  if (renumbering.moves.length === 0) return [];
  const { hosts } = withRulesOf(network, configurations, ids).snapshot;
  return ids
    .flatMap((id) => hosts.get(id) ?? [])
    .flatMap((host) => findPins(host, renumbering))
    .filter(({ open }) => open.length > 0);
}

type Propose = (lines: readonly string[], index: number) => readonly string[];

function editLines(
  start: EditableRuleFiles,
  moving: Moving,
  proposeFor: (path: string, configFormat: RuleSyntax) => Propose,
): EditableRuleFiles {
  return [...start.files].reduce(
    (files, [path, { dialect }]) => editFile(files, moving, path, proposeFor(path, dialect)),
    start,
  );
}

/** A proposal is kept if, after rereading, fewer addresses are left behind and no rule is less well understood. */
function editFile(
  start: EditableRuleFiles,
  moving: Moving,
  path: string,
  propose: Propose,
): EditableRuleFiles {
  const hosts = readersOf(start, path);
  const count = (files: EditableRuleFiles): number =>
    findOpenPins(files, moving, hosts).flatMap(({ open }) => open).length;
  let [files, left, lines] = [start, count(start), linesOf(start, path)];
  for (let index = lines.length - 1; index >= 0 && left > 0; index -= 1) {
    const proposed = propose(lines, index);
    if (proposed.join("\n") === lines[index] || UNDOES.test(lines[index] ?? "")) continue;
    const next = withLines(files, path, withUndoing(lines, index, propose).toSpliced(index, 1, ...proposed));
    if (
      next === null ||
      countUnread(next, moving, hosts) > countUnread(files, moving, hosts) ||
      count(next) >= left
    )
      continue;
    [files, left, lines] = [next, count(next), linesOf(next, path)];
  }
  return files;
}

const UNDOES = /^(?!.* -[AI] ).*tables .*-D /;

/** The command that deletes a rule must still match that rule. */
function withUndoing(lines: readonly string[], index: number, propose: Propose): readonly string[] {
  const ruleOf = (line = ""): string | undefined =>
    / -[AID] (\S+)(?: \d+)? ([^|;>]+)/
      .exec(line.replace(" 2>", " >"))
      ?.slice(1)
      .join(" ")
      .replace(/["\s]+/g, " ")
      .trim();
  const rule = ruleOf(lines[index]);
  return lines.map((line, at) =>
    rule !== undefined && UNDOES.test(line) && ruleOf(line) === rule ? (propose(lines, at)[0] ?? line) : line,
  );
}

function countUnread(
  { configurations }: EditableRuleFiles,
  { network }: Moving,
  ids: readonly HostId[],
): number {
  const { hosts } = withRulesOf(network, configurations, ids).snapshot;
  const rules = ids.flatMap((id) => configurations.get(id)?.rules ?? []);
  const unread = new Set(
    rules.flatMap(({ text }) => /(?:unread|UNREAD) --what .*|-[sd] ".*/.exec(text)?.[0] ?? []),
  );
  return (
    unread.size +
    ids.flatMap((id) => [hosts.get(id)?.filter ?? [], hosts.get(id)?.ipv6?.filter ?? []].flat()).length
  );
}
