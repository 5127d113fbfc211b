import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { stripTypes } from "./strip-types.js";

const SOURCE = new URL("../src/", import.meta.url);

/** The code that people write. Builds and packages keep their imports. */
const WRITTEN = ["src", "test", "tools", "bench"].map((name) => new URL(`../${name}/`, import.meta.url).href);

/** vitest adds a query to import a file again. */
const TYPESCRIPT = /[.]ts(?:$|[?])/;

let usesBuild = false;

/** @param {{ readonly usesBuild: boolean }} [options] `usesBuild`: `#model/index.js` stays in dist/, for benchmarks. */
export function initialize(options) {
  usesBuild = options?.usesBuild ?? false;
}

/**
 * Finds `x.ts` for `./x.js`, and src/model/index.ts for `#model/index.js`.
 *
 * @type {import("node:module").ResolveHook}
 */
export function resolve(specifier, context, next) {
  const { parentURL = "" } = context;
  const isWritten = WRITTEN.some((folder) => parentURL.startsWith(folder));
  const isSource = specifier.startsWith("#") && !usesBuild;
  if (!isWritten || !(isSource || /^[.].*[.]js$/.test(specifier))) return next(specifier, context);
  const path = specifier.replace(/js$/, "ts");
  const url = isSource ? new URL(path.slice(1), SOURCE) : new URL(path, parentURL);
  return existsSync(url) ? { url: url.href, shortCircuit: true } : next(specifier, context);
}

/**
 * Removes the types, which Node.js 20 cannot do by itself.
 *
 * @type {import("node:module").LoadHook}
 */
export function load(url, context, next) {
  if (!TYPESCRIPT.test(url)) return next(url, context);
  const file = fileURLToPath(url);
  const { code, map } = stripTypes(file, readFileSync(file, "utf8"), { sourcemap: true });
  const encoded = Buffer.from(JSON.stringify({ ...map, sourcesContent: undefined })).toString("base64");
  const source = `${code}\n//# sourceMappingURL=data:application/json;base64,${encoded}`;
  return { format: "module", source, shortCircuit: true };
}
