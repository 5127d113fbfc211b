import type { SequenceStep } from "./steps.js";

/**
 * Returns fewer and simpler steps that still fail. The last step is the one that failed, and stays. Each try boots a site, so the
 * likeliest cases come first, and `mayTry` ends the search.
 */
export async function shrinkSteps(
  steps: readonly SequenceStep[],
  fails: (steps: readonly SequenceStep[]) => Promise<boolean>,
  mayTry: () => boolean,
): Promise<readonly SequenceStep[]> {
  const tried = new Set([JSON.stringify(steps)]);
  let best = steps;
  let waiting = [...smaller(best)];
  for (let next = waiting.shift(); next !== undefined && mayTry(); next = waiting.shift()) {
    const key = JSON.stringify(next);
    if (tried.has(key)) continue;
    tried.add(key);
    if (!(await fails(next))) continue;
    best = next;
    waiting = [...smaller(best)];
  }
  return best;
}

function* smaller(steps: readonly SequenceStep[]): Generator<readonly SequenceStep[]> {
  const last = steps.at(-1);
  if (last === undefined) return;
  const earlier = steps.slice(0, -1);
  yield [last];
  if (last.kind === "job")
    yield [...earlier.filter((step) => step.kind === "untidy" && last.hosts.includes(step.host)), last];
  for (let size = Math.ceil(earlier.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let start = 0; start < earlier.length; start += size)
      yield [...earlier.toSpliced(start, size), last];
  for (const [index, step] of steps.entries())
    for (const simple of simpler(step)) yield steps.with(index, simple);
}

function* simpler(step: SequenceStep): Generator<SequenceStep> {
  if (step.kind !== "job") return;
  const { kill, ...calm } = step;
  if (kill !== undefined) yield calm;
  const { otherTool, ...alone } = step;
  if (otherTool !== undefined) yield alone;
  if (step.hosts.length > 1) for (const host of step.hosts) yield { ...step, hosts: [host] };
}
