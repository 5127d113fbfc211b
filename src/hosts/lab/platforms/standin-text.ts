import { readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";

/** The contents of a file in this package's `standin/` directory. */
export function standinText(path: string): string {
  return readFileSync(packagePath(`standin/${path}`), "utf8");
}
