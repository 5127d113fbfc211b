import { existsSync, lstatSync, readlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Failure, tryRead } from "#model/index.js";
import { say } from "./messages.js";

/** Of a missing file below `root`: the failure where it, or a folder on the way to it, is a symbolic link that leads nowhere. */
export function findDanglingLink(root: string, file: string): Failure | null {
  for (let part = file; part !== dirname(part); part = dirname(part)) {
    const path = join(root, part);
    if (existsSync(path)) return null;
    const target = targetOf(path);
    if (target !== null) return say.danglingLink(path, target);
  }
  return null;
}

function targetOf(path: string): string | null {
  // It fails if a file stands in the place of a folder above it.
  return tryRead(() =>
    lstatSync(path, { throwIfNoEntry: false }) === undefined ? null : readlinkSync(path),
  );
}

/** Whether a link that leads nowhere is what tools leave behind: the lock of an editor, or the `result` of a build that nix has removed. */
export function isLeftBehind(path: string): boolean {
  return /(?:^|\/)(?:\.[^./]|result(?:-[\w-]+)?$)/.test(path);
}
