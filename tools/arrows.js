import { createRequire } from "node:module";
import { resolve } from "node:path";
import { cruise } from "dependency-cruiser";

/** Checks the import rules in the working directory, and prints one line for each violation. */
const { forbidden, options } = createRequire(import.meta.url)(resolve(".dependency-cruiser.cjs"));

const { output } = await cruise(
  ["{src,test,tools,bench}/**/*.{ts,js,mjs}"],
  { ...options, validate: true, ruleSet: { forbidden } },
  // Otherwise, each import of `x.js` fails once before `x.ts` is tried.
  { extensionAlias: { ".js": [".ts", ".js"] } },
);
if (typeof output === "string") throw new Error(`Expected a graph of modules, found: ${output}`);

const violations = [
  ...output.summary.violations.map(
    ({ rule, from, to, via }) =>
      `${rule.name}: ${[from, ...(via?.map(({ name }) => name) ?? (to === from ? [] : [to]))].join(" -> ")}`,
  ),
  ...findCycles(output.modules).map((cycle) => `no-cycles: ${cycle.join(" -> ")}`),
];
for (const line of violations) process.stdout.write(`${line}\n`);
process.stdout.write(`Violations in ${output.modules.length} modules: ${violations.length}\n`);
if (violations.length > 0) process.exitCode = 1;

/**
 * Finds at least one cycle in each group of files that need each other. The rule `circular` of dependency-cruiser would search the whole
 * graph again for every import.
 *
 * @param {readonly import("dependency-cruiser").IModule[]} modules
 */
function findCycles(modules) {
  const unvisited = new Map(modules.map(({ source, dependencies }) => [source, dependencies]));
  /** @type {(file: string, path: readonly string[]) => string[][]} */
  const visit = (file, path) => {
    if (path.includes(file)) return [[...path.slice(path.indexOf(file)), file]];
    const imports = unvisited.get(file) ?? [];
    unvisited.delete(file);
    return imports.flatMap(({ resolved }) => visit(resolved, [...path, file]));
  };
  return modules.flatMap(({ source }) => visit(source, []));
}
