import { readFileSync, writeFileSync } from "node:fs";
import { importTypeScript } from "../../tools/typescript.js";

const INOTIFY = "/proc/sys/fs/inotify/max_user_instances";

/** Runs before all tests on hosts. On a new machine this takes minutes, which would count against the first test that boots. */
export async function setup() {
  const { ensureRoot } = await importTypeScript("src/hosts/lab/root/index.ts");
  await ensureRoot("ifupdown");
  // A lab raises this only for its own hosts, and lowers it again while those of other files still run.
  const before = readFileSync(INOTIFY, "utf8");
  if (Number(before) >= 1024) return undefined;
  writeFileSync(INOTIFY, "1024");
  return () => writeFileSync(INOTIFY, before);
}
