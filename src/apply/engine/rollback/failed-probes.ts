import { type Cell, nameOfCell } from "#model/probes/index.js";
import { note, type RunContext } from "../rounds/context.js";

/**
 * Notes the probes that have failed the run, as far as they passed before it. Most probes are repeated after a rollback anyway, but those
 * of peers and of names belong only to the gates of the phases.
 */
export async function noteFailedProbes(run: RunContext): Promise<void> {
  const passed = new Set(run.program.passedBefore);
  const probes = run.lastFailed.cells.map(nameOfCell).filter((name) => passed.has(name));
  if (probes.length > 0)
    await note(run, "probes-failed", probes.join(", "), { kind: "probes-failed", probes });
}

/** Those probes, which must pass again before the hosts count as restored. */
export function listFailedProbes({ program, ports }: RunContext): readonly Cell[] {
  const failed = new Set(
    ports.journal
      .entries()
      .flatMap((entry) =>
        entry.kind === "note" && entry.data?.kind === "probes-failed" ? entry.data.probes : [],
      ),
  );
  const cells = program.phases
    .flatMap(({ expected }) => expected)
    .filter((cell) => cell.expected === "delivered" && failed.has(nameOfCell(cell)));
  return [...new Map(cells.map((cell) => [nameOfCell(cell), cell])).values()];
}
