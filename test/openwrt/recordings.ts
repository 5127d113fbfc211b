import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Recordings of the real netifd. They are not in the checkout, but may be next to it. */
const FOLDER = join(import.meta.dirname, "../../../shared/field/openwrt-recorded");

/** Lists the directories that have a `network` file and the kernel's state for it. If there are none, prints that `test` is left out. */
export function listRecordings(test: string): readonly string[] {
  if (existsSync(FOLDER))
    return ["netifd-24.10", "netifd-25.12"].flatMap((release) =>
      readdirSync(join(FOLDER, release)).map((name) => `${release}/${name}`),
    );
  process.stdout.write(`Left out: ${test}, which needs the recordings in ${FOLDER}.\n`);
  return [];
}

/** One file of a recording, or null. */
export function readRecorded(name: string, path: string): string | null {
  const file = join(FOLDER, name, path);
  return existsSync(file) ? readFileSync(file, "utf8") : null;
}
