import { chmodSync, constants, fchmodSync, fchownSync, fstatSync, realpathSync, statSync } from "node:fs";
import { dirname, sep } from "node:path";
import { tryRead } from "#model/index.js";
import { resolveInside } from "./resolve-inside.js";

/** Who may use a file. A `uid` of -1 leaves the owner as it is; chown(2). */
export interface Access {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

const GROUP = 0o070;
const OTHERS = 0o007;
const SEARCH = 0o111;

/**
 * The access for a copy. It belongs to whoever makes it, who may also edit it. A closed directory protects the source too, so its limits
 * go to the copy, unless the copy is in that directory as well.
 */
export function accessOfCopy(source: string, copy: string): Access {
  const real = realpathSync(source);
  const { mode, gid } = statSync(real);
  let allowed = mode | 0o600;
  for (
    let folder = dirname(real);
    folder !== sep && !copy.startsWith(folder + sep);
    folder = dirname(folder)
  ) {
    const stats = statSync(folder);
    if ((stats.mode & SEARCH & OTHERS) !== 0) continue;
    const admitsGroup = (stats.mode & SEARCH & GROUP) !== 0 && stats.gid === gid;
    allowed &= admitsGroup ? ~OTHERS : ~(GROUP | OTHERS);
  }
  return { mode: allowed, uid: -1, gid };
}

/** Whether some who can enter `home` cannot read a file. */
export function isPrivateSource(path: string, home: string): boolean {
  return (accessOfCopy(path, realpathSync(home) + sep).mode & constants.S_IROTH) === 0;
}

/** Whether any of these files exists and is closed to other users. What is made from them must be closed too. */
export function isAnyPrivate(paths: readonly string[]): boolean {
  return paths.some((path) => {
    const mode = tryRead(() => statSync(path).mode);
    return mode !== null && (mode & constants.S_IROTH) === 0;
  });
}

/** Leaves a file of a tree to its owner, if it exists. Someone else's file stays as it is. */
export function closeToOthers(path: string, tree: string): void {
  succeeds(() => {
    const target = resolveInside(tree, path);
    chmodSync(target, statSync(target).mode & ~(GROUP | OTHERS));
  });
}

/** Only root can give a file away. If its group cannot be kept either, the new group gets no more than everybody had. */
export function grantAccess(file: number, { mode, uid, gid }: Access): void {
  if (!succeeds(() => fchownSync(file, uid, gid))) succeeds(() => fchownSync(file, -1, gid));
  const ofGroup = fstatSync(file).gid === gid ? mode & GROUP : mode & ((mode & OTHERS) << 3);
  // Some file systems have no modes. The file was created private, so a failure opens it to nobody.
  succeeds(() => fchmodSync(file, (mode & 0o707) | ofGroup));
}

function succeeds(change: () => void): boolean {
  try {
    change();
    return true;
  } catch {
    return false;
  }
}
