import type { runCommandLine } from "./run-command-line.js";

// An `import` of a built-in module loads all that it can ever export, streams and promises too.
const { readFileSync, writeFileSync } = process.getBuiltinModule("node:fs");
const { Script } = process.getBuiltinModule("node:vm");

/** The command line with all that it imports, as one function; `tools/bundle.js` writes it. */
const PROGRAM = "program.cjs";

/** V8's compiled form of it. No other Node.js and no other kind of machine may be given it. */
const CACHE = `program-${process.version}-${process.platform}-${process.arch}.cache`;

/** The command line, ready to run. */
export interface LoadedProgram {
  readonly runCommandLine: typeof runCommandLine;
  /** Stores what V8 has compiled of it until now, for later starts. */
  readonly writeCache: () => void;
}

/**
 * Loads the bundled command line from the folder of a build. To compile it takes as long as all the rest of a start, and Node.js 20
 * keeps compiled code only for a script. Where the cache is missing or V8 rejects it, the text is compiled.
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
    folder,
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
