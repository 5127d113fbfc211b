import { type Evaluated, needsFullKernel } from "./campaign.js";
import { hasKnownOrder } from "./case.js";

/** The counts of a campaign, and whether it passes: no violation, and a plan for nine of ten safe changes. */
export function summarise(all: readonly Evaluated[]): {
  readonly text: string;
  readonly hasEnoughPlans: boolean;
} {
  const executed = all.filter(({ isExecuted }) => isExecuted);
  const isFull = ({ change }: Evaluated): boolean => needsFullKernel(change);
  const of = (safety: string): readonly Evaluated[] => all.filter(({ change }) => change.safety === safety);
  const planned = (list: readonly Evaluated[]): number =>
    list.filter(({ answer }) => answer === "proved").length;
  const share = (list: readonly Evaluated[]): string => `${planned(list)} of ${list.length}`;
  const safe = all.filter(({ change }) => hasKnownOrder(change));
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
  ];
  return { text: `${lines.join("\n")}\n`, hasEnoughPlans: planned(safe) >= 0.9 * safe.length };
}

function tally(names: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const name of [...names].sort()) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].map(([name, count]) => `${String(count).padStart(6)}  ${name}`);
}
