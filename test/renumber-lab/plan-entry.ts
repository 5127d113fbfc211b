import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RenumberLab } from "./renumber-lab.js";
import { expectSuccess } from "./trials.js";

/** The plan for one entry of a change file, and what `plan` printed. */
export async function planEntry(
  lab: RenumberLab,
  entry: string,
  scope = "cluster: home",
  ...options: readonly string[]
): Promise<{ readonly path: string; readonly text: string }> {
  const [change, path] = [join(lab.folder, "change.yaml"), join(lab.folder, "plan.json")];
  writeFileSync(change, `version: 1\nchanges:\n  - { ${scope}, ${entry} }\n`);
  const ends = ["--from", lab.tree("before"), "--change", change, ...options];
  const planned = await lab.pointsman("plan", "--fleet", lab.fleetFile, ...ends, "-o", path).ended;
  expectSuccess(planned);
  return { path, text: planned.stdout };
}
