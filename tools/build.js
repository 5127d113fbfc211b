import { createHash } from "node:crypto";
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { installNodePackages } from "./install.js";
import { ROOT, run } from "./spawn.js";

const DIST = join(ROOT, "dist");
const STAMP = ".stamp";
const BUILD_TOOLS = ["build.js", "bundle.js", "bundle-types.js", "bundled-libraries.js"];

/** Exists during a build, and identifies the building process. */
const LOCK = join(ROOT, "dist-build.lock");
const LONGEST_BUILD_MS = 300_000;

/**
 * Compiles src/ into dist/ unless dist/ was built from exactly these sources, and exits on failure. Concurrent callers wait for a
 * running build, so dist/ is replaced once, before anything in it is run. Type checking is left to `check:types`.
 */
export function build() {
  const stamp = hashOfSources();
  if (readStamp() === stamp) return;
  takeLock();
  process.once("exit", () => rmSync(LOCK, { force: true }));
  if (readStamp() !== stamp) compile(stamp);
  rmSync(LOCK, { force: true });
}

function takeLock() {
  for (;;) {
    try {
      writeFileSync(LOCK, String(process.pid), { flag: "wx" });
      return;
    } catch (error) {
      if (!(error instanceof Error && "code" in error && error.code === "EEXIST")) throw error;
    }
    if (isAbandoned()) rmSync(LOCK, { force: true });
    else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  }
}

/** Whether the process that made the lock is gone, as after `kill -9`. */
function isAbandoned() {
  try {
    const owner = Number(readFileSync(LOCK, "utf8"));
    // Killed before it could write its PID.
    if (owner === 0) return Date.now() - statSync(LOCK).mtimeMs > LONGEST_BUILD_MS;
    process.kill(owner, 0);
    return false;
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "ESRCH";
  }
}

/** @param {string} stamp */
function compile(stamp) {
  process.stderr.write("Building dist/ from src/.\n");
  const fresh = mkdtempSync(join(ROOT, "dist-"));
  try {
    const tsc = join(ROOT, "node_modules", "typescript", "bin", "tsc");
    const emit = ["-p", "tsconfig.build.json", "--noCheck", "--outDir", fresh];
    const code =
      run(process.execPath, [tsc, ...emit]) ||
      run(process.execPath, [join(ROOT, "tools", "bundle-types.js"), fresh]) ||
      run(process.execPath, [join(ROOT, "tools", "bundle.js"), fresh]);
    if (code !== 0) process.exitCode = code;
    else {
      writeFileSync(join(fresh, STAMP), stamp);
      // A temporary directory is private to its owner, but a service runs the program as another user.
      chmodSync(fresh, 0o755);
      rmSync(DIST, { recursive: true, force: true });
      renameSync(fresh, DIST);
    }
  } finally {
    rmSync(fresh, { recursive: true, force: true });
  }
  if (process.exitCode !== undefined) process.exit();
}

/** @returns {string | null} */
function readStamp() {
  const file = join(DIST, STAMP);
  return existsSync(file) ? readFileSync(file, "utf8") : null;
}

function listSources() {
  return readdirSync(join(ROOT, "src"), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts") && !path.endsWith(".test.ts"))
    .sort();
}

function hashOfSources() {
  const hash = createHash("sha256");
  for (const path of [
    "package.json",
    "package-lock.json",
    "tsconfig.json",
    "tsconfig.build.json",
    ...BUILD_TOOLS.map((name) => join("tools", name)),
    ...listSources().map((name) => join("src", name)),
  ]) {
    hash
      .update(`${path}\0`)
      .update(readFileSync(join(ROOT, path)))
      .update("\0");
  }
  return hash.digest("hex");
}

if (process.argv[1] === import.meta.filename) {
  installNodePackages();
  build();
}
