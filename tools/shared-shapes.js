/**
 * In Node.js 20, `{ ...a, b }` gets a hidden class of its own, and a new one each time if it adds a key, so its readers miss their inline
 * caches. With the usual prototype written first, the value is the same and the class is shared. Only rolldown indents with tabs, so
 * no string matches.
 *
 * @param {string} code
 */
export function withSharedShapes(code) {
  return code.replaceAll(/\{(?=\n\t+\.\.\.)/g, "{ __proto__: Object.prototype,");
}
