import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { unpackRecording } from "../recordings/unpack.js";

/** What the real netifd did. */
export interface NetifdRecordings {
  /** The directories that have a `network` file and the kernel's state for it. */
  readonly names: readonly string[];
  /** One file of a recording, or null. */
  readonly readRecorded: (name: string, path: string) => string | null;
}

/** Call it while a test file loads. */
export function openRecordings(): NetifdRecordings {
  const folder = unpackRecording("netifd");
  return {
    names: ["netifd-24.10", "netifd-25.12"].flatMap((release) =>
      readdirSync(join(folder, release)).map((name) => `${release}/${name}`),
    ),
    readRecorded: (name, path) => {
      const file = join(folder, name, path);
      return existsSync(file) ? readFileSync(file, "utf8") : null;
    },
  };
}
