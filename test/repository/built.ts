import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { ROOT } from "./root.js";

let isBuilt = false;

/** Builds dist/ if it is missing or older than src/; throws with the compiler's output on failure. */
export function buildPointsman(): void {
  if (isBuilt) return;
  const done = spawnSync(process.execPath, [join(ROOT, "tools", "build.js")], { encoding: "utf8" });
  if (done.status !== 0) throw new Error(`The build failed:\n${done.stdout}${done.stderr}`);
  isBuilt = true;
}
