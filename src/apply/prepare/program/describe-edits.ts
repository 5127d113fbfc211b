import { filesOf, type HostStep, textOf } from "#apply/engine/index.js";
import { describeHostDifference, diffHosts, type HostId } from "#model/index.js";
import { familyOf, replaceIps } from "#model/ip/index.js";
import { wordOfLink } from "#simulate/boot/index.js";
import type { ReadyPlan } from "./ready-plan.js";

/** MAC addresses, and the UUIDs of NetworkManager's profiles. */
const IDENTIFIERS = /\b(?:[\da-f]{2}(?::[\da-f]{2}){5}|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})\b/gi;

/**
 * What a run changes in a host's network and in its files, as lines that are equal for hosts with the same change. So they leave out the
 * host's own name and addresses, but not the lengths of its prefixes. A file whose old text is not known counts as new.
 *
 * @param oldTexts by their digests.
 */
export function describeEdits(
  { states }: Pick<ReadyPlan, "states">,
  host: HostId,
  steps: readonly HostStep[],
  oldTexts: ReadonlyMap<string, string>,
): readonly string[] {
  const [before, after] = [states[0], states.at(-1)].map((state) => state?.hosts.get(host));
  const stacks = [before, before?.ipv6, after, after?.ipv6];
  const own = new Set(stacks.flatMap((stack) => stack?.addresses.map(({ ip }) => ip) ?? []));
  const generalize = (line: string): string =>
    replaceIps(line.replace(IDENTIFIERS, "ID"), (ip) =>
      own.has(ip) ? familyOf(ip).unspecified : ip,
    ).replace(wordOfLink(host), "HOST");
  const ofNetwork = before && after ? diffHosts(before, after).map(describeHostDifference) : [];
  const ofFiles = steps.flatMap(filesOf).flatMap((file) => {
    const lines = listChangedLines(oldTexts.get(file.before ?? "") ?? "", textOf(file) ?? "");
    return [file.path, ...lines.map((line) => `${file.path} ${line}`)];
  });
  return [...ofNetwork, ...ofFiles].map(generalize).toSorted();
}

/** Each line that the texts do not have equally often, with the difference. */
function listChangedLines(old: string, next: string): readonly string[] {
  const counts = new Map<string, number>();
  const count = (text: string, step: number): void => {
    for (const line of text.split("\n").map((each) => each.trim()))
      counts.set(line, (counts.get(line) ?? 0) + step);
  };
  count(old, -1);
  count(next, 1);
  return [...counts].flatMap(([line, more]) => (more === 0 || line === "" ? [] : `${more} ${line}`));
}
