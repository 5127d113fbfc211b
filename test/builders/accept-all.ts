import type { PlanResult } from "#commands/index.js";
import type { Failure, Result } from "#model/index.js";

/** The names that would waive all that can be waived. */
export function listWaivable({ objections }: PlanResult): readonly string[] {
  return objections.filter(({ isWaivable }) => isWaivable).map(({ name }) => name);
}

/** Plans as an operator who accepts every objection: once, and again with its names. */
export function acceptingAll(
  plan: (accepted: readonly string[]) => Result<PlanResult, Failure>,
): Result<PlanResult, Failure> {
  const first = plan([]);
  const names = first.ok && first.value.file === null ? listWaivable(first.value) : [];
  return names.length === 0 ? first : plan(names);
}

/** The same, but only if lost uses are all that stands in the way. It is for tests of what the plan then says. */
export function acceptingLostUses<Planned extends PlanResult | null>(
  plan: (accepted: readonly string[]) => Planned,
): Planned {
  const first = plan([]);
  return first?.outcome.kind === "refused" && first.outcome.name === "lost-use"
    ? plan(listWaivable(first))
    : first;
}

/** The words of all `--accept` options that a refusal prints. */
export function readAcceptOptions(printed: string): readonly string[] {
  const names = [...printed.matchAll(/--accept\s+([^\s`]+)/g)].flatMap(([, name]) => name ?? []);
  return [...new Set(names)].flatMap((name) => ["--accept", name]);
}

/** Runs a command as such an operator: once, and again with the options that it has printed. */
export async function runAcceptingAll<Ran extends { readonly stdout: string }>(
  run: (options: readonly string[]) => Promise<Ran>,
): Promise<Ran> {
  const first = await run([]);
  const options = readAcceptOptions(first.stdout);
  return options.length === 0 ? first : await run(options);
}
