import type { runCommandLine } from "./run-command-line.js";

// An `import` of a built-in module eagerly loads all its exports, including streams and promises.
const { readFileSync, writeFileSync } = process.getBuiltinModule("node:fs");
const { Script } = process.getBuiltinModule("node:vm");

/** The command line with all that it imports, as one function; `tools/bundle.js` writes it. */
const PROGRAM = "program.cjs";

/** V8's code cache for the bundle. It must not be used with another Node.js version or platform. */
const CACHE = `program-${process.version}-${process.platform}-${process.arch}.cache`;

/** The command line, ready to run. */
export interface LoadedProgram {
  readonly runCommandLine: typeof runCommandLine;
  /** Stores the code that V8 has compiled so far, for later starts. */
  readonly writeCache: () => void;
}

/**
 * Loads the bundled command line from a build directory. Compiling it takes as long as the rest of start-up, and Node.js's own cache
 * lacks the functions that V8 compiles on first use. If the cache is missing or V8 rejects it, the source is compiled.
 */
export function loadProgram(folder: URL): LoadedProgram {
  const file = new URL(PROGRAM, folder);
  const cache = new URL(CACHE, folder);
  const script = new Script(readFileSync(file, "latin1"), {
    filename: file.href,
    cachedData: readCache(cache),
  });
  const exported: Pick<LoadedProgram, "runCommandLine"> = script.runInThisContext()(
    {},
    process.getBuiltinModule,
    file.href,
  );
  return { ...exported, writeCache: () => writeFileSync(cache, script.createCachedData()) };
}

function readCache(file: URL): Buffer | undefined {
  try {
    return readFileSync(file);
  } catch {
    return undefined;
  }
}
