import { type MovedWord, moveAddresses } from "#formats/firewalld/index.js";
import { parseAddressRange } from "#formats/netfilter/index.js";
import type { Snapshot } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import { holds, type MovedAddresses, successorsOf } from "./moves.js";
import { type EditableRuleFiles, linesOf, withLines } from "./rule-files.js";

/** Adds the new addresses to firewalld's zones, policies and IP sets, next to the old ones. */
export function addSources(files: EditableRuleFiles, renumbering: MovedAddresses): EditableRuleFiles {
  return editFiles(files, renumbering, (word) => ({
    successors: successorsOf(word, renumbering),
    isKept: true,
  }));
}

/** Removes the old ones that no host needs in the target. */
export function removeSources(
  files: EditableRuleFiles,
  renumbering: MovedAddresses,
  target: Snapshot,
): EditableRuleFiles {
  return editFiles(files, renumbering, (word) => {
    const successors = successorsOf(word, renumbering);
    return { successors, isKept: isNeeded(word, successors, target) };
  });
}

/** A network that only some hosts leave may be meant for machines that the fleet does not list. A router is in both, and needs only one. */
function isNeeded(word: string, [next, other]: readonly string[], { hosts }: Snapshot): boolean {
  if (next === undefined || other !== undefined || word.includes("/") !== next.includes("/")) return true;
  const [old, young] = [word, next].map((each) => parseAddressRange(each, each.includes(":") ? IPV6 : IPV4));
  return [...hosts.values()].some(({ addresses, ipv6 }) => {
    const isIn = (span: typeof old): boolean =>
      span != null && [...addresses, ...(ipv6?.addresses ?? [])].some(({ ip }) => holds(span, ip));
    return isIn(old) && !isIn(young);
  });
}

function editFiles(
  start: EditableRuleFiles,
  { moves }: MovedAddresses,
  move: (word: string) => MovedWord,
): EditableRuleFiles {
  if (moves.length === 0) return start;
  return [...start.files].reduce((files, [path, { dialect }]) => {
    if (dialect !== "firewalld") return files;
    const text = linesOf(files, path).join("\n");
    const edited = moveAddresses(text, move);
    return edited === text ? files : (withLines(files, path, edited.split("\n")) ?? files);
  }, start);
}
