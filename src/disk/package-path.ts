import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

/** The absolute path of a file that ships with Pointsman, such as `host/0-start.sh`. */
export function packagePath(path: string): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  // This code runs from src/, from dist/ and inside the bundles, which lie at different depths.
  while (!existsSync(join(folder, "package.json")) && folder !== dirname(folder)) folder = dirname(folder);
  return join(folder, path);
}
