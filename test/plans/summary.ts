import { type Evaluated, needsFullKernel } from "./campaign.js";
import { hasKnownOrder } from "./case.js";

/** The counts of a campaign, and whether it passes: no violation, and a plan for nine of ten safe changes and harmless edits. */
export function summarise(all: readonly Evaluated[]): {
  readonly text: string;
  readonly shortfalls: readonly string[];
} {
  const executed = all.filter(({ isExecuted }) => isExecuted);
  const isFull = ({ change }: Evaluated): boolean => needsFullKernel(change);
  const of = (safety: string): readonly Evaluated[] => all.filter(({ change }) => change.safety === safety);
  const planned = (list: readonly Evaluated[]): number =>
    list.filter(({ answer }) => answer === "proved").length;
  const share = (list: readonly Evaluated[]): string => `${planned(list)} of ${list.length}`;
  const edits = all.filter(({ change }) => change.before.surroundings !== undefined);
  const safe = all.filter((each) => hasKnownOrder(each.change) && !edits.includes(each));
  const harmless = edits.filter(({ change }) => hasKnownOrder(change));
  const unplanned = safe.filter(({ answer }) => answer !== "proved");
  const kinds = all.flatMap(({ violations }) => violations.map(({ kind }) => kind));
  const lines = [
    `Executed plans: ${executed.length}, ${executed.filter(isFull).length} of them with bonds or VLANs (${all.length} changes tried).`,
    `From change files: ${executed.filter(({ change }) => change.entries !== undefined).length}.`,
    `Plans with a violation: ${all.filter(({ violations }) => violations.length > 0).length}.`,
    ...tally(kinds),
    `Safe changes that got a plan: ${share(safe)}; with bonds or VLANs ${share(safe.filter(isFull))}.`,
    ...tally(
      unplanned.map(
        (each) => `${each.change.kind}${isFull(each) ? " (bonds or VLANs)" : ""}: ${each.answer}`,
      ),
    ),
    `Changes that may need a gap, and got a plan: ${share(of("disruptive"))}.`,
    `Unsafe changes without a plan: ${of("unsafe").length - planned(of("unsafe"))} of ${of("unsafe").length}.`,
    ...tally(
      of("unsafe")
        .filter(({ answer }) => answer === "proved")
        .map(({ change }) => `${change.kind}: proved`),
    ),
    ...describeEdits(edits),
  ];
  const shortfalls = [
    ...(planned(safe) < 0.9 * safe.length ? ["Fewer than 9 of 10 safe changes got a plan."] : []),
    ...(provedOf(harmless).length < 0.9 * harmless.length
      ? ["Fewer than 9 of 10 harmless edits were proved."]
      : []),
  ];
  return { text: `${lines.join("\n")}\n`, shortfalls };
}

function describeEdits(edits: readonly Evaluated[]): readonly string[] {
  if (edits.length === 0) return [];
  const harmless = edits.filter(({ change }) => hasKnownOrder(change));
  const risky = edits.filter(({ change }) => !hasKnownOrder(change));
  const inPart = harmless.filter(({ isInPart }) => isInPart);
  const outcomeOf = ({ answer, isExecuted, isInPart, affectsPackets }: Evaluated): string =>
    isExecuted
      ? `${answer}${isInPart ? " in part" : ""}, ${affectsPackets ? "some" : "no"} packets affected`
      : answer;
  return [
    `Harmless edits proved: ${provedOf(harmless).length} of ${harmless.length}, ${inPart.length} of them in part.`,
    ...tally(
      harmless
        .filter(({ isExecuted, isInPart }) => !isExecuted || isInPart)
        .map((each) => `${each.change.kind}: ${outcomeOf(each)}`),
    ),
    `Risky edits proved: ${provedOf(risky).length} of ${risky.length}.`,
    ...tally(risky.map(outcomeOf)),
    `Edits that lost a machine which a file names: ${edits.filter(({ lostMounts = 0 }) => lostMounts > 0).length}.`,
  ];
}

/** An edit of a comment leaves nothing to do, which counts too. */
function provedOf(edits: readonly Evaluated[]): readonly Evaluated[] {
  return edits.filter(({ isExecuted }) => isExecuted);
}

function tally(names: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const name of [...names].sort()) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].map(([name, count]) => `${String(count).padStart(6)}  ${name}`);
}
