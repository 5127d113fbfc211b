import { join } from "node:path";
import { rollup } from "rollup";
import { dts } from "rollup-plugin-dts";

/**
 * Joins the declarations that the library's exports need into one file, with those of other packages, so that a user installs nothing
 * else. The argument is the directory of the compiled modules.
 */
const [folder = ""] = process.argv.slice(2);

const build = await rollup({
  input: join(folder, "commands", "index.d.ts"),
  external: /^node:/,
  plugins: [
    {
      name: "of-this-build",
      resolveId: (specifier) =>
        specifier.startsWith("#") ? join(folder, specifier.slice(1), "..", "index.d.ts") : null,
    },
    dts({ respectExternal: true }),
  ],
  onwarn: (warning, print) => {
    // zod's declarations import each other, which is harmless for types.
    if (warning.code !== "CIRCULAR_DEPENDENCY") print(warning);
  },
});
await build.write({ file: join(folder, "library.d.ts") });
