import { transformSync } from "rolldown/utils";

/** A top-level variable as rolldown prints it: its further lines are indented, or close a bracket. */
const VARIABLE = /^var ([\w$]+) = (.*(?:\n[\t)\]}].*)*);$/gm;

/**
 * A plugin that builds each constant of the modules that import zod or a `schema.ts` when it is first used, so these must have no
 * side effects. That includes some of zod's own. Building all schemas takes a third of start-up, and a command needs few of them.
 *
 * @returns {import("rolldown").Plugin}
 */
export function lazySchemas() {
  const ids = new Set();
  return {
    name: "lazy-schemas",
    transform(code, id) {
      if (/ from "(?:zod|\S*schema\.js)"/.test(code) && !/^(?:export )?let /m.test(code)) ids.add(id);
    },
    renderChunk: (code, { modules }) =>
      withLazyConstants(code, [...ids].map((id) => modules[id]?.code ?? "").join("\n")),
  };
}

/**
 * @param {string} bundle
 * @param {string} part The code of the bundle that declares them.
 */
function withLazyConstants(bundle, part) {
  const names = new Set([...part.matchAll(VARIABLE)].map(([, name]) => name));
  const declared = bundle.replace(VARIABLE, (same, name, value) =>
    names.has(name)
      ? `var ${name}$value; function ${name}$build() { return ${name}$value = ${value}; }`
      : same,
  );
  // The names are now undeclared, so `define` replaces exactly their uses.
  const define = Object.fromEntries([...names].map((name) => [name, `${name}$value ?? ${name}$build()`]));
  const { code, errors } = transformSync("program.cjs", declared, { define, tsconfig: false });
  if (errors.length > 0) throw new SyntaxError(errors.map(({ message }) => message).join("\n"));
  return code;
}
