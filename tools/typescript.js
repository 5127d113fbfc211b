import { enableCompileCache } from "node:module";
import { resolveToTypeScript } from "./typescript-hooks.js";

// From here on, Node.js imports the checkout's TypeScript itself. Vite's loader reads every imported name through a chain of getters,
// which halves the speed of the planner.
enableCompileCache();
resolveToTypeScript({ usesBuild: false });

/**
 * Imports a TypeScript module from JavaScript.
 *
 * @param {string} path From the top of the checkout.
 */
export function importTypeScript(path) {
  return import(new URL(`../${path}`, import.meta.url).href);
}
