import { join } from "node:path";
import { writeOutputFile } from "#output/terminal/index.js";
import { SHARED_FINDINGS } from "#workspace/index.js";
import { findLastFindings, findSharedFindings, type InitFindings, renderFindings } from "../init/findings.js";

/** Adds what a run changed to the findings that exist. The shared ones hold no states. `removed`: deleted copies. */
export async function updateFindings(
  folder: string,
  { digests, states }: Pick<InitFindings, "digests" | "states">,
  removed: readonly string[] = [],
): Promise<void> {
  const update = async (file: string, old: InitFindings, newStates: InitFindings["states"]) => {
    const kept = Object.entries(old.digests).filter(([path]) => !removed.includes(path));
    const text = renderFindings({
      ...old,
      digests: { ...Object.fromEntries(kept), ...digests },
      states: { ...old.states, ...newStates },
    });
    if (text !== renderFindings(old)) await writeOutputFile(file, [text], { tree: folder });
  };
  const own = findLastFindings(folder);
  if (own !== null) await update(own.file, own.findings, states);
  const shared = findSharedFindings(folder);
  if (shared !== null) await update(join(folder, SHARED_FINDINGS), shared, {});
}
