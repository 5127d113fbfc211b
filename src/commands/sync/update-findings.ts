import { join } from "node:path";
import { writeOutputFile } from "#output/terminal/index.js";
import {
  findLastFindings,
  findSharedFindings,
  type InitFindings,
  renderFindings,
  SHARED_FINDINGS,
} from "../init/findings.js";

/** Adds what a run changed to the findings that exist. The shared ones hold no states. */
export async function updateFindings(
  folder: string,
  { digests, states }: Pick<InitFindings, "digests" | "states">,
): Promise<void> {
  const update = async (file: string, old: InitFindings, newStates: InitFindings["states"]) => {
    const text = renderFindings({
      ...old,
      digests: { ...old.digests, ...digests },
      states: { ...old.states, ...newStates },
    });
    if (text !== renderFindings(old)) await writeOutputFile(file, [text]);
  };
  const own = findLastFindings(folder);
  if (own !== null) await update(own.file, own.findings, states);
  const shared = findSharedFindings(folder);
  if (shared !== null) await update(join(folder, SHARED_FINDINGS), shared, {});
}
