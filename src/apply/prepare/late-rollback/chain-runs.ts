import { filesOf, type RunProgram } from "#apply/engine/index.js";
import { readRun } from "../select-run.js";
import type { RunFolder } from "../store/run-folder.js";

/** The programs of those runs after `runId` that are still in effect, oldest first. */
export function listLaterRuns(runs: readonly RunFolder[], runId: string): readonly RunProgram[] {
  return runs.flatMap((folder) => {
    const run = folder.runId > runId ? readRun(folder) : null;
    const ended = run?.ok ? run.value.summary.ended?.kind : undefined;
    return run?.ok && (ended === "done" || ended === "kept") ? run.value.program : [];
  });
}

/**
 * The runs that must be rolled back before `own`: those that its hosts have `named`, and every run that wrote over one of these in turn.
 * A host names only the runs that overlap with `own` itself, and knows nothing of other hosts. `later` is oldest first.
 */
export function chainRuns(
  own: RunProgram,
  named: readonly string[],
  later: readonly RunProgram[],
): readonly string[] {
  const chain = new Set(named);
  const written = new Set(listWritten(own));
  for (const run of later) {
    const places = listWritten(run);
    if (!chain.has(run.runId) && !places.some((place) => written.has(place))) continue;
    chain.add(run.runId);
    for (const place of places) written.add(place);
  }
  return [...chain];
}

/** A NixOS system is restored as a whole. */
function listWritten({ phases, policy }: RunProgram): readonly string[] {
  return phases
    .flatMap(({ steps }) => (policy.persist === "never" ? [] : steps))
    .flatMap((step) =>
      [
        ...filesOf(step).map(({ path }) => path),
        ...step.persist.flatMap(({ kind }) => (kind === "nixos-system" ? kind : [])),
      ].map((place) => `${step.host} ${place}`),
    );
}
