import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { rolldown } from "rolldown";
import { renderBillOfMaterials, renderLicences } from "./bundled-libraries.js";

/**
 * Bundles the compiled modules, because Node.js takes seconds to find and read some 1,000 of them. The argument is their directory.
 * `pointsman.js` starts `program-cli.js`, which shares `program-core.js` with `library.js`.
 */
const [folder = ""] = process.argv.slice(2);

const build = await rolldown({
  input: {
    pointsman: join(folder, "commands", "cli", "main.js"),
    "program-cli": join(folder, "commands", "cli", "run-command-line.js"),
    library: join(folder, "commands", "index.js"),
  },
  cwd: folder,
  platform: "node",
  // The `main` of jsonc-parser hides its imports from bundlers.
  resolve: { mainFields: ["module", "main"] },
  plugins: [
    {
      // `#model/ip/index.js` resolves into the directory that will become dist/.
      name: "of-this-build",
      resolveId: (specifier) => (specifier.startsWith("#") ? join(folder, specifier.slice(1)) : null),
    },
  ],
});
await build.write({
  dir: folder,
  format: "esm",
  // The helpers of rolldown start as a chunk of their own, and would take the name.
  chunkFileNames: ({ name }) => (name === "rolldown-runtime" ? "program-runtime.js" : "program-core.js"),
  comments: false,
  // V8 checks at each use of a `const` that it is initialised.
  topLevelVar: true,
  // Names and lines stay, for stack traces. ASCII needs no decoding, and takes half the memory.
  minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
});
writeFileSync(join(folder, "program.licenses.txt"), renderLicences());
writeFileSync(join(folder, "program.cdx.json"), renderBillOfMaterials());
