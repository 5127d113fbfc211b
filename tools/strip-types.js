import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

/**
 * Turns one TypeScript module into JavaScript, which Node.js 20 cannot do by itself. Throws on a syntax error.
 *
 * @param {string} file
 * @param {string} text
 * @param {{ readonly sourcemap?: boolean }} [options]
 */
export function stripTypes(file, text, options = {}) {
  // Loaded late, because `npm start` imports this module before it installs the packages.
  /** @type {typeof import("rolldown/utils")} */
  const { transformSync } = require("rolldown/utils");
  const { code, map, errors } = transformSync(file, text, {
    ...options,
    tsconfig: false,
    typescript: { onlyRemoveTypeImports: true },
  });
  if (errors.length > 0) throw new SyntaxError(errors.map(({ message }) => message).join("\n"));
  return { code, map };
}
