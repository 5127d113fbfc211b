import { existsSync } from "node:fs";
import { registerHooks } from "node:module";

const SOURCE = new URL("../src/", import.meta.url);

/** The code that people write. Builds and packages keep their imports. */
const WRITTEN = ["src", "test", "tools", "bench"].map((name) => new URL(`../${name}/`, import.meta.url).href);

/**
 * From now on, `./x.js` finds `x.ts`, and `#model/index.js` finds src/model/index.ts. Node.js removes the types itself.
 *
 * @param {{ readonly usesBuild: boolean }} options `usesBuild`: `#model/index.js` stays in dist/, for benchmarks.
 */
export function resolveToTypeScript({ usesBuild }) {
  registerHooks({
    resolve(specifier, context, next) {
      const { parentURL = "" } = context;
      const isWritten = WRITTEN.some((folder) => parentURL.startsWith(folder));
      const isSource = specifier.startsWith("#") && !usesBuild;
      if (!isWritten || !(isSource || /^[.].*[.]js$/.test(specifier))) return next(specifier, context);
      const path = specifier.replace(/js$/, "ts");
      const url = isSource ? new URL(path.slice(1), SOURCE) : new URL(path, parentURL);
      return existsSync(url) ? { url: url.href, shortCircuit: true } : next(specifier, context);
    },
  });
}
