import { readdirSync, readFileSync, unlinkSync } from "node:fs";
import { join } from "node:path";
import { createFile, makeFolder, replaceFile, unlessMissing } from "./durable-files.js";
import { isRunning, ownIdentity, type ProcessIdentity } from "./process-identity.js";

/** Who holds a lock, and for which run. */
export interface LockHolder extends ProcessIdentity {
  readonly run: string;
  /** The user and machine. Locks of 0.3.0 lack it. */
  readonly by?: string;
}

/** A lock that is held until `release`, or until the process ends. */
export interface HeldLock {
  /** Idempotent; never throws. */
  readonly release: () => void;
}

/** The result of trying to take a lock. `unreadable`: a lock file cannot be parsed. */
export type LockAnswer =
  | { readonly kind: "held"; readonly lock: HeldLock }
  | {
      readonly kind: "taken";
      readonly holder: LockHolder;
      readonly isSeenRunning: boolean;
      readonly file: string;
    }
  | { readonly kind: "unreadable"; readonly file: string };

const NAME = /^lock\.(\d+)$/;
const FREE = "free\n";

/** How many files of earlier holders are kept: a directory listing may miss all files that are created or removed during it. */
const KEPT = 16;

/** A round of `takeLock` is only lost to a process that took or released the lock meanwhile, which does not happen this often in a row. */
const MAX_ROUNDS = 100;

/**
 * Takes a directory's lock for a run. The lock is a series of files `lock.1`, `lock.2`, ...: the highest-numbered one names the holder
 * and is never removed. To take a lock that is free or whose holder has exited, a process creates the next number with link(2), which
 * only one can do. A process so slow that higher numbers were created and lower ones removed meanwhile sees the higher one and gives
 * up. So a lock is never taken from a live process, and a dead one never blocks it.
 */
export function takeLock(folder: string, run: string, by?: string): LockAnswer {
  makeFolder(folder);
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const highest = highestOf(folder);
    const holder = highest === 0 ? null : readHolder(folder, highest);
    if (holder === "gone") continue;
    if (holder === "unreadable") return { kind: "unreadable", file: fileOf(folder, highest) };
    const running = holder === null ? "no" : isRunning(holder);
    if (holder !== null && running !== "no")
      return { kind: "taken", holder, isSeenRunning: running === "yes", file: fileOf(folder, highest) };
    const lock = takeNumber(folder, highest + 1, { ...ownIdentity(), run, ...(by && { by }) });
    if (lock !== null) return { kind: "held", lock };
  }
  throw new Error(`the lock in ${folder} changed owner ${MAX_ROUNDS} times in a row`);
}

/** The current holder of a directory's lock; null if it is free or the holder has exited. */
export function lockHolder(folder: string): LockHolder | null {
  const highest = highestOf(folder);
  const holder = highest === 0 ? null : readHolder(folder, highest);
  if (holder === null || typeof holder === "string") return null;
  return isRunning(holder) === "no" ? null : holder;
}

function takeNumber(folder: string, number: number, holder: LockHolder): HeldLock | null {
  if (!createFile(fileOf(folder, number), `${JSON.stringify(holder)}\n`)) return null;
  if (highestOf(folder) !== number) {
    removeQuietly(fileOf(folder, number));
    return null;
  }
  for (const lower of numbersOf(folder)) if (lower < number - KEPT) removeQuietly(fileOf(folder, lower));
  let isHeld = true;
  const release = (): void => {
    if (isHeld) freeQuietly(fileOf(folder, number));
    isHeld = false;
  };
  return { release };
}

/** If the write fails, as on a full disk, the lock is freed when this process exits. */
function freeQuietly(path: string): void {
  try {
    replaceFile(path, FREE);
  } catch {
    // The run's outcome must still be reported.
  }
}

function fileOf(folder: string, number: number): string {
  return join(folder, `lock.${number}`);
}

function numbersOf(folder: string): readonly number[] {
  return readdirSync(folder).flatMap((name) => {
    const [, digits] = NAME.exec(name) ?? [];
    return digits === undefined ? [] : [Number(digits)];
  });
}

function highestOf(folder: string): number {
  return unlessMissing(() => Math.max(0, ...numbersOf(folder))) ?? 0;
}

/** null: the lock is free. */
function readHolder(folder: string, number: number): LockHolder | "gone" | "unreadable" | null {
  const text = unlessMissing(() => readFileSync(fileOf(folder, number), "utf8"));
  if (text === null) return "gone";
  return text === FREE ? null : parseHolder(text);
}

function parseHolder(text: string): LockHolder | "unreadable" {
  try {
    const value: unknown = JSON.parse(text);
    return isHolder(value) ? value : "unreadable";
  } catch {
    return "unreadable";
  }
}

const TEXTS = ["machine", "bootId", "pidNamespace", "startTime", "run"];

function isHolder(value: unknown): value is LockHolder {
  if (typeof value !== "object" || value === null) return false;
  const fields = new Map(Object.entries(value));
  return TEXTS.every((key) => typeof fields.get(key) === "string") && Number.isInteger(fields.get("pid"));
}

function removeQuietly(path: string): void {
  unlessMissing(() => unlinkSync(path));
}
