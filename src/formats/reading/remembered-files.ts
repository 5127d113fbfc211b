import { cached, type HostFacts } from "#model/index.js";

/** What `make` gives for one text of a file. Without a host, nothing is kept. */
type FileMemory<T> = (host: HostFacts | undefined, path: string, text: string, make: () => T) => T;

/** Keeps one result for each file of a host until its text changes, so that an edit of one file in a directory costs only that file. */
export function rememberFiles<T>(): FileMemory<T> {
  const known = new WeakMap<HostFacts, Map<string, { readonly text: string; readonly value: T }>>();
  return (host, path, text, make) => {
    if (host === undefined) return make();
    const files = cached(known, host, () => new Map());
    const last = files.get(path);
    if (last?.text === text) return last.value;
    const value = make();
    files.set(path, { text, value });
    return value;
  };
}

/** Smaller directories are parsed again, which saves memory in a large fleet. */
export const MANY_FILES = 100;
