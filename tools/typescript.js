import { register } from "node:module";

// From here on, Node.js imports the checkout's TypeScript itself. Vite's loader reads every imported name through a chain of getters,
// which halves the speed of the planner.
process.setSourceMapsEnabled(true);
register("./typescript-hooks.js", import.meta.url);

/**
 * Imports a TypeScript module from JavaScript.
 *
 * @param {string} path From the top of the checkout.
 */
export function importTypeScript(path) {
  return import(new URL(`../${path}`, import.meta.url).href);
}
