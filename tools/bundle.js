import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { pathToFileURL } from "node:url";
import { rolldown } from "rolldown";
import { renderBillOfMaterials, renderLicences } from "./bundled-libraries.js";
import { ROOT } from "./spawn.js";

/**
 * Bundles the command line and the library into one file each, and has V8 compile the first, because Node.js takes seconds to find and
 * read some 1,000 modules. The argument is the directory of the compiled modules.
 */
const [folder = ""] = process.argv.slice(2);

/** Names and lines stay, for stack traces. ASCII needs no decoding, and takes half the memory. */
const MINIFY = { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } };

await bundleProgram();
await bundleModule("commands/cli/main.js", "pointsman.js");
await bundleModule("commands/index.js", "library.js");
writeFileSync(join(folder, "program.licenses.txt"), renderLicences());
writeFileSync(join(folder, "program.cdx.json"), renderBillOfMaterials());
await writeCache();

/** The function that `src/commands/cli/load-program.ts` calls. */
async function bundleProgram() {
  const input = join(folder, "commands", "cli", "run-command-line.js");
  const build = await rolldown({
    input,
    platform: "node",
    plugins: [ofThisBuild()],
    // A script has no `import.meta`, so its loader passes the URL.
    transform: { define: { "import.meta.url": "urlOfProgram" } },
  });
  const { output } = await build.generate({
    format: "cjs",
    codeSplitting: false,
    comments: false,
    strict: true,
    // V8 checks at each use of a `const` that it is initialised.
    topLevelVar: true,
    minify: MINIFY,
  });
  const text = `(function (exports, require, urlOfProgram) {${output[0].code}\nreturn exports;\n})\n`;
  writeFileSync(join(folder, "program.cjs"), text);
}

/**
 * @param {string} entry
 * @param {string} file
 */
async function bundleModule(entry, file) {
  const build = await rolldown({
    input: join(folder, entry),
    platform: "node",
    plugins: [ofThisBuild()],
  });
  await build.write({ file: join(folder, file), format: "esm", comments: false, minify: MINIFY });
}

/** `#model/ip/index.js` resolves into the directory that will become dist/. */
function ofThisBuild() {
  return {
    name: "of-this-build",
    resolveId: (/** @type {string} */ specifier) =>
      specifier.startsWith("#") ? join(folder, specifier.slice(1)) : null,
  };
}

/** V8 compiles a function when it is first called, so the cache is taken after plans of two kinds. */
async function writeCache() {
  const { loadProgram } = await import(
    pathToFileURL(join(folder, "commands", "cli", "load-program.js")).href
  );
  const program = loadProgram(pathToFileURL(`${folder}/`));
  const nowhere = new PassThrough().resume();
  const example = (/** @type {string} */ path) => join(ROOT, "examples", "inc-0004", path);
  const from = ["--fleet", example("pointsman.yaml"), "--from", example("before")];
  const words = ["plan", ...from, "--change", example("changes/fixed.yaml")];
  const streams = { stdin: nowhere, stdout: nowhere, stderr: nowhere };
  await program.runCommandLine(words, streams);
  const tutorial = (/** @type {string} */ path) => join(ROOT, "examples", "tutorial", path);
  await program.runCommandLine(
    ["plan", "--fleet", tutorial("pointsman.yaml"), "--change", tutorial("to-vlan.yaml")],
    streams,
  );
  program.writeCache();
}
